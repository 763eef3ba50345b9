/**
 * Looks for a replica that no longer stores what the cluster commits. A design may leave one out
 * until it is needed. Unless the logs rule that out, the quorum is therefore made to depend on it.
 */

import { precedes } from '#checkers/invariants/rank';
import type { Miss } from '#packages/core/observation';
import type { LoggedProgress } from '../../../system-kind/events/logged-progress.ts';
import type { RecordOf } from '../../rules/probes.ts';
import { rolesOf } from '../../spec/roles.ts';
import { mapsMessage } from '../evidence.ts';
import { longestOutageMs, withRecoveryLimit } from '../limit.ts';
import { probeWrite, wait } from '../node-probes.ts';
import { isQuorumUncertain, probeOutages } from '../outages.ts';
import type { Recovery } from '../recovery.ts';

/** After each write, in election timeouts. A healed node may have to reconnect first. */
const waits = [0.1, 0.4, 1.5, 4];

/** Between the writes to an idle replica. */
const longWait = 2;

const nothingStored: Miss = {
  cause: 'no node was seen to store a write',
  remedy: 'use the final check pauses',
  isOptional: true,
};

/** Syncs where they are counted, because log files also take bytes. */
export async function diskCounts({ run }: Recovery): Promise<(node: string) => number | undefined> {
  const { nodes = {} } = (await run.stage.system.usage?.()) ?? {};
  return (node) => nodes[node]?.fsyncs ?? nodes[node]?.diskBytes;
}

const commitsOf = (progress: LoggedProgress | undefined, node: string): number =>
  progress?.get(node)?.commits ?? 0;

/** A Paxos node that logs no promises has one in its term: no message need show it. */
async function promisesIn({ spec, stage }: Recovery['run']): Promise<Map<string, string>> {
  const logged = [...(stage.system.loggedProgress?.() ?? [])].flatMap(([node, { promised }]) =>
    promised === undefined ? [] : [[node, promised] as const],
  );
  if (logged.length > 0 || !mapsMessage(spec, 'promise')) return new Map(logged);
  const statuses = await stage.system.statuses();
  // If nodes report no terms, leaders have a count of leaderships and the others have 0.
  if (statuses.every(({ role, term }) => role === 'leader' || term === 0)) return new Map();
  return new Map(statuses.map(({ node, term }) => [node, String(term)]));
}

/**
 * Whether the node has promised a higher ballot than any one of `others`. A Paxos acceptor may
 * ignore a leader with a lower ballot, and need not tell it.
 */
export async function hasHigherPromise(
  run: Recovery['run'],
  node: string,
  others: readonly string[],
): Promise<boolean> {
  const promises = await promisesIn(run);
  return others.some((other) => precedes(promises.get(other) ?? '', promises.get(node) ?? ''));
}

/**
 * Writes through the node, which may catch up only on demand, until it stores or commits something.
 * Resolves with whether to go on.
 */
export async function probeIdleReplica(
  recovery: Recovery,
  node: string,
  active: readonly string[],
): Promise<boolean> {
  const { core, run, evidence } = recovery;
  const { system } = run.stage;
  const patient = withRecoveryLimit(recovery, longestOutageMs(evidence.history));
  const [logged, stored] = [system.loggedProgress?.(), await diskCounts(recovery)];
  const hasCommitted = (one: string): boolean =>
    commitsOf(system.loggedProgress?.(), one) > commitsOf(logged, one);
  const fromNs = core.clock.nowNs();
  let writes = 0;
  const end = (excuse?: RecordOf<'idle-replica'>['excuse']): boolean => {
    const time = { fromNs, untilNs: core.clock.nowNs() };
    recovery.record({ kind: 'idle-replica', node, writes, ...(excuse && { excuse }), ...time });
    return excuse !== undefined;
  };
  for (; core.clock.nowNs() - fromNs < patient.patience.recoveryTimeoutMs * 1e6; writes += 1) {
    if (await hasHigherPromise(run, node, active)) return end('higher-ballot');
    if (core.signal.aborted || !(await probeWrite(patient, 'healed', node))) return false;
    await wait(recovery, longWait);
    if (hasCommitted(node) || (await diskCounts(recovery))(node) !== stored(node)) return true;
  }
  // Perhaps only the proposer logs a commit, or the lines are sampled.
  return end(active.filter(hasCommitted).length < 2 ? 'single-applier' : undefined);
}

/**
 * Writes, and checks by the voters' disk activity that each of them still stores entries. Resolves
 * with whether to go on, or with why it had nothing to check.
 */
export async function probeReplication(recovery: Recovery): Promise<boolean | Miss> {
  const { core, run } = recovery;
  const { voters } = rolesOf(run.spec, run.stage.system.world.nodes);
  const replicas = core.nodes.filter((node) => voters.includes(node));
  const [writer] = replicas;
  let before = await diskCounts(recovery);
  if (writer === undefined || !replicas.some(before)) return nothingStored;
  let active: readonly string[] = [];
  for (const timeouts of waits) {
    if (!(await probeWrite(recovery, 'healed', writer))) return false;
    await wait(recovery, timeouts);
    const after = await diskCounts(recovery);
    active = replicas.filter((node) => after(node) !== before(node));
    if (active.length === replicas.length) return true;
    before = after;
  }
  if (active.length === 0) return nothingStored;
  const allLearn = rolesOf(run.spec).voters.every(
    (one) => commitsOf(recovery.beforeFaults, one) > 0,
  );
  // An outage may cause an election, which repairs most replicas that are stuck.
  if (allLearn && !isQuorumUncertain(recovery)) {
    for (const node of replicas.filter((one) => !active.includes(one))) {
      if (!(await probeIdleReplica(recovery, node, active))) return false;
    }
  }
  return probeOutages(recovery, 'pauses');
}
