/** The membership of a healed cluster. */

import { membership } from '#nemesis/membership';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isMajority } from '#packages/core/quorum';
import { type RecordOf, recordsOf } from '../rules/probes.ts';
import { distinctViews } from '../rules/replication.ts';
import { wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';

/** For each requested change, in the order in which they ended: whether it was confirmed. */
const confirmations = ({ evidence: { history, probes } }: Recovery): readonly boolean[] => [
  ...faultWindowsOf(history)
    .filter(({ kind, outcome }) => kind === membership.kind && outcome.kind !== 'skipped')
    .toSorted((a, b) => a.endNs - b.endNs)
    .map(({ outcome }) => outcome.kind === 'installed'),
  ...recordsOf(probes, 'operation')
    .filter(({ operation }) => operation === 'membership')
    .map(({ error }) => error === undefined),
];

/**
 * Whether the last membership change is unconfirmed. An interrupted change may leave a joint
 * configuration, until a later change replaces it.
 */
export const hasUnfinishedChange = (recovery: Recovery): boolean =>
  confirmations(recovery).at(-1) === false;

/** Whether a majority of the members names exactly them. */
function isReported(views: RecordOf<'members'>['views'], members: readonly string[]): boolean {
  const expected = members.toSorted().join();
  const right = Object.values(views).filter((view) => view.toSorted().join() === expected);
  return isMajority(right.length, members.length);
}

/** Waits until the members agree on the voters. Resolves with whether to go on. */
export async function probeMembers(recovery: Recovery): Promise<boolean> {
  const { run, core, patience } = recovery;
  const { world } = run.stage.system;
  const { operator } = world;
  if (operator?.memberViews === undefined) return true;
  if (hasUnfinishedChange(recovery)) await core.learnMembers();
  const confirmed = confirmations(recovery);
  if (confirmed.length === 0 || core.nodes.length < 2) return true;
  // The adapter's `members` must be known to work, which a confirmed change shows too.
  if (!confirmed.includes(true) && !isReported(await operator.memberViews(), world.nodes))
    return true;
  const fromNs = core.clock.nowNs();
  const limitMs = patience.recoveryTimeoutMs;
  while (!core.signal.aborted) {
    const views = await operator.memberViews();
    const [isAgreed, untilNs] = [distinctViews(views).length < 2, core.clock.nowNs()];
    if ((isAgreed && Object.keys(views).length > 1) || untilNs - fromNs >= limitMs * 1e6) {
      recovery.record({ kind: 'members', views, fromNs, untilNs });
      return isAgreed;
    }
    await wait(recovery, 1);
  }
  return false;
}
