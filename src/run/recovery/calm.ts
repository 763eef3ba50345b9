/** Counts the elections of a healed cluster in calm periods, without and with requests. */

import type { Miss } from '#packages/core/observation';
import {
  calmLeaderStays,
  calmPeriodsIn,
  unknownLeader,
  whyNoStableLeader,
} from '../rules/calm-leader.ts';
import { recordsOf } from '../rules/probes.ts';
import { probeWrite, serviceRequests, wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';

/** In election timeouts. Writes must be frequent enough to stand in for heartbeats. */
const writePause = 0.1;

interface Leadership {
  readonly node: string;
  /** With the term, if that is known. */
  readonly label: string;
}

/** Statuses come first, because they have terms. Some systems only log their leaders. */
export async function leaderships({ core, run }: Recovery): Promise<Leadership[]> {
  const { system } = run.stage;
  const statuses = (await core.statuses()).filter(({ role }) => role === 'leader');
  const leaders =
    statuses.length > 0
      ? statuses.toSorted((a, b) => b.term - a.term)
      : (await system.world.leaders()).map((node) => ({
          node,
          term: system.loggedProgress?.().get(node)?.led,
        }));
  return leaders.map(({ node, term }) => ({
    node,
    label: term ? `${node} in term ${term}` : node,
  }));
}

/** Lets one election timeout pass. Resolves with whether to go on. */
type Pass = (leader: string | undefined) => Promise<boolean>;

/**
 * Looks for new leaders once per election timeout, and records the period. Under load, the node
 * that gets the writes may elect itself for each of them, so only other nodes count. Resolves with
 * the number of elections, or with undefined if the probes must end.
 */
async function watch(
  recovery: Recovery,
  timeouts: number,
  isUnderLoad: boolean,
  pass: Pass,
): Promise<number | undefined> {
  const { clock, signal } = recovery.core;
  const fromNs = clock.nowNs();
  const first = await leaderships(recovery);
  let [known, elections, renewals] = [first, 0, 0];
  const isNew =
    (field: keyof Leadership) =>
    (now: Leadership): boolean =>
      !known.some((one) => one[field] === now[field]);
  while (clock.nowNs() < fromNs + timeouts * recovery.electionTimeoutMs * 1e6) {
    if (!(await pass(known[0]?.node)) || signal.aborted) return undefined;
    const now = await leaderships(recovery);
    const isRenewal = !isUnderLoad && !now.some(isNew('node')) && now.some(isNew('label'));
    if (isRenewal) renewals += 1;
    if (isRenewal || now.some(isNew('node'))) elections += 1;
    if (now.length > 0) known = now;
  }
  recovery.record({
    kind: 'idle',
    before: first[0]?.label ?? 'none',
    after: known[0]?.label ?? 'none',
    elections,
    ...(renewals > 0 && { renewals }),
    ...(isUnderLoad && { isUnderLoad }),
    fromNs,
    untilNs: clock.nowNs(),
  });
  return elections;
}

/** One election may have an earlier cause, so the period is repeated until one has none. */
async function watchPeriods(recovery: Recovery, isUnderLoad: boolean, pass: Pass) {
  const { count, idle, underLoad } = calmPeriodsIn[recovery.run.spec.world];
  for (let left = count; left > 0; left -= 1) {
    const elections = await watch(recovery, isUnderLoad ? underLoad : idle, isUnderLoad, pass);
    if (!elections) return elections === 0;
  }
  return calmLeaderStays.check(recovery.evidence).length === 0;
}

/** Leaves the cluster without requests. Resolves with whether to go on. */
export const probeIdleLeader = (recovery: Recovery): Promise<boolean> =>
  watchPeriods(recovery, false, () => wait(recovery, 1).then(() => true));

/** A request at another node could make that the leader, so the leader gets all writes. */
function probeBusyLeader(recovery: Recovery): Promise<boolean> {
  const { core, electionTimeoutMs } = recovery;
  return watchPeriods(recovery, true, async (leader) => {
    const node = core.nodes.find((one) => one === leader) ?? core.nodes[0] ?? '';
    const untilNs = core.clock.nowNs() + electionTimeoutMs * 1e6;
    while (core.clock.nowNs() < untilNs && !core.signal.aborted) {
      if (!(await probeWrite(recovery, 'healed', node))) return false;
      await wait(recovery, writePause);
    }
    return true;
  });
}

/** The final check `idle`. Resolves with whether to go on, or with why it had nothing to check. */
export async function probeCalmLeader(recovery: Recovery): Promise<boolean | Miss> {
  const { run, plan, evidence } = recovery;
  const untestable = whyNoStableLeader(run.spec);
  if (untestable) return untestable;
  if (!plan.steps.includes('idle-leader') && !(await probeIdleLeader(recovery))) return false;
  const canWrite = serviceRequests(recovery).some(({ isRead }) => !isRead);
  if (canWrite && !(await probeBusyLeader(recovery))) return false;
  return recordsOf(evidence.probes, 'idle').some(({ after }) => after !== 'none') || unknownLeader;
}
