/**
 * Waits until every voter has applied what any has. A stuck follower shows nowhere else while the
 * others form a quorum, and the check needs no outage, so every test can afford it.
 */

import type { MessageKey } from '#checkers/protocol/step';
import { mappedIn } from '../../system-kind/messages/mapping.ts';
import { adapterOf } from '../../systems/index.ts';
import type { RecordOf } from '../rules/probes.ts';
import { rolesOf } from '../spec/roles.ts';
import { probeWrite, wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';
import { hasHigherPromise } from './replication.ts';

/** In election timeouts. The waits grow from the first to the longest. */
const waits = { first: 0.05, longest: 2 };

/**
 * Waits until each voter has applied the highest index that any has, if the nodes report that.
 * Resolves with whether to go on.
 */
export async function probeVoters(recovery: Recovery): Promise<boolean> {
  const { core, run, patience } = recovery;
  const { system } = run.stage;
  const applied = system.appliedIndices?.();
  if (!applied?.size) return true;
  const voters = (): string[] =>
    rolesOf(run.spec, system.world.nodes).voters.filter((node) => core.nodes.includes(node));
  const indexOf = (node: string): number => applied.get(node) ?? -1;
  const goal = Math.max(...voters().map(indexOf));
  const fromNs = core.clock.nowNs();
  for (const node of voters()) {
    let [index, grewNs, timeouts] = [indexOf(node), fromNs, waits.first];
    const isWaiting = (): boolean =>
      indexOf(node) < goal && core.clock.nowNs() - grewNs < patience.recoveryTimeoutMs * 1e6;
    for (; isWaiting() && voters().includes(node); timeouts *= 2) {
      // A node may catch up only when it sees a later entry, or gets a request.
      const isIdle = timeouts >= waits.longest;
      if (isIdle) await core.learnMembers();
      const hasWritten = timeouts >= 2 * waits.longest;
      const early = hasWritten ? await excuseOf(recovery, node, voters(), goal) : undefined;
      if (early && !isDoubtful(recovery, early)) break;
      if (core.signal.aborted || (isIdle && !(await probeWrite(recovery, 'healed', node))))
        return false;
      await wait(recovery, Math.min(timeouts, waits.longest));
      if (indexOf(node) > index) [index, grewNs] = [indexOf(node), core.clock.nowNs()];
    }
    if (!voters().includes(node)) continue;
    const excuse = index < goal ? await excuseOf(recovery, node, voters(), goal) : undefined;
    const time = { fromNs, untilNs: core.clock.nowNs() };
    const doubt = isDoubtful(recovery, excuse) && { isDoubtful: true };
    recovery.record({
      kind: 'applied',
      node,
      index,
      goal,
      ...(excuse && { excuse }),
      ...doubt,
      ...time,
    });
    if (index < goal && excuse === undefined) return false;
  }
  return true;
}

const maps = ({ spec }: Recovery['run'], message: MessageKey): boolean =>
  mappedIn(adapterOf(spec.system)?.events).some(({ kind }) => kind === message);

/** Only a Paxos that announces no decisions is known to have a single learner by design. */
const isDoubtful = ({ run }: Recovery, excuse: RecordOf<'applied'>['excuse']): boolean =>
  excuse === 'distinguished-learner' && !(maps(run, 'accept') && !maps(run, 'decide'));

/** Why a correct node may lag for ever. */
async function excuseOf(
  { run }: Recovery,
  node: string,
  voters: readonly string[],
  goal: number,
): Promise<RecordOf<'applied'>['excuse']> {
  const applied = run.stage.system.appliedIndices?.();
  const idle = voters.filter((one) => !applied?.has(one));
  // A defect in all followers, or in the nodes that join, would otherwise pass for witnesses.
  const mayBeWitness =
    idle.includes(node) &&
    2 * idle.length <= voters.length &&
    rolesOf(run.spec).voters.includes(node);
  if (mayBeWitness && run.stage.system.isCaughtUp?.(node)) return 'log-only-voter';
  const ahead = voters.filter((one) => (applied?.get(one) ?? -1) >= goal);
  if (await hasHigherPromise(run, node, ahead)) return 'higher-ballot';
  // Raft's followers learn the commit index with the next entry at the latest.
  if (ahead.length >= 2 || maps(run, 'appendEntries')) return undefined;
  // No later entry has followed, which could have told the node that these are committed.
  const lacksOnlyLast = !idle.includes(node) && ahead.every((one) => applied?.get(one) === goal);
  return lacksOnlyLast ? 'single-applier' : 'distinguished-learner';
}
