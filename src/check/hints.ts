/** Adds to a violation the mistakes in recording or in the options that could explain it. */

import { earlyReads } from 'porcupine-ts/history';
import type { CheckResult } from '#checkers/checker';
import { withCause } from '#checkers/recorded-as-failed';
import { BadInput } from '#packages/core/errors';
import {
  type History,
  missingInit,
  numberOrText,
  type ReadHistory,
} from '#packages/core/history/index';
import { type CheckModelOptions, checkerFor, checkModels } from './models.ts';

/** The time limit of checking again with an inferred initial value. */
const recheckLimitMs = 5000;

/** A hint, if some `--init` would make the history valid. */
async function initHint(
  history: History,
  settings: CheckModelOptions,
  timeLimitMs: number,
): Promise<string | undefined> {
  const option = checkModels.get(settings.model)?.options['init'];
  const hasInit = settings.init !== undefined || settings.initFromFirstRead === true;
  if (option === undefined || hasInit) return undefined;
  const context = { history, timeLimitMs: Math.min(recheckLimitMs, timeLimitMs) };
  return missingInit(settings.model, history, async (init) => {
    if (!option.accepts(init)) return false;
    try {
      return (await checkerFor({ ...settings, init }).check(context)).valid === true;
    } catch (error) {
      // Models of transactions refuse an initial value that is also written.
      if (error instanceof BadInput) return false;
      throw error;
    }
  });
}

/** Explains reads that precede every write of their value, and suggests an initial value. */
export async function withInitialValues(
  result: CheckResult,
  { history, lacksRealTime }: ReadHistory,
  settings: CheckModelOptions,
  timeLimitMs: number,
): Promise<CheckResult> {
  const { anomalies = [] } = result;
  if (result.valid !== false || anomalies.length === 0 || lacksRealTime === true) return result;
  const witnesses = anomalies.map(({ operations }) => operations);
  const early = earlyReads(settings, history, witnesses);
  const hint = await initHint(history, settings, timeLimitMs);
  return {
    ...result,
    anomalies: anomalies.map((anomaly, i) => {
      const sentences = [early[i], i === 0 ? hint : undefined].filter((one) => one !== undefined);
      return sentences.length === 0 ? anomaly : withCause(anomaly, sentences.join(' '));
    }),
  };
}

/** Adds a hint to the first anomaly if a number was read back as a string. */
export function withNumberOrText(result: CheckResult, history: History): CheckResult {
  const [first, ...others] = result.anomalies ?? [];
  if (result.valid !== false || first === undefined) return result;
  const sentence = numberOrText(history, first.operations);
  if (sentence === undefined) return result;
  return { ...result, anomalies: [withCause(first, sentence), ...others] };
}
