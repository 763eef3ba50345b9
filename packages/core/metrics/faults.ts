/**
 * The effect of each fault on clients: three metrics, from the history alone.
 *
 *       ok  ok  ok            ok ok                         ok on n1 .. ok on n3
 *       ----|=======fault========================|----------------|---------> time
 *         start                               heal          served by every node again
 *           |--timeToFirstOk---|                 |---recovery-----|
 *          |---longest outage---|      (until the next fault; see `waits.ts`)
 *
 * An operation counts for timeToFirstOk and recovery only if it was *invoked* after the injection
 * or the healing. A response that was already in flight says nothing about the cluster's current
 * state.
 */

import type { Observation } from '../observation.ts';
import type { Attempts } from './attempts.ts';
import { downtimeSpans } from './availability.ts';
import { firstAtLeast } from './gaps.ts';
import { isAnswer } from './outcome-codes.ts';
import type { FaultFigures } from './types.ts';
import type { Outages, Span } from './waits.ts';

/** A fault's effect on one node. Times are in ns since the start of the run. */
export interface StrikeWindow {
  readonly kind: string;
  readonly node: string;
  readonly startNs: number;
  readonly endNs: number;
  readonly outcome?: string;
}

/** One fault injection, as the nemesis recorded it. Times are in ns since the start of the run. */
export interface FaultWindow {
  /** Its index in the schedule. */
  readonly index?: number;
  readonly kind: string;
  readonly target: string;
  readonly resolved: readonly string[];
  /** The resolved nodes on which it took effect, if some were skipped. */
  readonly hit?: readonly string[];
  readonly leader?: string;
  readonly diskCalls?: NonNullable<FaultFigures['diskCalls']>;
  /** When its injection began. */
  readonly begunNs?: number;
  /** When it had taken effect. */
  readonly startNs: number;
  /** When it had been healed, or the end of the history if it never was. */
  readonly endNs: number;
  readonly outcome: FaultFigures['outcome'];
  /** The nodes that the fault reached, if it has recorded them. */
  readonly observation?: Observation;
  readonly strikes?: readonly StrikeWindow[];
  readonly parameters?: unknown;
  /** Nodes that were permanently lost during the run. Recovery does not wait for them. */
  readonly givenUp?: readonly string[];
}

/** The targets on which a fault took effect. For a rolling kill, those that it reached. */
export function hitBy({
  hit,
  resolved,
  strikes = [],
}: Pick<FaultWindow, 'hit' | 'resolved' | 'strikes'>): readonly string[] {
  const aimedAt = hit ?? resolved;
  // The isolated nodes follow from the partitioned links, and need not be the targets.
  if (strikes.length === 0 || strikes.some(({ kind }) => kind === 'cut')) return aimedAt;
  return aimedAt.filter((node) => strikes.some((strike) => strike.node === node));
}

/**
 * The affected nodes. For a partition these are the isolated nodes, which need not be its targets.
 */
export const struckBy = (fault: FaultWindow): readonly string[] =>
  fault.strikes === undefined ? hitBy(fault) : [...new Set(fault.strikes.map(({ node }) => node))];

/** Finds the earliest response among the attempts invoked at or after a given time. */
interface Successes {
  firstInvokedFrom(timeNs: number): number | null;
  /** Whether any attempt was invoked at or after this time. */
  isAskedFrom(timeNs: number): boolean;
}

/** Of all attempts, or of those at one node. */
function successes(attempts: Attempts, node?: number): Successes {
  const isOwn = (at: number): boolean => node === undefined || attempts.node[at] === node;
  let count = 0;
  for (let at = 0; at < attempts.length; at += 1) if (isOwn(at)) count += 1;
  const invoked = new Float64Array(count);
  const earliest = new Float64Array(count + 1);
  earliest[count] = Infinity;
  let i = count;
  for (let at = attempts.length - 1; at >= 0; at -= 1) {
    if (!isOwn(at)) continue;
    i -= 1;
    invoked[i] = attempts.invokeNs[at] as number;
    const doneNs = isAnswer(attempts.outcome[at])
      ? (attempts.completionNs[at] as number)
      : Infinity;
    earliest[i] = Math.min(doneNs, earliest[i + 1] as number);
  }
  return {
    firstInvokedFrom(timeNs) {
      const time = earliest[firstAtLeast(invoked, timeNs)] as number;
      return time === Infinity ? null : time;
    },
    isAskedFrom: (timeNs) => firstAtLeast(invoked, timeNs) < count,
  };
}

interface View {
  readonly all: Successes;
  /** Only nodes with clients. The history says nothing about the others. */
  readonly byNode: ReadonlyMap<string, Successes>;
  readonly outages: Outages;
}

function viewOf(attempts: Attempts): View {
  const nodes = new Set(attempts.node);
  return {
    all: successes(attempts),
    byNode: new Map(
      Array.from(nodes, (node) => [attempts.nodeNames[node] ?? '', successes(attempts, node)]),
    ),
    outages: attempts.outages(),
  };
}

interface Recovery {
  /**
   * When every node that is not lost had served an operation invoked after the healing; null if one
   * never did.
   */
  readonly atNs: number | null;
  /** The lost nodes that served nothing. */
  readonly givenUp: readonly string[];
}

function recoveryOf(view: View, { endNs, givenUp = [] }: FaultWindow): Recovery {
  let atNs: number | null = null;
  const missing: string[] = [];
  for (const [node, own] of view.byNode) {
    // The node was removed from the cluster, and its clients use other nodes.
    if (!own.isAskedFrom(endNs)) continue;
    const first = own.firstInvokedFrom(endNs);
    if (first === null) missing.push(node);
    else atNs = Math.max(atNs ?? 0, first);
  }
  const excused = missing.filter((node) => givenUp.includes(node));
  return { atNs: excused.length === missing.length ? atNs : null, givenUp: excused };
}

function figures(view: View, fault: FaultWindow, span: Span | undefined): FaultFigures {
  const described = {
    kind: fault.kind,
    target: fault.target,
    resolved: hitBy(fault),
    ...(fault.leader === undefined ? {} : { leader: fault.leader }),
    ...(fault.diskCalls && { diskCalls: fault.diskCalls }),
    ...(fault.begunNs === undefined ? {} : { begunMs: fault.begunNs / 1e6 }),
    startMs: fault.startNs / 1e6,
    endMs: fault.endNs / 1e6,
    outcome: fault.outcome,
    ...(fault.observation && { observation: fault.observation }),
    ...(fault.parameters === undefined ? {} : { parameters: fault.parameters }),
  };
  if (fault.outcome.kind !== 'installed') {
    return { ...described, timeToFirstOkMs: null, recoveryMs: null, unavailableMs: 0 };
  }
  const firstOk = view.all.firstInvokedFrom(fault.startNs);
  const { atNs: recovered, givenUp } = recoveryOf(view, fault);
  return {
    ...described,
    timeToFirstOkMs: firstOk === null ? null : (firstOk - fault.startNs) / 1e6,
    recoveryMs: recovered === null ? null : (recovered - fault.endNs) / 1e6,
    ...(givenUp.length === 0 ? {} : { givenUp }),
    unavailableMs: span === undefined ? 0 : view.outages.longestMs(span),
  };
}

/**
 * The metrics of every fault, in the given order. `attempts` must be in invocation order. A skipped
 * or failed fault is described but not measured (null, null, 0). Linear in the number of attempts,
 * plus a little per fault.
 */
export function faultFigures(
  attempts: Attempts,
  faults: readonly FaultWindow[],
  workloadEndNs = attempts.lastNs,
): FaultFigures[] {
  const spans = downtimeSpans(attempts, { faults, workloadEndNs });
  const view = viewOf(attempts);
  return faults.map((fault) => figures(view, fault, spans.get(fault)));
}

/**
 * What a fault can do to the state that its targets persist. `delays`: they may stop or slow down,
 * but keep what is durable. `delays-all`: so may other nodes. `erases`: they may lose anything.
 */
export const storageEffects = ['none', 'delays', 'delays-all', 'erases'] as const;
export type StorageEffect = (typeof storageEffects)[number];
