/**
 * Aims requests at a change of leader, as the explorer's adversary does. At a low rate, random
 * requests seldom fall into the short time in which two nodes lead.
 *
 * - After an election, each node that claims to lead gets a burst of the workload's next
 *   operations. Those of a deposed leader conflict with the entries of its successor.
 * - Once a node has acknowledged an update, its rivals get a read of that key. They are the other
 *   nodes that claim to lead, and the node that acknowledged the previous update.
 */

import type { Generator } from '#packages/core/generator/generator';
import { at, emit, pending, sooner } from '#packages/core/generator/source';
import type { Invocation, Key } from '#packages/core/history/operation';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { pick, type Random } from '#packages/core/random/random';
import { atNodes, type Placement } from './choosing.ts';

/** The workloads whose keys any client may read at any time, without disturbing the others. */
export const aimableWorkloads: readonly string[] = ['register', 'counter', 'set-full'];

interface Aim extends Placement {
  /** The numbers of operations to choose from, for each leader after an election. */
  readonly bursts: readonly number[];
  read(key: Key): Invocation;
  /** How often the generator looks for a new leader. */
  readonly pollNs: number;
}

/**
 * The least time from the previous invocation or response to an aimed request. A repro's script
 * could not repeat the order of simultaneous ones.
 */
export const gapNs = 1000;

/** A request to send at once. Without `op`, it is the next operation of the workload. */
interface Due {
  readonly node: string;
  readonly op?: Invocation;
  /** A deposed leader may not respond, so its burst must leave a client for the reads. */
  readonly sparesClient?: boolean;
}

interface State {
  /** The time of the latest invocation or response. */
  readonly latestNs: number;
  /** The leaders at the last look. It is undefined before the first. */
  readonly leaders?: readonly string[];
  /** The node that acknowledged the latest update. */
  readonly writer?: string;

  readonly due: readonly Due[];
}

/** Returns a burst for each leader, if any of them is new. */
function burstsFor(leaders: readonly string[], state: State, aim: Aim, random: Random): Due[] {
  const isNew = (node: string): boolean => state.leaders?.includes(node) === false;
  if (!leaders.some(isNew)) return [];
  return leaders.flatMap((node) =>
    Array<Due>(pick(random, aim.bursts)).fill({ node, sparesClient: !isNew(node) }),
  );
}

/**
 * Adds aimed requests to a paced workload. A request is dropped if no client of its node is free.
 */
export function withAimedRequests(paced: Generator, aim: Aim): Generator {
  const wrap = (inner: Generator, state: State): Generator => ({
    next(context) {
      const leaders = aim.leaders();
      const due = [...state.due, ...burstsFor(leaders, state, aim, context.random)];
      const then = (next: Generator): Generator => wrap(next, { ...state, leaders, due });
      const timeNs = Math.max(context.timeNs, state.latestNs + gapNs);
      for (let one = due.shift(); one !== undefined; one = due.shift()) {
        const clients = atNodes(context, [one.node], aim);
        const thread = clients.someFree();
        if (thread === undefined) continue;
        if (one.sparesClient && clients.someFree((other) => other !== thread) === undefined)
          continue;
        if (one.op) return emit({ kind: 'invoke', timeNs, thread, op: one.op }, then(inner));
        const next = inner.next(clients);
        if (next.kind === 'op') return emit(at(next.planned, timeNs), then(next.then));
      }
      const [next, pollAtNs] = [inner.next(context), timeNs + aim.pollNs];
      if (next.kind === 'done') return next;
      if (next.kind === 'pending') return pending(then(next.then), sooner(next.untilNs, pollAtNs));
      return next.planned.timeNs > pollAtNs
        ? pending(then(inner), pollAtNs)
        : emit(next.planned, then(next.then));
    },
    update(context, event, thread) {
      const updated = inner.update(context, event, thread);
      const { type, key, time: latestNs } = event;
      if (type !== 'ok' || key === undefined || thread === 'nemesis' || isReadOnly(event))
        return wrap(updated, { ...state, latestNs });
      const writer = event.node ?? aim.nodeOf(thread);
      // A sole leader is no rival: the writer has only forwarded the update to it.
      const leaders = aim.leaders();
      const rivals = new Set([...(leaders.length > 1 ? leaders : []), state.writer ?? writer]);
      rivals.delete(writer);
      const reads = [...rivals].map((node) => ({ node, op: aim.read(key) }));
      return wrap(updated, { ...state, latestNs, writer, due: [...state.due, ...reads] });
    },
  });
  return wrap(paced, { latestNs: 0, due: [] });
}
