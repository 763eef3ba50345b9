/**
 * Diagnoses recording mistakes that can explain a violation: numbers read back as strings, a
 * missing `--init`, or operations recorded as failed whose effect was observed.
 */

import {
  earlyReads,
  missingInit,
  numberOrText,
  pairs,
  recordedAsFailed,
} from '../history/index.ts';
import type { Operation } from '../history/operation.ts';
import { type Checked, type CheckSettings, checkEvents } from './judge.ts';
import { type Subject, subject } from './subjects.ts';

/** The time limit for checking again with an inferred initial value. */
const recheckMsMax = 5000;

/** For each violation, the events of the operations that show it. */
function witnessesOf({ events, result }: Checked): readonly Operation[][] {
  const all = pairs(events.history);
  return result.partitions.flatMap((part) => {
    if (part.verdict !== 'illegal') return [];
    // Match by event index, since one line can hold many operations.
    const calls = new Set((part.conflict ?? part.operations).map(({ call }) => call));
    const own = all.filter(({ invoke }) => calls.has(invoke.index));
    return [own.flatMap(({ invoke, completion }) => [invoke, ...(completion ? [completion] : [])])];
  });
}

/** The hints for each violation, in the order of the illegal partitions. */
export async function causesOf(
  spec: Subject,
  checked: Checked,
  { model, init, timeLimitMs }: CheckSettings,
): Promise<readonly (readonly string[])[]> {
  const { events, result } = checked;
  if (result.verdict !== 'illegal' || checked.verdict !== 'illegal') return [];
  const left = Math.max(1, timeLimitMs - result.elapsedMs);
  const witnesses = witnessesOf(checked);
  const failures = await recordedAsFailed(
    events.history,
    witnesses,
    (history, limitMs) => checkEvents(spec, { ...events, history }, limitMs).result.verdict,
    left,
  );
  const forgotten =
    init === undefined
      ? await missingInit(model, events.history, (value) => {
          const recheck = checkEvents(
            subject(model, value),
            events,
            Math.min(recheckMsMax, timeLimitMs),
          );
          return recheck.verdict === 'ok';
        })
      : undefined;
  const early = earlyReads({ model, init }, events.history, witnesses);
  return failures.map((failure, i) =>
    [
      i === 0 ? numberOrText(events.history, witnesses[0] ?? []) : undefined,
      early[i],
      i === 0 ? forgotten : undefined,
      failure,
    ].filter((sentence) => sentence !== undefined),
  );
}
