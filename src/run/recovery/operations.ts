/** Requests leadership transfers and membership changes of a healed cluster. */

import { membership, transfer } from '#nemesis/index';
import { type Operator, type Said, Unavailable } from '#nemesis/world/world';
import type { Miss } from '#packages/core/observation';
import { systems } from '../../systems/index.ts';
import type { RecordOf } from '../rules/probes.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import { rolesOf } from '../spec/roles.ts';
import { probeNodes, wait } from './node-probes.ts';
import { probeOldData } from './old-data.ts';
import type { Recovery } from './recovery.ts';

/**
 * A request that the cluster accepted may still be abandoned, and is not resent by the operator.
 */
const fewestAttempts = 3;

/** In election timeouts. One attempt may time out, and a new member has to catch up first. */
const operationTimeouts = 60;

const offered = ({ run: { spec, stage } }: Recovery, kind: string): Operator | undefined =>
  systems.get(spec.system)?.offers?.includes(kind) ? stage.system.world.operator : undefined;

const operatorFor = (recovery: Recovery, kind: string): Operator | undefined =>
  isExcluded(kind, [recovery.run.spec.system]) ? undefined : offered(recovery, kind);

/** Repeats the request until it is confirmed, and records the result. */
async function complete(
  recovery: Recovery,
  what: Pick<RecordOf<'operation'>, 'operation' | 'nodes'>,
  request: () => Promise<Said>,
): Promise<boolean> {
  const { clock, signal } = recovery.core;
  const fromNs = clock.nowNs();
  const { patience, electionTimeoutMs, plan } = recovery;
  const limitMs = Math.max(
    operationTimeouts * electionTimeoutMs,
    plan.limits === 'strict' ? 0 : patience.recoveryTimeoutMs,
  );
  const deadlineNs = fromNs + limitMs * 1e6;
  for (let attempts = 1; !signal.aborted; attempts += 1) {
    const said = await request();
    const error = said.kind === 'confirmed' ? undefined : said.why;
    if (error === undefined || (clock.nowNs() >= deadlineNs && attempts >= fewestAttempts)) {
      if (error !== undefined && plan.limits === 'lenient')
        recovery.record({ kind: 'limit', ms: limitMs });
      recovery.record({ kind: 'operation', ...what, error, fromNs, untilNs: clock.nowNs() });
      return error === undefined;
    }
    await wait(recovery, 1);
  }
  return false;
}

/** Does nothing if the system has no transfers. */
async function transferTo(recovery: Recovery, node: string | undefined): Promise<boolean> {
  const operator = operatorFor(recovery, transfer.kind);
  if (operator === undefined || node === undefined) return true;
  const { world } = recovery.run.stage.system;
  return complete(recovery, { operation: 'transfer', nodes: [node] }, async () => {
    const [before] = await world.leaders();
    const said = await operator.handOver(node);
    if (said.kind === 'confirmed' || recovery.plan.operations === 'exact' || before === undefined)
      return said;
    // Some systems can only make their leader step down, and elect any successor.
    const [after = before] = await world.leaders();
    return after === before ? said : { kind: 'confirmed' };
  });
}

/**
 * Requests a transfer to a voter that is down. The leader may refuse it or abandon it, but must not
 * wait for the node. Resolves with whether there was a request.
 */
export async function requestFutileTransfer(
  recovery: Recovery,
  down: readonly string[],
): Promise<boolean> {
  const { spec, stage } = recovery.run;
  const node = rolesOf(spec, stage.system.world.nodes).voters.find((one) => down.includes(one));
  const operator = operatorFor(recovery, transfer.kind);
  if (operator === undefined || node === undefined) return false;
  await operator.handOver(node, { overlap: true });
  recovery.record({ kind: 'futile-transfer', node });
  return true;
}

async function changeTo(
  recovery: Recovery,
  operator: Operator,
  nodes: readonly string[],
): Promise<boolean> {
  const { world } = recovery.run.stage.system;
  return complete(recovery, { operation: 'membership', nodes }, async () => {
    const said = await operator.changeMembers(() => nodes);
    if (said.kind === 'confirmed' || recovery.plan.operations === 'exact') return said;
    // Some systems refuse to remove their leader, so the next attempt removes a follower.
    const [leader] = await world.leaders();
    if (leader !== undefined && !nodes.includes(leader))
      await operatorFor(recovery, transfer.kind)?.handOver();
    return said;
  });
}

/** The voters that serve clients, the leader last. */
async function candidates({ run: { spec, stage }, core }: Recovery): Promise<readonly string[]> {
  const [leader] = await stage.system.world.leaders();
  const { voters } = rolesOf(spec, stage.system.world.nodes);
  const nodes = core.nodes.filter((node) => voters.includes(node));
  return nodes.length < 2
    ? []
    : nodes.toSorted((a, b) => Number(a === leader) - Number(b === leader));
}

const ownRemedy = ({ run }: Recovery): string | undefined =>
  systems.get(run.spec.system)?.remedies?.operation;

/**
 * Transfers leadership to each voter in turn, and probes the cluster each time. Resolves with
 * whether to go on, or with why there was no transfer.
 */
export async function probeTransfers(recovery: Recovery): Promise<boolean | Miss> {
  if (operatorFor(recovery, transfer.kind) === undefined) {
    return {
      cause: 'the system has no leadership transfer',
      remedy: ownRemedy(recovery) ?? 'add `transfer` to its adapter',
    };
  }
  const nodes = await candidates(recovery);
  if (nodes.length === 0) return { cause: 'only one node could lead', remedy: 'test more nodes' };
  for (const node of nodes) {
    if (!(await transferTo(recovery, node))) return false;
    if (!(await probeNodes(recovery, 'operation', recovery.core.nodes))) return false;
    if (!(await probeOldData(recovery, 'operation'))) return false;
  }
  return true;
}

/** Transfers leadership, adds a node, transfers leadership to it at once, and removes it again. */
export async function probeReconfiguration(recovery: Recovery): Promise<boolean | Miss> {
  const { run, core } = recovery;
  const { world } = run.stage.system;
  // A store in memory excludes that fault, which may restart a node. This check restarts none.
  const operator = offered(recovery, membership.kind);
  if (operator === undefined) {
    return {
      cause: 'the system has no membership changes',
      remedy: ownRemedy(recovery) ?? 'add `members`, `add` and `remove` to its adapter',
    };
  }
  if (!(await transferTo(recovery, (await candidates(recovery))[0]))) return false;
  if (!(await probeOldData(recovery, 'operation'))) return false;
  const before = world.nodes;
  const skipped = (cause: string): Miss => ({
    cause,
    remedy: 'test with fewer faults',
    isOptional: true,
  });
  // Flexible quorums grow with the members, and a program may refuse to grow while one is down.
  const mustGrow =
    recovery.plan.operations === 'exact' && rolesOf(run.spec, before).sizes === undefined;
  if (!mustGrow && before.some((node) => !recovery.running.includes(node)))
    return skipped('a member was down');
  try {
    const added = await operator.startSpare();
    const { voters, servers } = rolesOf(run.spec, [...before, added]);
    const readers = servers.includes(added) ? [added, ...core.nodes] : core.nodes;
    return (
      (await changeTo(recovery, operator, [...before, added])) &&
      (await transferTo(recovery, voters.includes(added) ? added : undefined)) &&
      (await probeOldData(recovery, 'operation', readers)) &&
      (await changeTo(recovery, operator, before)) &&
      (await probeNodes(recovery, 'operation', core.nodes)) &&
      (await probeOldData(recovery, 'operation'))
    );
  } catch (error) {
    // No spare is left, or the change would leave too few undamaged members.
    if (error instanceof Unavailable) return skipped(error.message);
    throw error;
  }
}
