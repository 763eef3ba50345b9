/** Recognizes situations in the records of a run. What its test planned is no evidence. */

import { isCompleted } from '#nemesis/world/shutdown';
import { fieldOf } from '#packages/core/fields';
import type { History, Operation } from '#packages/core/history/operation';
import { type FaultWindow, struckBy } from '#packages/core/metrics/faults';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { shippedWorkloads } from '#workloads/index';
import { workloadOf } from '../../../run/folder/recorded.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { electionTimeoutOf } from '../generate/space.ts';

/** An acknowledged update. */
interface Write {
  readonly op: Operation;
  readonly endNs: number;
  /** Of its longest padded value. */
  readonly bytes: number;
}

export interface Evidence {
  readonly spec: TestSpec;
  readonly history: History;
  /** Those that took effect. */
  readonly faults: readonly FaultWindow[];
  readonly writes: readonly Write[];
}

export type Sign = (evidence: Evidence) => boolean;
type Matcher = (fault: FaultWindow, evidence: Evidence) => boolean;

function longestText(value: unknown): number {
  if (typeof value === 'string') return value.length;
  return Math.max(0, ...Object.values(Object(value)).map(longestText));
}

export function writesIn(spec: TestSpec, history: History): Write[] {
  const isPadded = 'valueSize' in spec.workloadOptions && shippedWorkloads.has(spec.workload);
  const padding = isPadded ? workloadOf({ spec }) : undefined;
  const invoked = new Map<unknown, Operation>();
  const writes: Write[] = [];
  for (const one of history) {
    if (one.type === 'invoke') invoked.set(one.process, one);
    const op = one.type === 'ok' ? invoked.get(one.process) : undefined;
    if (op === undefined || isReadOnly(op)) continue;
    writes.push({ op, endNs: one.time, bytes: padding ? longestText(padding.call(op)) : 0 });
  }
  return writes;
}

const writesDuring = ({ startNs, endNs }: FaultWindow, { writes }: Evidence): Write[] =>
  writes.filter((one) => one.op.time >= startNs && one.endNs <= endNs);

const sharesNode = (a: FaultWindow, b: FaultWindow): boolean =>
  struckBy(a).some((node) => struckBy(b).includes(node));

/** A fault that satisfies all of these. */
export const some =
  (...matchers: readonly Matcher[]): Sign =>
  (evidence) =>
    evidence.faults.some((fault) => matchers.every((holds) => holds(fault, evidence)));

export const of =
  (kind: string, parameters: Readonly<Record<string, unknown>> = {}): Matcher =>
  (fault) =>
    fault.kind === kind &&
    Object.entries(parameters).every(([name, value]) => fieldOf(fault.parameters, name) === value);

export const crash: Matcher = ({ kind }) => kind === 'kill' || kind === 'power-loss';

export const outage: Matcher = (fault, evidence) =>
  (crash(fault, evidence) || fault.kind === 'partition') && (fault.strikes?.length ?? 0) > 0;

/** A disk fault that no call met has tested nothing. */
export const hitCalls: Matcher = ({ observation }) => observation?.kind === 'observed';

/** If no leader is known, any node stands for it. */
export const onLeader: Matcher = (fault) =>
  fault.leader === undefined || struckBy(fault).includes(fault.leader);

export const onAll: Matcher = (fault, { spec }) => struckBy(fault).length >= spec.nodes;

export const completedShutdown: Matcher = ({ strikes = [] }) =>
  strikes.some(({ outcome }) => isCompleted(outcome));

/** By at least two election timeouts. */
export const jump =
  (sign: 1 | -1): Matcher =>
  ({ kind, parameters }, { spec }) =>
    kind === 'clock' &&
    sign * Number(fieldOf(parameters, 'offsetMs')) >= 2 * electionTimeoutOf(spec);

type Wanted = (op: Operation) => boolean;

export const afterWrite =
  (isWanted: Wanted = () => true): Matcher =>
  ({ startNs }, { writes }) =>
    writes.some(({ op, endNs }) => endNs < startNs && isWanted(op));

export const duringWrite =
  (isWanted: Wanted = () => true): Matcher =>
  (fault, evidence) =>
    writesDuring(fault, evidence).some(({ op }) => isWanted(op));

export const duringBytes =
  (least: number): Matcher =>
  (fault, evidence) =>
    writesDuring(fault, evidence).reduce((sum, { bytes }) => sum + bytes, 0) > least;

export const overlapping =
  (...matchers: readonly Matcher[]): Matcher =>
  (fault, evidence) =>
    some(
      ({ startNs, begunNs = startNs, endNs }) => begunNs <= fault.endNs && endNs >= fault.startNs,
      ...matchers,
    )(evidence);

/** Whether one of its nodes crashed later. */
export const restarted =
  (isExpected: boolean): Matcher =>
  (fault, evidence) =>
    some(crash, (later) => later.startNs > fault.startNs && sharesNode(fault, later))(evidence) ===
    isExpected;

export const againWithoutWrites: Matcher = (fault, evidence) =>
  some(
    crash,
    ({ startNs }) =>
      startNs > fault.endNs && writesDuring({ ...fault, endNs: startNs }, evidence).length === 0,
    onAll,
  )(evidence);

export const toreWrite: Matcher = (fault, evidence) =>
  of('power-loss', { unsynced: 'torn' })(fault, evidence) &&
  Number(fieldOf(fieldOf(fault.observation, 'counts'), 'bytes at risk')) > 0;

export const againAfterWrites: Matcher = (fault, evidence) =>
  some(
    crash,
    onAll,
    ({ startNs }) =>
      writesDuring({ ...fault, startNs: fault.endNs, endNs: startNs }, evidence).length > 0,
  )(evidence);

export const valueOver =
  (least: number): Sign =>
  ({ writes }) =>
    writes.some(({ bytes }) => bytes > least);
