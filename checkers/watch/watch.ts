/**
 * Change feeds: the events of a watch are ordered, unique, complete and atomic per transaction, and
 * agree with the writes and reads.
 *
 *     revision      4      5           7      9
 *     writes        a=1    a=2, b=3    b=4    a deleted
 *     poll from 5          [a=2, b=3]         [a deleted]      skips b=4
 */

import type { History, Process } from '#packages/core/history/operation';
import { type Pair, pairs } from '#packages/core/history/pairs';
import type { CheckContext, CheckResult, ShippedChecker } from '../checker.ts';
import { isOk } from '../effects.ts';
import { phaseIndex } from '../final-phase.ts';
import { Deadline, Found, verdict } from '../found.ts';
import type { CheckerKind } from '../kind.ts';
import { withinMemory } from '../memory.ts';
import { counted } from '../observe.ts';
import {
  type PollRequest,
  type PollResult,
  positionAfter,
  requireShape,
  resultOf,
} from './operations.ts';
import { checkPoll, writesIn } from './polls.ts';
import { Coverage, checkRead } from './reads.ts';
import { everyKey, Streams, watches } from './streams.ts';
import { type Committed, Writes } from './writes.ts';

const sizeOf = (poll: Pair): number =>
  resultOf<PollResult>(poll).batches.reduce((n, b) => n + b.length, 0);

/**
 * Delivery has no deadline, so a watch that stays silent after all faults are healed is no
 * violation. Nor is it a pass.
 */
function stalled(history: History, polls: readonly Pair[], log: Committed): string | undefined {
  const finalIndex = phaseIndex(history, 'final');
  if (finalIndex === undefined) return undefined;
  const last = log.findLast(
    ({ pair: { completion } }) => completion?.type === 'ok' && completion.index < finalIndex,
  );
  if (last === undefined) return undefined;
  const behind = new Map<Process, Pair>();
  for (const poll of polls) {
    const { index, process, value } = poll.invoke;
    if (index < finalIndex) continue;
    const { from } = value as PollRequest;
    const position =
      poll.completion?.type === 'ok' ? positionAfter(from, resultOf<PollResult>(poll)) : from;
    if (position !== null && position > last.revision) behind.delete(process);
    else behind.set(process, poll);
  }
  if (behind.size === 0) return undefined;
  const who = [...behind].map(([process, { invoke }]) =>
    invoke.node === undefined ? `process ${process}` : `process ${process} on ${invoke.node}`,
  );
  return `after all faults were healed, the watch of ${who.join(', ')} did not reach the last acknowledged write, at revision ${last.revision}`;
}

const countsOf = (results: readonly PollResult[]) => ({
  streams: results.filter(({ continued }) => continued !== true).length,
  compactions: results.filter(({ compacted }) => compacted !== undefined).length,
  progressNotifications: results.filter(({ progress }) => progress !== undefined).length,
});

function check({ history, timeLimitMs }: CheckContext): CheckResult {
  const deadline = new Deadline(timeLimitMs);
  const found = new Found();
  const writes = new Writes(found);
  const all = pairs(history);
  for (const pair of all) {
    requireShape(pair);
    if (pair.invoke.f === 'commit') writes.add(pair);
  }
  const attempts = all.filter(({ invoke }) => invoke.f === 'poll');
  const streams = new Streams();
  const positioned = attempts.flatMap((pair) => streams.see(pair) ?? []);
  const polls = positioned.map(({ pair }) => pair);
  const outOfTime = (): CheckResult =>
    verdict(found, { history, checkedUpTo: 0, answers: 0, observations: 'poll' }, {});
  const hasTime = (poll: Pair): boolean => !deadline.isPast(1 + sizeOf(poll));
  const matching = positioned.filter(({ pair }) => hasTime(pair) && writes.observe(pair));
  if (deadline.isPast()) return outOfTime();
  const log = writes.order();
  const coverages = new Map([[everyKey, new Coverage([])]]);
  for (const [scope, some] of Map.groupBy(matching, (poll) => poll.scope)) {
    if (deadline.isPast(scope.isPrefix ? log.length : 1)) break;
    const due = writesIn(scope, writes, log);
    const ranges = some.flatMap((poll) =>
      hasTime(poll.pair) ? (checkPoll(poll, writes, due, found) ?? []) : [],
    );
    coverages.set(scope, new Coverage(ranges));
  }
  const coveragesOf = (key: string): readonly Coverage[] =>
    [...coverages].flatMap(([scope, coverage]) => (watches(scope, key) ? [coverage] : []));
  for (const read of all) {
    if (read.invoke.f === 'read' && isOk(read) && !deadline.isPast())
      checkRead(read, writes, coveragesOf, found);
  }
  if (deadline.isPast(0)) return outOfTime();
  const events = polls.reduce((sum, poll) => sum + sizeOf(poll), 0);
  const result = verdict(
    found,
    { history, checkedUpTo: history.length, answers: events, observations: 'poll with events' },
    {
      events,
      writes: log.length,
      unwatched: log.filter(({ revision }) => !coverages.get(everyKey)?.covers(revision, revision))
        .length,
      ...countsOf(polls.map((poll) => resultOf<PollResult>(poll))),
    },
  );
  if (result.valid !== true) return result;
  const reason = stalled(history, attempts, log);
  return reason === undefined ? result : { ...result, valid: 'unknown', reason };
}

const summary = 'a change feed is ordered, unique, complete, atomic and resumable';

/**
 * Checks the events of a change feed against its writes and reads, in O(n log n) time.
 *
 * `check` throws BadInput for operations other than `commit`, `read` and `poll`, and for changes
 * that are not unique.
 */
export const watch = (): ShippedChecker => ({
  name: 'watch',
  summary,
  observationIn: counted('events', 'events checked'),
  check: withinMemory({ line: 500, item: 20 }, check),
});

export const watchKind: CheckerKind<Record<never, never>> = {
  name: 'watch',
  summary,
  options: {},
  create: watch,
};
