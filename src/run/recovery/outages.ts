/** Takes nodes of a healed cluster down, probes the others, and lets the nodes return. */

import { damage, type Observe } from '#nemesis/index';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import type { Miss, Observation } from '#packages/core/observation';
import { shuffle } from '#packages/core/random/random';
import { canMakeProgress } from '#packages/core/roles';
import { type OutageFault, outageRemarks } from '../../system-kind/tolerance.ts';
import { isBuiltIn, systems } from '../../systems/index.ts';
import type { outageChecks } from '../rules/fault-tolerance.ts';
import { known } from '../spec/known.ts';
import { isExcluded, possibleKinds } from '../spec/possible-faults.ts';
import { rolesOf } from '../spec/roles.ts';
import { streamIn, type TestSpec } from '../spec/spec.ts';
import { isolate } from './isolation.ts';
import { withRecoveryLimit } from './limit.ts';
import { hasUnfinishedChange } from './members.ts';
import { probeNodes, wait } from './node-probes.ts';
import { probeOldData } from './old-data.ts';
import { requestFutileTransfer } from './operations.ts';
import type { Recovery } from './recovery.ts';
import { currentGoal, type Goal, probeCatchUp, probeNextEntry } from './replicas/catch-up.ts';

const owner = 'final check';

/** In election timeouts. The others must notice even a short outage. */
const timeouts = { short: 3, long: 60, betweenProbes: 3, rejoin: 2 } as const;

/** The nodes of the earlier outages return to an idle cluster. */
const outageUnderLoad = 2;

export type OutageCheck = (typeof outageChecks)[number];

/** By preference: a system that is not meant to survive restarts is paused. */
const faultsOf: Readonly<Record<OutageCheck, readonly OutageFault[]>> = {
  failover: ['kill', 'pause'],
  pauses: ['pause'],
  isolation: ['partition'],
  'long-outage': ['kill', 'pause'],
};

/**
 * Returns the first fault by which this check can take a node of the system away; undefined if none
 * is possible.
 */
export function outageFaultOf(
  { system, systemOptions }: TestSpec,
  check: OutageCheck,
): OutageFault | undefined {
  const kind = known(systems, 'system', system);
  const possible = kind.running?.(systemOptions)?.faults ?? possibleKinds(kind, systemOptions);
  return faultsOf[check].find((one) => possible.includes(one) && !isExcluded(one, [system]));
}

/** Whether the faults may have used up the cluster's tolerance without its nodes showing that. */
export const isQuorumUncertain = (recovery: Recovery): boolean =>
  hasUnfinishedChange(recovery) ||
  faultWindowsOf(recovery.evidence.history).some(
    ({ kind, outcome }) => kind === damage.kind && outcome.kind !== 'skipped',
  );

/** As many of the candidates as may be down together, in their order. */
export function tolerated(
  { run, running, evidence }: Recovery,
  candidates: readonly string[],
  primary: string | undefined,
): readonly string[] {
  const members = run.stage.system.world.nodes;
  const roles = rolesOf(run.spec, members);
  const isCounted = typeof evidence.traits.tolerance?.value === 'number';
  const down: string[] = [];
  for (const node of candidates) {
    const up = members.filter(
      (one) => running.includes(one) && one !== node && !down.includes(one),
    );
    const absent = members.filter((one) => !up.includes(one));
    const canServe = isCounted
      ? up.some((one) => roles.servers.includes(one))
      : canMakeProgress(up, roles);
    if (canServe && !evidence.traits.excuses(absent, primary)) down.push(node);
  }
  return down;
}

interface Outage {
  readonly down: readonly string[];
  readonly primary: string | undefined;
  readonly fault: OutageFault;
  /** In election timeouts. */
  readonly length: number;
  /** Whether clients write while the nodes return. */
  readonly isUnderLoad: boolean;
  /** Whether leadership is to be transferred to an absent node. */
  readonly hasTransfer: boolean;
}

async function servesThrough(
  recovery: Recovery,
  up: readonly string[],
  length: number,
): Promise<boolean> {
  const { clock } = recovery.core;
  const untilNs = clock.nowNs() + length * recovery.electionTimeoutMs * 1e6;
  while (await probeNodes(recovery, 'outage', up)) {
    const left = (untilNs - clock.nowNs()) / 1e6 / recovery.electionTimeoutMs;
    if (left <= 0) return true;
    await wait(recovery, Math.min(left, timeouts.betweenProbes));
  }
  return false;
}

async function probeOutage(recovery: Recovery, outage: Outage): Promise<boolean | Miss> {
  const { core, run } = recovery;
  const { processes, links } = run.stage.system.world;
  const { down, primary, fault, length, isUnderLoad } = outage;
  const up = core.nodes.filter((node) => !down.includes(node));
  const remark = (value: string): void => {
    for (const node of down) run.control.remark({ f: 'outage', node, value });
  };
  const fromNs = core.clock.nowNs();
  const [begun, ended] = outageRemarks[fault];
  remark(begun);
  let goal: Goal | undefined;
  let observe: Observe | undefined;
  let seen: Observation | undefined;
  try {
    if (fault === 'partition') observe = await isolate(recovery, owner, down, primary);
    else for (const node of down) await processes[fault](owner, node);
    recovery.record({ kind: 'outage', down, primary, fault });
    if (!(await servesThrough(recovery, up, length))) return false;
    const isRequested = outage.hasTransfer && (await requestFutileTransfer(recovery, down));
    if (isRequested && !(await probeNodes(recovery, 'outage', up))) return false;
    if (!(await probeOldData(recovery, 'outage', up))) return false;
    goal = await currentGoal(recovery);
    // The return is likely to cause an election. A successor that knows this commit index needs no
    // write to reach it, so the cluster can stay idle.
    if (fault === 'partition') await wait(recovery, 1);
  } finally {
    if (!core.signal.aborted) {
      // The stall may end with the outage.
      const dump = goal ? undefined : recovery.dumpIfStalled();
      if (dump) await dump;
      seen = await observe?.();
      remark(ended);
      await (fault === 'partition' ? links.heal(owner) : processes.release(owner));
    }
  }
  if (seen?.kind === 'missed') {
    const { cause, remedy, isOptional } = seen;
    return { cause, remedy, ...(isOptional && { isOptional }) };
  }
  const patient = withRecoveryLimit(recovery, (core.clock.nowNs() - fromNs) / 1e6);
  const [writer] = fault === 'partition' && goal.index >= 0 ? up : [];
  if (goal.index < 0) await wait(recovery, timeouts.rejoin);
  return (
    (await probeCatchUp(patient, down, goal, isUnderLoad ? up.slice(0, 1) : [])) &&
    (writer === undefined || (await probeNextEntry(patient, down, writer))) &&
    (await probeNodes(patient, 'return', core.nodes)) &&
    probeOldData(patient, 'return')
  );
}

const extraFailoversMax = 4;

/**
 * The node with the longest fault had the most to catch up on. Its data may show only while it
 * leads, and a restart may repair it. So the result replaces an outage of that node by one of the
 * leader, until the node has led.
 */
function sparingLaggard(recovery: Recovery, order: readonly string[]) {
  const [longest] = faultWindowsOf(recovery.evidence.history)
    .filter(
      ({ outcome, resolved }) => outcome.kind === 'installed' && 2 * resolved.length < order.length,
    )
    .toSorted((a, b) => b.endNs - b.startNs - (a.endNs - a.startNs));
  const laggard = longest?.resolved[0] ?? '';
  let left = isBuiltIn(recovery.run.spec.system) ? 0 : extraFailoversMax;
  return (down: readonly string[], primary: string | undefined): readonly string[] => {
    if (primary === laggard) left = 0;
    if (left === 0 || primary === undefined || !down.includes(laggard)) return down;
    const instead = tolerated(
      recovery,
      [...new Set([primary, ...down])].filter((node) => node !== laggard),
      primary,
    );
    left = instead.includes(primary) ? left - 1 : 0;
    return instead.includes(primary) ? instead : down;
  };
}

/**
 * Runs a final check that takes nodes away, and probes the cluster during and after each outage.
 * `failover`: every node is absent once, the leader first. `pauses`: the leader comes last, so that
 * it depends on each follower, including one to which its replication is stuck. `isolation`: the
 * leader is deposed, and returns with a conflicting log. `long-outage`: random nodes are absent for
 * long. Resolves with whether to go on, or with why there was no outage.
 */
export async function probeOutages(recovery: Recovery, name: OutageCheck): Promise<boolean | Miss> {
  const { spec, stage } = recovery.run;
  const { world } = stage.system;
  const fault = outageFaultOf(spec, name);
  if (fault === undefined)
    return { cause: 'its nodes may not be stopped in this way', remedy: 'omit this check' };
  if (isQuorumUncertain(recovery)) {
    const cause = 'corruption or an unconfirmed membership change left the quorum uncertain';
    return { cause, remedy: 'test without these faults', isOptional: true };
  }
  const members = world.nodes.filter((node) => recovery.running.includes(node));
  const order = shuffle(streamIn(spec)(spec.seed, `final-checks/${name}`), members);
  const open = new Set(order);
  const spared = sparingLaggard(recovery, order);
  for (let count = 0; open.size > 0; count += 1) {
    const [primary] = await world.leaders();
    const isLeaderDue = name === 'failover' || name === 'isolation' || open.size === 1;
    const first = isLeaderDue && primary !== undefined && open.has(primary) ? [primary] : [];
    const others = [...open, ...order].filter((node) => name !== 'pauses' || node !== primary);
    const due = tolerated(recovery, [...new Set([...first, ...others])], primary);
    if (!due.some((node) => open.has(node))) break;
    const down = name === 'failover' ? spared(due, primary) : due;
    const isServed = await probeOutage(withRecoveryLimit(recovery), {
      down,
      primary,
      fault,
      length: name === 'long-outage' ? timeouts.long : timeouts.short,
      isUnderLoad: name === 'failover' && count === outageUnderLoad,
      hasTransfer: count === 0 && spec.finalChecks?.includes('transfers') === true,
    });
    if (isServed !== true || name === 'long-outage' || name === 'isolation') return isServed;
    for (const node of down) open.delete(node);
  }
  if (open.size < order.length) return true;
  const miss = {
    cause: 'the cluster could spare no node',
    remedy: 'test more nodes, or correct `tolerates`',
  };
  return members.length < spec.nodes ? { ...miss, isOptional: true } : miss;
}
