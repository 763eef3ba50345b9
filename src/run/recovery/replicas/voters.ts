/**
 * Waits until every voter has applied what any has. A stuck follower shows nowhere else while the
 * others form a quorum, and the check needs no outage, so every test can afford it.
 */

import { damage } from '#nemesis/index';
import type { RecordOf } from '../../rules/probes.ts';
import { rolesOf } from '../../spec/roles.ts';
import { declaresMessage, isRaft } from '../evidence.ts';
import { probeWrite, wait } from '../node-probes.ts';
import type { Recovery } from '../recovery.ts';
import { wasTargetOf } from '../workload-probes.ts';
import { diskCounts, hasHigherPromise } from './replication.ts';

/** In election timeouts. The waits grow from the first to the longest. */
const waits = { first: 0.05, longest: 2 };

/** This many writes show whether a log has a line for each of them. */
const writesOfSample = 4;

/** Why a correct node may lag for ever, and whether anything shows that it has such a design. */
type Reason = Pick<RecordOf<'applied'>, 'excuse' | 'isDoubtful'>;

/** What was seen while a voter lagged. */
interface Lag {
  readonly node: string;
  readonly goal: number;
  /** The writes that probes have sent, and those after which some node applied a new index. */
  writes: number;
  appliedWrites: number;
  /** The disk counts before the first of those writes. */
  stored?: (node: string) => number | undefined;
}

/** The highest index that a node has applied, by its effects or else by its log; -1 if none. */
function indexOf({ run: { stage } }: Recovery, node: string): number {
  const { system } = stage;
  const index = system.appliedIndices
    ? system.appliedIndices().get(node)
    : system.loggedProgress?.().get(node)?.applied;
  return index ?? -1;
}

/** A node may report the corruption of its files instead of applying its log. */
const votersOf = (recovery: Recovery): string[] =>
  rolesOf(recovery.run.spec, recovery.run.stage.system.world.nodes).voters.filter(
    (node) => recovery.core.nodes.includes(node) && !wasTargetOf(recovery, damage.kind, node),
  );

const highestIndex = (recovery: Recovery): number =>
  Math.max(-1, ...votersOf(recovery).map((node) => indexOf(recovery, node)));

/**
 * Waits until each voter has applied the highest index that any has, if the nodes report that.
 * Resolves with whether to go on.
 */
export async function probeVoters(recovery: Recovery): Promise<boolean> {
  const { clock } = recovery.core;
  const [goal, fromNs] = [highestIndex(recovery), clock.nowNs()];
  if (goal < 0) return true;
  for (const node of votersOf(recovery)) {
    const lag: Lag = { node, goal, writes: 0, appliedWrites: 0 };
    if (!(await awaitVoter(recovery, lag, fromNs))) return false;
    if (!votersOf(recovery).includes(node)) continue;
    const index = indexOf(recovery, node);
    const reason = index < goal ? await reasonFor(recovery, lag) : {};
    const time = { fromNs, untilNs: clock.nowNs() };
    recovery.record({ kind: 'applied', node, index, goal, ...reason, ...time });
    if (index < goal && reason.excuse === undefined) return false;
    // A log that omits writes does so at every node.
    if (reason.excuse === 'sparse-log') break;
  }
  return true;
}

/**
 * Waits until the voter has reached the goal, has a sure excuse, or has made no progress for the
 * recovery limit. Resolves with false if a write failed or the run was stopped.
 */
async function awaitVoter(recovery: Recovery, lag: Lag, fromNs: number): Promise<boolean> {
  const { core, patience } = recovery;
  const { node, goal } = lag;
  let [index, grewNs] = [indexOf(recovery, node), fromNs];
  const isWaiting = (): boolean =>
    index < goal &&
    core.clock.nowNs() - grewNs < patience.recoveryTimeoutMs * 1e6 &&
    votersOf(recovery).includes(node);
  for (let timeouts = waits.first; isWaiting(); timeouts *= 2) {
    // A node may catch up only when it sees a later entry, or gets a request.
    const isIdle = timeouts >= waits.longest;
    if (isIdle) {
      await core.learnMembers();
      lag.stored ??= await diskCounts(recovery);
    }
    const { excuse, isDoubtful } = lag.writes > 0 ? await reasonFor(recovery, lag) : {};
    const isEarly = excuse === 'sparse-log' && lag.writes < writesOfSample;
    if (excuse && !isDoubtful && !isEarly) break;
    const highest = highestIndex(recovery);
    if (core.signal.aborted || (isIdle && !(await probeWrite(recovery, 'healed', node))))
      return false;
    await wait(recovery, Math.min(timeouts, waits.longest));
    if (isIdle) {
      lag.writes += 1;
      lag.appliedWrites += Number(highestIndex(recovery) > highest);
    }
    const now = indexOf(recovery, node);
    if (now > index) [index, grewNs] = [now, core.clock.nowNs()];
  }
  return true;
}

async function reasonFor(recovery: Recovery, lag: Lag): Promise<Reason> {
  const { run } = recovery;
  const { node, goal, writes, appliedWrites } = lag;
  // Lines may be sampled, or wait in the buffer of a process. Effects are exact.
  if (!run.stage.system.appliedIndices && 2 * appliedWrites < writes)
    return { excuse: 'sparse-log' };
  const asWitness = await witnessReason(recovery, lag);
  if (asWitness) return asWitness;
  const ahead = votersOf(recovery).filter((one) => indexOf(recovery, one) >= goal);
  if (await hasHigherPromise(run, node, ahead)) return { excuse: 'higher-ballot' };
  // Raft's followers learn the commit index with the next entry at the latest.
  if (ahead.length >= 2 || isRaft(run.spec)) return {};
  // No later entry has followed, which could have told the node that these are committed.
  if (indexOf(recovery, node) >= 0 && highestIndex(recovery) === goal)
    return { excuse: 'single-applier' };
  // One applier is the design of a Paxos that announces no decisions, and of a single replica.
  const isDesign =
    (declaresMessage(run.spec, 'accept') && !declaresMessage(run.spec, 'decide')) ||
    (indexOf(recovery, node) < 0 && (await storingVoters(recovery, lag)).join() === ahead.join());
  return { excuse: 'distinguished-learner', ...(!isDesign && { isDoubtful: true }) };
}

/** The voters that have stored something since the first write of the probes. */
async function storingVoters(recovery: Recovery, { stored }: Lag): Promise<string[]> {
  const now = await diskCounts(recovery);
  return votersOf(recovery).filter((node) => stored !== undefined && now(node) !== stored(node));
}

/** A witness has the log, but applies nothing. Undefined if the node is none. */
async function witnessReason(recovery: Recovery, lag: Lag): Promise<Reason | undefined> {
  const { node } = lag;
  const { spec, stage } = recovery.run;
  const voters = votersOf(recovery);
  const idle = voters.filter((one) => indexOf(recovery, one) < 0);
  // A defect in all followers, or in the nodes that join, would otherwise pass for witnesses.
  const mayBeWitness =
    idle.includes(node) && 2 * idle.length <= voters.length && rolesOf(spec).voters.includes(node);
  if (!mayBeWitness) return undefined;
  // If the nodes report commit indices, those have converged by now.
  if (stage.system.isCaughtUp?.(node) || recovery.plan.evidence.includes('commit indices'))
    return { excuse: 'log-only-voter' };
  if (declaresMessage(spec, 'appendEntries')) return undefined;
  const hasStored = (await storingVoters(recovery, lag)).includes(node);
  return hasStored ? { excuse: 'log-only-voter', isDoubtful: true } : undefined;
}
