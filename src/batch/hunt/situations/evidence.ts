/**
 * Matchers that recognize situations in the records of a run. They look at what happened, because
 * what a test planned is no evidence.
 *
 * A situation is a circumstance that a hunt tries to reach, such as a crash during maintenance. A
 * fault strikes the nodes that it actually makes unavailable or changes.
 */

import { fieldOf } from '#packages/core/fields';
import type { History, Operation } from '#packages/core/history/operation';
import { type FaultWindow, struckBy } from '#packages/core/metrics/faults';
import type { ProgramFields } from '../../../run/execute/simulated-run.ts';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { Requests, Write } from './requests.ts';

/** What a run offers for deciding which situations it reached. */
export interface Evidence extends Requests {
  readonly spec: TestSpec;
  readonly history: History;
  /** The faults that took effect. */
  readonly faults: readonly FaultWindow[];
  /** The kinds of fault that the hunt may inject. */
  readonly kinds: readonly string[];
  /** Whether faults record the leader, whenever there is one. */
  readonly showsLeaders: boolean;
  /** The times at which nodes became leaders. Real clusters record none. */
  readonly electedNs: readonly number[];
  /** Where and when snapshots were installed. Real clusters record none. */
  readonly snapshots: ProgramFields['snapshots'];
}

/** A condition on a whole run. */
export type Condition = (evidence: Evidence) => boolean;
/** A condition on one fault of a run. */
export type Matcher = (fault: FaultWindow, evidence: Evidence) => boolean;

const writesDuring = ({ startNs, endNs }: FaultWindow, { writes }: Evidence): Write[] =>
  writes.filter((one) => one.op.time >= startNs && one.endNs <= endNs);

const countOf = ({ observation }: FaultWindow, name: string): number =>
  Number(fieldOf(fieldOf(observation, 'counts'), name));

const sharesNode = (a: FaultWindow, b: FaultWindow): boolean =>
  struckBy(a).some((node) => struckBy(b).includes(node));

/** Holds if some fault of the run satisfies all of the matchers. */
export const some =
  (...matchers: readonly Matcher[]): Condition =>
  (evidence) =>
    evidence.faults.some((fault) => matchers.every((holds) => holds(fault, evidence)));

/** Matches a fault of this kind that has these parameters. */
export const of =
  (kind: string, parameters: Readonly<Record<string, unknown>> = {}): Matcher =>
  (fault) =>
    fault.kind === kind &&
    Object.entries(parameters).every(([name, value]) => fieldOf(fault.parameters, name) === value);

/** Matches a membership change of this kind, such as `add`. */
export const change = (name: string): Matcher => of('membership', { change: name });
export const halves = of('partition', { shape: 'halves' });

/** Matches an upgrade or a rollback that has restarted every node. */
export const upgradeOfAll: Matcher = (fault, { spec }) =>
  countOf(fault, 'nodes upgraded') >= spec.nodes;

/** Matches a kill or a power loss. */
export const crash: Matcher = ({ kind }) => kind === 'kill' || kind === 'power-loss';

/** Matches a crash or a partition that struck at least once. */
export const outage: Matcher = (fault, evidence) =>
  (crash(fault, evidence) || fault.kind === 'partition') && (fault.strikes?.length ?? 0) > 0;

/** Matches a disk fault with these parameters, if it affected at least one call. */
export function disk(parameters: Readonly<Record<string, unknown>>): Matcher {
  return (fault, run) =>
    of('disk', parameters)(fault, run) && fault.observation?.kind === 'observed';
}

/** Matches a fault that struck the leader, or any node of a system that shows no leaders. */
export const onLeader: Matcher = (fault, { showsLeaders }) =>
  fault.leader === undefined ? !showsLeaders : struckBy(fault).includes(fault.leader);

/** Matches a fault that struck every node. */
export const onAll: Matcher = (fault, { spec }) => struckBy(fault).length >= spec.nodes;

/** Matches a clock jump of at least two election timeouts, forward (1) or back (-1). */
export const jump =
  (sign: 1 | -1): Matcher =>
  ({ kind, parameters }, { spec }) =>
    kind === 'clock' &&
    sign * Number(fieldOf(parameters, 'offsetMs')) >= 2 * electionTimeoutOf(spec);

/** Matches a fault that began after a wanted write was acknowledged. */
export const afterWrite =
  (isWanted: (op: Operation) => boolean = () => true): Matcher =>
  ({ startNs }, { writes }) =>
    writes.some(({ op, endNs }) => endNs < startNs && isWanted(op));

/** Matches a fault during which clients wrote more than this many bytes. */
export const duringBytes =
  (least: number): Matcher =>
  (fault, evidence) =>
    writesDuring(fault, evidence).reduce((sum, { bytes }) => sum + bytes, 0) > least;

type Relation = (fault: FaultWindow, other: FaultWindow) => boolean;

/** Matches a fault that has this relation to another, which satisfies all of the matchers. */
function relatedTo(holds: Relation, ...matchers: readonly Matcher[]): Matcher {
  return (fault, evidence) => some((other) => holds(fault, other), ...matchers)(evidence);
}

/** Matches a fault that overlaps in time with a fault that satisfies all of the matchers. */
export const overlapping = (...matchers: readonly Matcher[]): Matcher =>
  relatedTo((a, b) => (b.begunNs ?? b.startNs) <= a.endNs && b.endNs >= a.startNs, ...matchers);

/** Matches a fault that began after a fault that matches `first`. */
export const after = (first: Matcher): Matcher => relatedTo((a, b) => b.startNs < a.startNs, first);

/** Matches a fault one of whose nodes crashed later. */
export const restarted = relatedTo((a, b) => b.startNs > a.startNs && sharesNode(a, b), crash);

/** Matches a power loss with torn writes that found unsynced bytes. */
export const toreWrite: Matcher = (fault, evidence) =>
  of('power-loss', { unsynced: 'torn' })(fault, evidence) && countOf(fault, 'bytes at risk') > 0;

/**
 * Matches a fault after which all nodes crashed, if that crash matches `second`. `hasWrites` says
 * whether there must be writes in between, or none.
 */
export function crashedAgain(hasWrites: boolean, second: Matcher): Matcher {
  return (fault, evidence) => {
    const startNs = hasWrites ? fault.endNs : fault.startNs;
    const follows: Matcher = ({ startNs: endNs }) =>
      endNs > fault.endNs &&
      writesDuring({ ...fault, startNs, endNs }, evidence).length > 0 === hasWrites;
    return some(crash, onAll, follows, second)(evidence);
  };
}
