/**
 * Histories of operations.
 *
 * A history is a list of events in the order in which the harness saw them. Every operation has
 * two: `invoke`, recorded before anything is sent, and a completion. It takes effect at an unknown
 * moment between them:
 *
 *     process 0   invoke write 1 |------------------| ok            happened, once, somewhere in between
 *     process 1      invoke read |------| ok 1                      so by the end of this read
 *     process 2       invoke cas [1 2] |---------| fail             did not happen
 *     process 3          invoke write 3 |------| info - - - - - -   may have happened, or may yet, or never
 *     process 7                                   invoke write 4 |-- (the history ends: the same as info)
 *                 ----------------------------------------------------------------------------------> time
 *
 * A process has one operation at a time. After an `info` it is retired (here 3; its client
 * continues as 7), because the operation may still be in flight. Recording such an operation as
 * `fail` would hide or invent violations, so every uncertain outcome is `info`.
 *
 * Reading goes in three steps. A format's reader turns each line into fields; the collector turns
 * fields into operations and refuses those that make no sense alone; `validateHistory` refuses what
 * cannot follow what came before. Only then may a checker see it. All refusals are `BadInput` with
 * file and line. The one leniency: the last line of JSON lines may be torn, for a harness that was
 * killed while it wrote; that is a warning.
 *
 *     const read = await readHistory('history.edn');
 *     validateHistory(read.history, read);
 *     for (const { invoke, completion } of pairs(read.history)) ...
 */

export type { Warning } from './collector.ts';
export { earlyReads } from './early-reads.ts';
export { type FieldMap, parseFieldMap } from './field-map.ts';
export { looksIndependent } from './independent.ts';
export { serializeHistory, serializeOperation } from './jsonl.ts';
export { forEachLine, type Line } from './lines.ts';
export { isHeapFull, oldGeneration } from './memory.ts';
export { missingInit } from './missing-init.ts';
export { type TextOfNull, textOfNull } from './nothing-there.ts';
export { numberOrText } from './number-or-text.ts';
export type {
  Completion,
  History,
  Invocation,
  Key,
  Operation,
  OperationType,
  Process,
} from './operation.ts';
export { type Pair, type PairsByKey, pairs, pairsByKey } from './pairs.ts';
export { detectFormat, historyFormat, parseHistory, readHistory } from './read.ts';
export { formats, type HistoryFormat, type ReadHistory, type ReadOptions } from './reader.ts';
export { type JudgePart, recordedAsFailed } from './recorded-as-failed.ts';
export { inRecordedOrder, ordersDisagree } from './recorded-order.ts';
export { SeparateRuns } from './separate-runs.ts';
export { describeOperation, placeOf, processOf, type Source, show } from './source.ts';
export { type CoarseTick, loosenings } from './ticks.ts';
export { readToCheck } from './to-check.ts';
export { unrecordedReads, withoutUnrecordedReads } from './unrecorded-reads.ts';
export { validateHistory } from './validate.ts';
export { withFunctionsOf } from './words.ts';
