/** Runs the final checks of a test, for every kind of system and in both worlds. */

import { BadInput, HarnessFailure, messageOf } from '#packages/core/errors';
import type { Miss } from '#packages/core/observation';
import { type FinalCheck, finalChecksOf } from '../../system-kind/tolerance.ts';
import { probeCalmLeader } from './calm.ts';
import { withRecoveryLimit } from './limit.ts';
import { serviceRequests } from './node-probes.ts';
import { probeReconfiguration, probeTransfers } from './operations.ts';
import { type OutageCheck, probeOutages } from './outages.ts';
import type { Recovery } from './recovery.ts';
import { probeReplication } from './replicas/replication.ts';
import { recordSurvival } from './survivors.ts';

/** Resolves with whether to go on, or with why it had nothing to check. */
type Check = (recovery: Recovery) => Promise<boolean | Miss>;

const withRequests =
  (check: Check): Check =>
  async (recovery) =>
    serviceRequests(recovery).length > 0
      ? check(recovery)
      : { cause: 'no operation could be repeated', remedy: 'give the workload `repeatableWrites`' };

const outages = (name: OutageCheck): Check =>
  withRequests((recovery) => probeOutages(recovery, name));

const checks: Readonly<Record<FinalCheck, Check>> = {
  survivors: recordSurvival,
  idle: probeCalmLeader,
  replication: withRequests(probeReplication),
  pauses: outages('pauses'),
  isolation: outages('isolation'),
  transfers: probeTransfers,
  failover: outages('failover'),
  'long-outage': outages('long-outage'),
  reconfiguration: probeReconfiguration,
};

/**
 * Runs and records the final checks in turn. Resolves with false as soon as one fails, or the run
 * is stopped.
 */
export async function runFinalChecks(
  recovery: Recovery,
  names = finalChecksOf(recovery.run.spec),
): Promise<boolean> {
  const { run, record } = recovery;
  for (const name of names) {
    run.onPhase?.(`final check: ${name}`);
    record({ kind: 'check', name });
    const result = await checks[name](withRecoveryLimit(recovery)).catch((error: unknown) => {
      if (error instanceof HarnessFailure || error instanceof BadInput) throw error;
      record({ kind: 'check-error', name, error: messageOf(error) });
      return false;
    });
    if (result === false || run.control.signal.aborted) return false;
    if (result !== true) record({ kind: 'check-skipped', name, ...result });
  }
  return true;
}
