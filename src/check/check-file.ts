/** `dissent check`: reads a history file, validates it and checks it against a model. */

import { basename } from 'node:path';
import { earlyReads, unrecordedReads, withoutUnrecordedReads } from 'porcupine-ts/history';
import { refuseUnwritable, writePage } from 'porcupine-ts/page-file';
import type { Anomaly, CheckContext, Checker, CheckResult } from '#checkers/checker';
import { type LateEffects, lateEffects } from '#checkers/late-effects';
import type { LinearizableEvidence } from '#checkers/linearizable/linearizable';
import { withCause } from '#checkers/recorded-as-failed';
import { withReduction } from '#checkers/reduce';
import { BadInput } from '#packages/core/errors';
import { withoutUndefined } from '#packages/core/fields';
import {
  type FieldMap,
  type History,
  type HistoryFormat,
  historyFormat,
  missingInit,
  numberOrText,
  type ReadHistory,
  readToCheck,
  validateHistory,
} from '#packages/core/history/index';
import { invocationCounts } from '#packages/core/history/long';
import { checkSuccesses } from '../run/rules/min-successes.ts';
import { fittingModels } from './fitting-models.ts';
import { withIncrementResults } from './increments.ts';
import { withLostWrites } from './lost-writes.ts';
import { type CheckModelOptions, checkerFor, checkModels, type ModelOptions } from './models.ts';
import { checkAllOrders } from './orders.ts';
import { sessionOptions } from './sessions.ts';
import { checkWarnings } from './warnings.ts';

/** The file, how to read it, and the model with its options. */
export interface CheckFileOptions extends ModelOptions {
  /** Several files, such as one for each client, are merged by their times. */
  readonly file: string | readonly string[];
  /** A name of `checkModels`. */
  readonly model: string;
  /** A name of `formats`. Default: detected from the content and the extension. */
  readonly format?: string;
  /**
   * What a recorder's fields and codes mean, in JSON and CSV:
   * `{ observed: 'result', 'status:2': 'info' }`.
   */
  readonly map?: FieldMap;
  /**
   * Whether values are plain `[key value]` tuples over independent objects. Default: true if the
   * history invokes `[key nil]`.
   */
  readonly independent?: boolean;
  /** With fewer successful operations, a history without anomalies is `unknown`. */
  readonly minSuccesses?: number;
  /** Time limit of the check, excluding reading; past it the verdict is `unknown`. */
  readonly timeLimitMs: number;
  /**
   * The path of an HTML visualization of operations, linearizations and states. Default: none is
   * written.
   */
  readonly visualize?: string;
}

/** What `check --json` prints. */
export interface CheckFileResult extends CheckResult {
  readonly model: string;
  /** The file that was checked, if a folder was given; or the names of merged files. */
  readonly historyFile?: string;
  readonly format: HistoryFormat;
  /** Invocations of clients in the file. */
  readonly operations: number;
  /** Those that the verdict rests on: all but failed operations and reads without a response. */
  readonly checkedOperations: number;
  readonly anomalies: readonly Anomaly[];
  /** For a valid history: indeterminate operations that took effect. */
  readonly lateEffects?: LateEffects;
  /** The path of the visualization, if one was written. */
  readonly page?: string;
  /**
   * How ambiguities in the file were resolved, what was not checked, and why no visualization was
   * written.
   */
  readonly warnings: readonly string[];
}

function refuseBadLimits({ timeLimitMs, minSuccesses = 1 }: CheckFileOptions): void {
  if (!(timeLimitMs > 0)) {
    throw new BadInput(`time limit ${timeLimitMs}. Allowed: milliseconds above 0.`);
  }
  if (!Number.isInteger(minSuccesses) || minSuccesses < 1) {
    throw new BadInput(`--min-successes ${minSuccesses}: allowed are integers from 1`);
  }
}

function unlessTooFew(
  result: CheckResult,
  history: History,
  least: number | undefined,
): CheckResult {
  if (least === undefined || result.valid !== true) return result;
  const counted = checkSuccesses(history, least);
  return counted.valid === true ? result : { ...result, ...counted };
}

/**
 * Reads a history file and checks it against a model.
 *
 * Throws BadInput for a file that cannot be read, is empty or malformed, for an unknown format or
 * model, for a visualization that cannot be written, and for operations or an initial value that
 * the model does not have.
 */
export async function checkFile(options: CheckFileOptions): Promise<CheckFileResult> {
  // The other options belong to the model, which refuses those that it lacks.
  const { file, model, format, map, independent, timeLimitMs, visualize, minSuccesses, ...given } =
    options;
  refuseBadLimits(options);
  if (visualize !== undefined) refuseUnwritable(visualize);
  let evidence: LinearizableEvidence | undefined;
  const onChecked = (found: LinearizableEvidence): void => {
    // The first is about the whole history; explanations check parts of it again.
    evidence ??= found;
  };
  // Without a visualization, the evidence of one key can be freed before the next is checked.
  const hooks = visualize === undefined ? {} : { onChecked };
  // Bad options are refused before a long file is read.
  checkerFor({ ...given, model });
  const read = await readValid(file, format, { model, map, independent });
  const name = typeof file === 'string' ? file : read.file;
  const { options: modelOptions, warnings } =
    read.lacksRealTime === true ? sessionOptions(read, given) : { options: given, warnings: [] };
  const settings = { ...modelOptions, model };
  const checker = checkerFor({ ...settings, ...hooks });
  const check = async (events: History): Promise<CheckResult> => {
    evidence = undefined;
    const context = { history: events, timeLimitMs };
    const checked = await checkOrRefuse({ file: read.file, model }, checker, context);
    return withIncrementResults(checked, events, settings, timeLimitMs);
  };
  const { history, result } = await checkAllOrders(read, (events) =>
    unlessUnrecorded(events, settings, check),
  );
  const all = await withLostWrites(result, history, settings);
  const hinted = await withInitialValues(all, { ...read, history }, settings, timeLimitMs);
  const explained = unlessTooFew(withNumberOrText(hinted, history), history, minSuccesses);
  const { valid, ...details } = explained;
  const unwritten =
    visualize === undefined
      ? undefined
      : await draw(visualize, { file: name, model, history, result: explained, evidence });
  const operations = invocationsIn(history);
  const late = valid === true ? lateEffects(checker, history) : undefined;
  return {
    valid,
    model,
    ...(read.file === file ? {} : { historyFile: read.file }),
    format: read.format,
    operations,
    checkedOperations: operations,
    anomalies: [],
    ...(late === undefined ? {} : { lateEffects: late }),
    ...details,
    ...(visualize === undefined || unwritten !== undefined ? {} : { page: visualize }),
    warnings: [
      ...read.warnings.map(({ message }) => message),
      ...warnings,
      ...checkWarnings(history, explained, model).map((warning) => `${name}: ${warning}`),
      ...(unwritten === undefined ? [] : [unwritten]),
    ],
  };
}

async function unlessUnrecorded(
  history: History,
  { model, init }: CheckModelOptions,
  check: (history: History) => Promise<CheckResult>,
): Promise<CheckResult> {
  const result = await check(history);
  const rest = withoutUnrecordedReads(history, model, init);
  if (!rest) return result;
  const again = await check(rest);
  const dependsOnThem = result.valid === false && again.valid !== false;
  return dependsOnThem ? { valid: 'unknown', reason: unrecordedReads } : again;
}

async function readValid(
  file: CheckFileOptions['file'],
  format: string | undefined,
  options: { model: string; map: FieldMap | undefined; independent: boolean | undefined },
): Promise<ReadHistory> {
  const read = await readToCheck(file, {
    ...withoutUndefined(options),
    ...(format === undefined ? {} : { format: historyFormat(format) }),
  });
  if (read.history.length === 0 && read.format !== 'jepsen-log') {
    throw new BadInput(
      `${read.file}: there are no operations in it. Allowed: a history with at least one. Check that it is the right file.`,
    );
  }
  validateHistory(read.history, read);
  return read;
}

const invocationsIn = (history: History): number =>
  [...invocationCounts(history).values()].reduce((sum, count) => sum + count, 0);

/**
 * If the model refuses an operation, the error names the file and the models that would accept it.
 */
async function checkOrRefuse(
  { file, model }: Readonly<Record<'file' | 'model', string>>,
  checker: Checker,
  context: CheckContext,
): Promise<CheckResult> {
  try {
    return await withReduction(checker).check(context);
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    const fitting = await fittingModels(context.history);
    const hint =
      fitting.length === 0 || fitting.includes(model)
        ? ''
        : `\nnext: choose one that has its operations: ${fitting.join(', ')}`;
    throw new BadInput(`${file}: ${error.message}${hint}`, { cause: error });
  }
}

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
async function withInitialValues(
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
function withNumberOrText(result: CheckResult, history: History): CheckResult {
  const [first, ...others] = result.anomalies ?? [];
  if (result.valid !== false || first === undefined) return result;
  const sentence = numberOrText(history, first.operations);
  if (sentence === undefined) return result;
  return { ...result, anomalies: [withCause(first, sentence), ...others] };
}

interface Visualization {
  readonly file: string;
  readonly model: string;
  readonly history: History;
  readonly result: CheckResult;
  readonly evidence: LinearizableEvidence | undefined;
}

/**
 * Writes the visualization. If that fails, a violation must still be reported, so the reason is
 * returned; otherwise it is thrown as BadInput.
 */
async function draw(
  visualize: string,
  { file, model, history, result, evidence }: Visualization,
): Promise<string | undefined> {
  // Loading the renderers takes as long as a small check.
  const { renderHistoryHtml } = await import('#reports/run/history-html');
  const { historyPage } = await import('./history-page.ts');
  const title = basename(file);
  const page =
    evidence === undefined
      ? renderHistoryHtml({ title, model, history, result })
      : historyPage(title, history, evidence);
  const unwritten = writePage(visualize, page);
  if (unwritten === undefined || result.valid === false) return unwritten;
  const verdict = result.valid === true ? 'valid' : 'inconclusive';
  throw new BadInput(`${unwritten}\nThe verdict on ${file}: ${verdict}`);
}
