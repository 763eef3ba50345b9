/** The membership of a healed cluster. */

import { membership } from '#nemesis/membership';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { recordsOf } from '../rules/probes.ts';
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

/** An interrupted change may leave a joint configuration, until a later change replaces it. */
export const hasUnfinishedChange = (recovery: Recovery): boolean =>
  confirmations(recovery).at(-1) === false;

/** Waits until the members agree on the voters. Resolves with whether to go on. */
export async function probeMembers(recovery: Recovery): Promise<boolean> {
  const { run, core, patience } = recovery;
  const { operator } = run.stage.system.world;
  if (operator?.memberViews === undefined) return true;
  if (hasUnfinishedChange(recovery)) await core.learnMembers();
  // Only a confirmed change shows that the adapter's `members` works.
  if (!confirmations(recovery).includes(true)) return true;
  if (core.nodes.length < 2) return true;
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
