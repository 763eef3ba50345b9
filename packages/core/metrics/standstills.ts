/**
 * Finds stalls: intervals in which a healthy quorum could have served requests and did not. A
 * quorum is healthy if its nodes are free of faults and fully connected, and all other nodes are
 * down or partitioned from all of them. Nothing is required under partial connectivity (see
 * docs/partial-connectivity.md), or while faults are changing.
 *
 *     fault ends        next fault
 *     --|===========|-----|--   a stable interval of at least `limitMs`, in which the quorum must serve its clients
 *       a        a + limitMs
 */

import type { History, Operation } from '../history/operation.ts';
import { isRefusal } from '../history/refusal.ts';
import { type Roles, uniformRoles } from '../roles.ts';
import { changesOf, connectivityAt, type PlayedFault } from './connectivity.ts';
import { partialStalls } from './partial-stalls.ts';

export interface ProgressOptions {
  readonly nodes: readonly string[];
  /** The members at a time in ns. Default: all nodes. */
  readonly membersAt?: (ns: number) => readonly string[];
  /** The roles of these members. Default: all have the same role. */
  readonly rolesOf?: (members: readonly string[]) => Roles;
  /** How long a healthy quorum may take to resume service. */
  readonly limitMs: number;
  /** Multiplies the limit for a quorum of this size. Default: 1. */
  readonly patience?: (coreSize: number) => number;
  /** The end of the workload. Only intervals that start in [0, endNs - limit] are checked. */
  readonly endNs: number;
  /** How long a client waits for a response before it retries. */
  readonly attemptMs: number;
  /**
   * The number of failed attempts that proves a stall; a lossy network could drop fewer.
   * Default: 5.
   */
  readonly fewestAttempts?: number;
  /**
   * Whether to also find stalls of only the reads or only the writes, at any time. Default: false.
   */
  readonly separatesWrites?: boolean;
}

/** For a network with almost no loss. */
export const defaultMinAttempts = 5;

/**
 * The attempts must span this fraction of the interval. Otherwise all may have coincided with one
 * election.
 */
const leastSpan = 1 / 4;

/** An interval of stable faults in which a healthy quorum had requests and served none. */
export interface Standstill {
  readonly fromNs: number;
  readonly untilNs: number;
  /** The nodes that should have made progress. */
  readonly core: readonly string[];
  /**
   * The operations that their clients waited for in the second half of the interval. None was
   * served.
   */
  readonly asked: number;
  /**
   * Set if `asked` counts only these operations, in the whole interval. Others may have been
   * served.
   */
  readonly only?: 'reads' | 'writes';
  /** With `only`: their most frequent error. */
  readonly error?: string;
}

/** The healthy quorum at this time; empty if there is none. */
function healthyQuorumAt(
  nodes: readonly string[],
  faults: readonly PlayedFault[],
  atNs: number,
  roles: Roles,
): readonly string[] {
  const { up, hears, disturbed, members } = connectivityAt(nodes, faults, atNs, roles);
  const isWhole = members.every(
    (node) =>
      !disturbed.has(node) &&
      up.every((other) => {
        const isMember = members.includes(other);
        return hears(node, other) === isMember && hears(other, node) === isMember;
      }),
  );
  return isWhole ? members : [];
}

/**
 * Finds stalls: intervals of at least `limitMs` without fault changes in which a healthy quorum had
 * requests and served none.
 */
export function standstills(
  history: History,
  faults: readonly PlayedFault[],
  options: ProgressOptions,
): readonly Standstill[] {
  const { nodes, limitMs, patience, endNs } = options;
  const times = changesOf(faults, endNs);
  const calls = new Calls(history);
  const partial = partialStalls(history);
  return times.flatMap((fromNs, i): Standstill | Standstill[] => {
    const stableUntilNs = Math.min(endNs, times[i + 1] ?? endNs);
    if (stableUntilNs - fromNs < limitMs * 1e6) return [];
    const members = options.membersAt?.(fromNs) ?? nodes;
    const core = healthyQuorumAt(
      members,
      faults,
      fromNs,
      (options.rolesOf ?? uniformRoles)(members),
    );
    if (core.length === 0) return [];
    const untilNs = fromNs + limitMs * 1e6 * (patience?.(core.length) ?? 1);
    if (stableUntilNs < untilNs) return [];
    const interval = { fromNs, untilNs, attemptMs: options.attemptMs };
    const made = demand(calls.in(interval), core, interval);
    if (isStalled(made, interval, options)) return [{ fromNs, untilNs, core, asked: made.asked }];
    if (options.separatesWrites !== true) return [];
    const { fewestAttempts = defaultMinAttempts } = options;
    const limitNs = untilNs - fromNs;
    return partial({ core, fromNs, untilNs: stableUntilNs, limitNs, fewestAttempts }) ?? [];
  });
}

/** No request was served, over enough attempts and time to rule out chance. */
const isStalled = (
  { served, attempts, spanNs }: Demand,
  { fromNs, untilNs }: StableInterval,
  { fewestAttempts = defaultMinAttempts }: ProgressOptions,
): boolean => !served && attempts >= fewestAttempts && spanNs >= leastSpan * (untilNs - fromNs);

interface StableInterval {
  readonly fromNs: number;
  readonly untilNs: number;
  readonly attemptMs: number;
}

interface Demand {
  readonly asked: number;
  readonly attempts: number;
  /** From the first attempt to the end of the last; negative if there are none. */
  readonly spanNs: number;
  readonly served: boolean;
}

/** A client operation in a stable interval. */
interface Call {
  readonly node: string;
  readonly invokedNs: number;
  /** Its completion, or the end of the interval. */
  readonly endNs: number;
  readonly outcome: 'served' | 'in vain' | 'open';
}

/** Reads the history once, for consecutive intervals. */
class Calls {
  readonly #lines: Iterator<Operation>;
  #next: IteratorResult<Operation, unknown>;
  readonly #open = new Map<unknown, { readonly node: string; readonly invokedNs: number }>();

  constructor(history: History) {
    this.#lines = history[Symbol.iterator]();
    this.#next = this.#lines.next();
  }

  /**
   * The operations that completed in the interval or were pending at its end. Intervals must be
   * queried in order and must not overlap.
   */
  in({ fromNs, untilNs }: StableInterval): readonly Call[] {
    const made: Call[] = [];
    for (; this.#next.done !== true; this.#next = this.#lines.next()) {
      const op = this.#next.value;
      const { type, process, time, node } = op;
      if (time > untilNs) break;
      if (process === 'nemesis' || node === undefined) continue;
      if (type === 'invoke') {
        this.#open.set(process, { node, invokedNs: time });
        continue;
      }
      const invokedNs = this.#open.get(process)?.invokedNs ?? time;
      this.#open.delete(process);
      if (time < fromNs) continue;
      const isServed = type === 'ok' || isRefusal(op);
      made.push({ node, invokedNs, endNs: time, outcome: isServed ? 'served' : 'in vain' });
    }
    for (const call of this.#open.values()) {
      made.push({ ...call, endNs: untilNs, outcome: 'open' });
    }
    return made;
  }
}

/**
 * Whether these nodes served a client in the interval, and how many attempts failed in its second
 * half. An earlier failure may be due to an election, and a request at the very end has not waited
 * yet.
 */
function demand(
  calls: readonly Call[],
  core: readonly string[],
  { fromNs, untilNs, attemptMs }: StableInterval,
): Demand {
  const halfNs = (fromNs + untilNs) / 2;
  let asked = 0;
  let attempts = 0;
  let firstNs = untilNs;
  let lastNs = halfNs;
  let served = false;
  for (const { node, invokedNs, endNs, outcome } of calls) {
    if (!core.includes(node)) continue;
    const isOpen = outcome === 'open';
    served ||= outcome === 'served';
    if (endNs < halfNs) continue;
    const again = Math.floor((endNs - Math.max(invokedNs, halfNs)) / (attemptMs * 1e6));
    // A request from shortly before the end has not waited yet.
    if (isOpen && again <= 0) continue;
    asked += 1;
    attempts += isOpen ? again : 1 + again;
    firstNs = Math.min(firstNs, Math.max(invokedNs, halfNs));
    lastNs = Math.max(lastNs, endNs);
  }
  return { asked, attempts, spanNs: lastNs - firstNs, served };
}
