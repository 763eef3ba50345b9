/** Checks a parsed history against a model, for the command line. */

import { check } from '../check.ts';
import { BadInput } from '../errors.ts';
import {
  inRecordedOrder,
  loosenings,
  ordersDisagree,
  pairs,
  type ReadHistory,
  unrecordedReads,
  withoutUnrecordedReads,
} from '../history/index.ts';
import type { Operation } from '../operation.ts';
import { isRefusable } from '../refusable.ts';
import type { CheckResult, Verdict } from '../result.ts';
import { overKeys, type Subject } from './subjects.ts';

type Input = { readonly key: string | number; readonly input: unknown };
export type Result = CheckResult<unknown, Input, unknown>;
export type Model = ReturnType<typeof overKeys>;

/** The partition key of operations that have none. It cannot collide with a real key. */
const noKey = '\0no key';

/** Drops definite failures and no-ops. */
function operations(
  subject: Subject,
  { history, lines }: ReadHistory,
): Operation<Input, unknown>[] {
  const all = pairs(history);
  const translate = subject.translateAmong?.(all) ?? subject.translate;
  return all.flatMap((pair): Operation<Input, unknown>[] => {
    const { invoke, completion } = pair;
    if (completion?.type === 'fail') return [];
    const line = lines[invoke.index] ?? invoke.index + 1;
    const { input, output, idle } = onLine(line, () => translate(pair));
    if (idle) return [];
    const called = {
      id: line,
      client: invoke.processName ?? invoke.process,
      input: { key: invoke.key ?? noKey, input },
      call: invoke.index,
    };
    return completion?.type === 'ok'
      ? [{ ...called, kind: 'completed', output, return: completion.index }]
      : [{ ...called, kind: 'unknown' }];
  });
}

/** Makes errors name the file's line instead of the operation's index. */
function onLine<T>(line: number, translate: () => T): T {
  try {
    return translate();
  } catch (error) {
    if (!(error instanceof BadInput)) throw error;
    throw new BadInput(error.message.replace(/^operation \d+/, `line ${line}`), { cause: error });
  }
}

const withoutPlaceholderKey = (result: Result): Result => ({
  ...result,
  partitions: result.partitions.map((part) => {
    const { key, ...rest } = part;
    return key === noKey ? rest : part;
  }),
});

/** A verdict with the history that it applies to. */
export interface Checked {
  /** In the order that was checked. */
  readonly events: ReadHistory;
  readonly history: readonly Operation<Input, unknown>[];
  readonly result: Result;
  /** `unknown` if `result` is vacuous, or depends on the order of tied timestamps. */
  readonly verdict: Verdict;
  /** Why `verdict` differs from the result's. */
  readonly reason?: string;
}

const nothingChecked =
  'nothing was checked: no operation succeeded with a response that could have shown an anomaly';

const tooCoarse =
  'the clock is too coarse: processes did several things at the same time, and the verdict depends on their order';

/** Takes the events in their given order. */
export function checkEvents(subject: Subject, events: ReadHistory, timeLimitMs: number): Checked {
  const model = overKeys(subject.model);
  const history = operations(subject, events);
  const result = withoutPlaceholderKey(check(model, history, { timeLimitMs, exhaustive: 'cheap' }));
  const found = { events, history, result };
  const isVacuous = result.verdict === 'ok' && !history.some((op) => isRefusable(model, op));
  return isVacuous
    ? { ...found, verdict: 'unknown', reason: nothingChecked }
    : { ...found, verdict: result.verdict };
}

/** Gives a verdict only if it holds in every order that the file may mean. */
export function checkAllowingTies(
  subject: Subject,
  events: ReadHistory,
  timeLimitMs: number,
): Checked {
  const first = checkOrder(subject, events, timeLimitMs);
  const other = first.verdict === 'unknown' ? undefined : inRecordedOrder(events);
  if (other === undefined) return first;
  const second = checkOrder(subject, other, timeLimitMs);
  if (second.verdict === first.verdict || second.verdict === 'unknown') return second;
  return {
    ...(first.verdict === 'ok' ? first : second),
    verdict: 'unknown',
    reason: ordersDisagree,
  };
}

/** Reports a violation only if it holds for every order of tied timestamps. */
function checkOrder(subject: Subject, events: ReadHistory, timeLimitMs: number): Checked {
  const first = checkEvents(subject, events, timeLimitMs);
  if (first.verdict !== 'illegal' || events.coarse === undefined) return first;
  let relaxed = first;
  for (const order of loosenings(events)) {
    relaxed = checkEvents(subject, order, timeLimitMs);
    if (relaxed.verdict === 'illegal') return relaxed;
  }
  return { ...relaxed, verdict: 'unknown', reason: tooCoarse };
}

export interface CheckSettings {
  readonly model: string;
  readonly init: unknown;
  readonly timeLimitMs: number;
}

/** Reports a violation only if neither tied timestamps nor unrecorded results can explain it. */
export function checkRecording(
  subject: Subject,
  events: ReadHistory,
  { model, init, timeLimitMs }: CheckSettings,
): Checked {
  const first = checkAllowingTies(subject, events, timeLimitMs);
  const history = withoutUnrecordedReads(events.history, model, init);
  if (!history) return first;
  const again = checkAllowingTies(subject, { ...events, history }, timeLimitMs);
  const dependsOnThem = first.verdict === 'illegal' && again.verdict !== 'illegal';
  return dependsOnThem ? { ...again, verdict: 'unknown', reason: unrecordedReads } : again;
}
