/**
 * Matchers for the requests that would reveal the bug of a situation. A fault alone tests nothing:
 * a deposed leader serves a stale read only if it gets a read of a key that its successor has
 * written.
 *
 * A situation is a circumstance that a hunt tries to reach, such as a crash during maintenance. A
 * `Matcher` is a condition on one fault of a run, and a fault strikes the nodes that it actually
 * affects.
 */

import { type FaultWindow, struckBy } from '#packages/core/metrics/faults';
import { isReadOnly } from '#packages/core/metrics/read-only';
import { electionTimeoutOf } from '../../../run/spec/election-timeout.ts';
import {
  type Condition,
  crash,
  type Evidence,
  type Matcher,
  of,
  onLeader,
  some,
} from './evidence.ts';
import type { Read, Write } from './requests.ts';

type Wanted = (write: Write, fault: FaultWindow) => boolean;

const timeoutNs = ({ spec }: Evidence): number => electionTimeoutOf(spec) * 1e6;

/** Whether the read would have shown the loss of its write. */
const readsBack = ({ isOk, mayBeReplaced }: Read): boolean => isOk && !mayBeReplaced;

/**
 * Returns the reads that the nodes struck by a fault served after it, and that would have shown a
 * lost write.
 */
function readsAfter(fault: FaultWindow, { reads }: Evidence): Read[] {
  const nodes = struckBy(fault);
  return reads.filter(
    (read) => readsBack(read) && read.endNs > fault.endNs && nodes.includes(read.node),
  );
}

/**
 * Matches a fault if a node that it struck later served a read of a write from before the fault.
 */
export const earlierWrite =
  (isWanted: Wanted = () => true): Matcher =>
  (fault, evidence) =>
    readsAfter(fault, evidence).some(({ latest }) => {
      const write = latest.oldest ?? latest;
      return write.endNs < fault.startNs && isWanted(write, fault);
    });

/**
 * Matches a fault if a node that it struck later served a read of a write made during the fault.
 */
export const missedWrite =
  (isWanted: Wanted): Matcher =>
  (fault, evidence) =>
    readsAfter(fault, evidence).some(
      ({ latest }) =>
        latest.op.time >= fault.startNs && latest.endNs <= fault.endNs && isWanted(latest, fault),
    );

/** Matches a fault if a write that began after its start was acknowledged and read back. */
export const laterWrite: Matcher = ({ startNs }, { reads }) =>
  reads.some(({ isOk, latest }) => isOk && latest.op.time >= startNs);

/**
 * Matches a fault if a node that it struck got a request afterwards, which shows whether that node
 * is stuck.
 */
export const laterRequest: Matcher = (fault, { history }) => {
  const nodes = struckBy(fault);
  return history.some(
    ({ type, time, node = '' }) => type === 'invoke' && time >= fault.endNs && nodes.includes(node),
  );
};

/**
 * Matches a disk error if the first write acknowledged during it was the last before a power loss,
 * and was read back. If no write was acknowledged during the error, `laterRequest` suffices.
 */
export const lastWriteBeforePowerLoss: Matcher = (fault, evidence) => {
  const [first, second] = evidence.writes.filter(({ endNs }) => endNs >= fault.startNs);
  if (first === undefined || first.endNs > fault.endNs) return laterRequest(fault, evidence);
  return some(
    of('power-loss'),
    ({ startNs }) => startNs < (second?.endNs ?? Infinity),
    earlierWrite((write) => write === first),
  )(evidence);
};

/**
 * Returns the reads that were sent to the fault's leader after another node had acknowledged a
 * write.
 */
function readsAtOldLeader(fault: FaultWindow, { reads }: Evidence): Read[] {
  const old = fault.leader === undefined ? struckBy(fault) : [fault.leader];
  return reads.filter(
    ({ op, node, latest }) =>
      (old.includes(node) || old.includes(op.node ?? '')) &&
      !old.includes(latest.node) &&
      latest.op.time >= fault.startNs,
  );
}

/**
 * Whether a write was acknowledged between the last election and the fault. Most leaders serve no
 * read before they have committed an entry of their own.
 */
function hadServed({ startNs }: FaultWindow, { electedNs, writes }: Evidence): boolean {
  const sinceNs = electedNs.findLast((ns) => ns <= startNs) ?? -Infinity;
  return writes.some(({ endNs }) => endNs > sinceNs && endNs <= startNs);
}

/** Returns when the node next crashed, and so lost its memory. */
const crashedNs = (node: string, startNs: number, evidence: Evidence): number =>
  evidence.faults
    .filter((one) => crash(one, evidence) && one.endNs >= startNs && struckBy(one).includes(node))
    .reduce((first, one) => Math.min(first, one.startNs), Infinity);

/**
 * Matches a fault that isolated a leader, which then got a read that it could only have served
 * stale.
 */
export const staleRead =
  (isWanted: (read: Read) => boolean = () => true): Matcher =>
  (fault, evidence) => {
    if (![of('partition'), onLeader, hadServed].every((holds) => holds(fault, evidence)))
      return false;
    // A stepped node handles a request in its next step.
    const stepNs = (evidence.spec.sim?.stepMs ?? 0) * 1e6;
    const untilNs =
      Math.min(fault.endNs, crashedNs(fault.leader ?? '', fault.startNs, evidence)) - stepNs;
    return readsAtOldLeader(fault, evidence).some(
      (read) => read.op.time < untilNs && isWanted(read),
    );
  };

/**
 * Matches a fault that hit the same leader at about the same time as `fault`, while that leader
 * still had a lease.
 */
const isolatedWith =
  (fault: FaultWindow): Matcher =>
  ({ leader, startNs }, evidence) =>
    leader === fault.leader && Math.abs(startNs - fault.startNs) < timeoutNs(evidence) / 2;

const canIsolate = ({ kinds, spec }: Evidence): boolean =>
  kinds.includes('partition') && spec.nodes > 2;

/**
 * Matches a clock fault whose leader was also isolated, and got a read that it could only have
 * served stale. Where no leader can be isolated, only timestamps can go wrong, so `laterWrite`
 * suffices.
 */
export const expiredLease: Matcher = (fault, evidence) =>
  canIsolate(evidence)
    ? some(isolatedWith(fault), staleRead())(evidence)
    : laterWrite(fault, evidence);

/**
 * Matches the pause of a leader if, on resuming, it had a read of a key that its successor had
 * written. Where partitions are possible, it must still have been isolated then.
 */
export const readAtResumption: Matcher = (fault, evidence) => {
  const isAtResumption = ({ op, endNs }: Read): boolean =>
    endNs > fault.endNs && op.time < fault.endNs + timeoutNs(evidence) / 4;
  if (!canIsolate(evidence)) return readsAtOldLeader(fault, evidence).some(isAtResumption);
  const outlastsPause: Matcher = ({ endNs }) => endNs > fault.endNs;
  return some(isolatedWith(fault), outlastsPause, staleRead(isAtResumption))(evidence);
};

/**
 * Matches a transfer after which the old leader got a read of its successor's write within a
 * lease's time.
 */
export const readAtFormerLeader: Matcher = (fault, evidence) =>
  readsAtOldLeader({ ...fault, startNs: fault.begunNs ?? fault.startNs }, evidence).some(
    ({ op }) => op.time < fault.startNs + timeoutNs(evidence),
  );

/**
 * Matches a clock fault after which a node whose clock was ahead wrote a key, another node replaced
 * the value, and a client read it.
 */
export const overwriteElsewhere: Matcher = (fault, evidence) => {
  if (evidence.spec.nodes === 1) return laterWrite(fault, evidence);
  const ahead = struckBy(fault);
  const first = evidence.writes.find(
    ({ op, node }) => op.time >= fault.startNs && ahead.includes(node),
  );
  return evidence.reads.some(
    ({ isOk, latest }) =>
      isOk &&
      first &&
      latest.op.key === first.op.key &&
      latest.op.time > first.endNs &&
      !ahead.includes(latest.node),
  );
};

/**
 * Matches a partition that lasted long enough for an election, and during which more than half of
 * the nodes were sent writes.
 */
export const writesOnBothSides: Matcher = ({ startNs, endNs }, evidence) => {
  const sent = evidence.history.filter(
    (op) =>
      op.type === 'invoke' &&
      op.process !== 'nemesis' &&
      op.time >= startNs &&
      op.time < endNs &&
      !isReadOnly(op),
  );
  const nodes = new Set(sent.map(({ node }) => node));
  return endNs - startNs >= 2 * timeoutNs(evidence) && 2 * nodes.size > evidence.spec.nodes;
};

/**
 * Holds if a node that had installed a snapshot served an earlier write, before a restart could
 * repair it.
 */
export const readFromSnapshot: Condition = (evidence) =>
  evidence.snapshots.some(({ node, timeNs }) => {
    const untilNs = crashedNs(node, timeNs, evidence);
    const isAfter = ({ endNs, latest }: Read): boolean =>
      endNs > timeNs && endNs < untilNs && (latest.oldest ?? latest).endNs < timeNs;
    return evidence.reads.some((read) => read.node === node && readsBack(read) && isAfter(read));
  });

/** Holds if a value of more than this many bytes was read back. */
export const valueOver =
  (least: number): Condition =>
  ({ reads }) =>
    reads.some((read) => readsBack(read) && read.latest.bytes > least);

/** This many requests within a tenth of an election timeout are a burst. */
const burstSize = 4;

/** Holds if a write at the end of a burst was read back. */
export const writeOfBurst: Condition = (evidence) => {
  if ((evidence.spec.bursts ?? evidence.spec.episode) === undefined) return false;
  const sent = evidence.history.filter(
    ({ type, process }) => type === 'invoke' && process !== 'nemesis',
  );
  const windowNs = timeoutNs(evidence) / 10;
  const crowded = new Set(
    sent.filter(({ time }, i) => time - (sent[i + 1 - burstSize]?.time ?? -Infinity) < windowNs),
  );
  return evidence.reads.some((read) => readsBack(read) && crowded.has(read.latest.op));
};
