/**
 * The final check `survivors`: a tolerated minority is down while the faults are healed, and the
 * others must serve before it returns. Any node of a whole cluster may end a deadlock between two
 * others, so the later outages never see one.
 */

import { faults } from '#nemesis/index';
import { fieldOf } from '#packages/core/fields';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';
import { isReadOnly } from '#packages/core/metrics/read-only';
import type { Miss } from '#packages/core/observation';
import { shuffle } from '#packages/core/random/random';
import { outageRemarks } from '../../system-kind/tolerance.ts';
import type { Nemesis } from '../execute/nemesis.ts';
import { type ProbeRecord, requestsOf, unservedIn } from '../rules/probes.ts';
import { streamIn, type TestSpec } from '../spec/spec.ts';
import { longestOutageMs, withRecoveryLimit } from './limit.ts';
import { outageFaultOf, tolerated } from './outages.ts';
import type { Recovery } from './recovery.ts';
import { plainProbe, retryEach } from './retry.ts';

const owner = 'survivors';

/** The records of the check, or why it did not run. */
export type Survival = { readonly records: readonly ProbeRecord[] } | Miss;

const skipped = (cause: string, remedy: string): Miss => ({ cause, remedy, isOptional: true });

const noProbeKey = skipped(
  "no key beside the workload's was known to work",
  'test a program with several keys, or use the final check failover',
);

/**
 * Whether the schedule has membership, damage or disk faults, which may use up the cluster's
 * tolerance beyond their heal. A decommission does not, once every member has confirmed it.
 */
export const mayLoseVoters = ({ schedule }: TestSpec): boolean =>
  schedule.some(
    ({ fault }) => ['membership', 'damage', 'disk'].includes(fault.kind) && !fault['decommission'],
  );

/** Whether a requested membership change is still pending, or has ended without a confirmation. */
function hasUnconfirmedChange(history: History): boolean {
  const events = remarksIn(history).filter(({ f }) => f === 'membership');
  const settled = events.filter(({ value }) =>
    ['installed', 'skipped'].includes(String(fieldOf(fieldOf(value, 'outcome'), 'kind'))),
  );
  return settled.length < events.filter(({ type }) => type === 'invoke').length;
}

const isPause = (kind: string): boolean => kind === 'pause';

const endsProcess = (kind: string): boolean =>
  !isPause(kind) && faults.get(kind)?.stopsNodes === true;

/**
 * The nodes that hang come first, and then the leader, or the nodes that are already down or
 * isolated. If the test names survivors, the leader comes last, because its successor might repair
 * one that is stuck.
 */
async function chooseAbsent(recovery: Recovery, nemesis: Nemesis) {
  const { spec, stage } = recovery.run;
  const { world } = stage.system;
  const random = streamIn(spec)(spec.seed, 'final-checks/survivors');
  const leaders = await world.leaders();
  const faultsAt = (node: string) => nemesis.targets().filter((one) => one === node).length;
  const order = shuffle(random, world.nodes).toSorted((a, b) => faultsAt(b) - faultsAt(a));
  const hung = order.filter((node) => nemesis.targets(isPause).includes(node));
  const chosen = spec.survivors
    ? order
        .filter((node) => !spec.survivors?.includes(node))
        .toSorted((a, b) => Number(leaders.includes(a)) - Number(leaders.includes(b)))
    : [...hung, ...(random.below(2) === 0 ? leaders : []), ...order];
  const candidates = new Set(stage.episode?.absent ?? chosen);
  const [primary] = leaders;
  return { primary, down: tolerated(recovery, [...candidates], primary) };
}

/**
 * Runs the check `survivors`: keeps some nodes down, and probes whether the others serve. Heals the
 * faults, unless it is skipped. `early` is a recovery of its own, before the final reads.
 */
export async function probeSurvivors(early: Recovery, nemesis: Nemesis): Promise<Survival> {
  const { run, core, evidence } = early;
  const { processes } = run.stage.system.world;
  const write = early.plan.requests.find((call) => !isReadOnly(call));
  // The history is not over, so the write must be invisible to the workload.
  const hasProbeKey = run.sentinel?.isStored ?? early.plan.assumesProbeKey;
  if (write === undefined || !hasProbeKey) return noProbeKey;
  const { down, primary } = await chooseAbsent(early, nemesis);
  // A kill would reset the connections of a hung node, and free the nodes that wait for it.
  const hasFault = (hasKind: typeof isPause): boolean =>
    nemesis.targets(hasKind).some((node) => down.includes(node));
  const isHung = hasFault(isPause) && !hasFault(endsProcess);
  const fault = isHung ? 'pause' : outageFaultOf(run.spec, 'failover');
  const isUncertain = mayLoseVoters(run.spec) || hasUnconfirmedChange(run.recorder.operations);
  if ((fault !== 'kill' && fault !== 'pause') || down.length === 0 || isUncertain) {
    return skipped(
      'the cluster could spare no node at the heal',
      'test more nodes, without membership changes and disk faults',
    );
  }
  const remark = (value: string): void => {
    for (const node of down) run.control.remark({ f: 'outage', node, value });
  };
  const [begun, ended] = outageRemarks[fault];
  const from = evidence.probes.length;
  remark(begun);
  try {
    for (const node of down) await processes[fault](owner, node);
    nemesis.healNow();
    run.stage.system.calm?.();
    await nemesis.over;
    const patient = withRecoveryLimit(early, longestOutageMs(evidence.history));
    early.record({ kind: 'outage', down, primary, fault });
    const nodes = core.nodes.filter((node) => !down.includes(node));
    const probes = [{ ...plainProbe(write), reach: 'any' } as const];
    const requests = nodes.map((node) => ({ node, f: write.f, isRead: false, probes }));
    await retryEach({ ...patient, core: { ...core, nodes } }, 'outage', requests);
  } finally {
    if (!core.signal.aborted) {
      // The stall may end with the outage.
      const dump = early.dumpIfStalled();
      if (dump) await dump;
      remark(ended);
      await processes.release(owner);
    }
  }
  return { records: evidence.probes.slice(from) };
}

/**
 * Records the result of `probeSurvivors` in that check's turn. Resolves with whether to go on, or
 * with why it did not run.
 */
export async function recordSurvival(recovery: Recovery): Promise<boolean | Miss> {
  const survival = (await recovery.survival) ?? noProbeKey;
  if (!('records' in survival)) return survival;
  const isServed = unservedIn(survival.records, 'outage').length === 0;
  // A system may reject the probe's key at any time.
  const takesProbe = requestsOf(
    recovery.evidence.probes,
    recovery.plan.steps.includes('one-write') ? 'healed' : 'first',
  ).some(({ isRead, outcome }) => !isRead && outcome === 'served');
  if (!isServed && !takesProbe && !recovery.stall?.hasEnded) return noProbeKey;
  for (const record of survival.records) recovery.record(record);
  return isServed;
}
