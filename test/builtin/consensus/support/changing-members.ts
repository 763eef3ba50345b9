/**
 * A property test with membership changes, snapshots, leadership transfers, crashes during writes,
 * and lost and delayed messages. Checks safety throughout, and liveness after healing.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Limits } from '#src/builtin/consensus/algorithm';
import { safeSizes } from '#src/builtin/consensus/flexible-quorums';
import { asList, Clients } from './clients.ts';
import { Cluster, calm, testTiming } from './cluster.ts';
import { faultPhaseMs, type Plan, plans, schedule } from './plan.ts';
import { Turmoil, type TurmoilPlan } from './turmoil.ts';
import { Watch } from './watch.ts';

const spares = 2;

const turmoils: fc.Arbitrary<TurmoilPlan> = fc.record({
  seed: fc.integer(),
  changeEveryMs: fc.constantFrom(60, 150, 400),
  compactEveryMs: fc.constantFrom(0, 20, 200),
  crashPerMille: fc.constantFrom(0, 2, 20),
});

/** Snapshot limits: retained entries and chunk size. */
const bounds = fc.record({
  keptEntries: fc.constantFrom(0, 3, 4096),
  pieceSize: fc.constantFrom(65_536, 60, 300),
});

const changes = fc.constantFrom('joint', 'single-server');
const preVote = fc.boolean();

const options = {
  raft: fc.oneof(
    fc.record({ changes, preVote, checkQuorum: fc.boolean() }),
    fc.record({ changes, preVote, reads: fc.constant('lease') }),
  ),
  paxos: fc.record({
    window: fc.constantFrom(1, 2, 8, 64, 4096),
    canvass: fc.boolean(),
    checkQuorum: fc.boolean(),
  }),
  'omni-paxos': fc.constant({}),
};

export type Changing = keyof typeof options;

/** Adds the run's event counts to `totals`. */
function play(
  algorithm: Changing,
  plan: Plan,
  bounds: Pick<Limits, 'keptEntries' | 'pieceSize'>,
  turmoilPlan: TurmoilPlan,
  chosen: Readonly<Record<string, unknown>>,
  totals: Map<string, number>,
): void {
  const quorums = String(chosen['quorums']);
  const watch = new Watch(algorithm, plan.size, false, spares, quorums);
  const cluster = new Cluster({
    algorithm,
    ...plan,
    limits: { ...plan.limits, ...bounds },
    spares,
    options: chosen,
    observers: [watch],
  });
  watch.cluster = cluster;
  const clients = new Clients(cluster, 3, plan.seed);
  const turmoil = new Turmoil(cluster, turmoilPlan);
  schedule(cluster, plan);
  cluster.run(faultPhaseMs + 1500);
  turmoil.stop();
  cluster.heal();
  cluster.weather = calm;
  const before = clients.completed;
  const patienceMs = 12 * testTiming.electionTimeoutMs;
  cluster.runUntil('progress', () => clients.completed > before + 3, patienceMs);
  clients.stop();
  cluster.run(patienceMs);
  const leader = cluster.awaitLeader();
  const final = cluster.ask(leader, { kind: 'query', query: { f: 'read', key: 'list' } });
  assert.equal(final.kind, 'ok');
  clients.check(asList(final.kind === 'ok' ? final.result : []));
  cluster.run(patienceMs);
  assert.equal(cluster.unanswered(), 0, 'every request is answered');
  const ends = new Set(cluster.members().map((id) => cluster.status(id)?.commitIndex));
  assert.equal(ends.size, 1, `all members commit the same: ${[...ends].join(', ')}`);
  for (const [name, count] of watch.counts) totals.set(name, (totals.get(name) ?? 0) + count);
  totals.set('changed', (totals.get('changed') ?? 0) + turmoil.changed);
  totals.set('transferred', (totals.get('transferred') ?? 0) + turmoil.transferred);
}

/**
 * Makes the replication quorum `fewer` nodes smaller than a majority, if the cluster size allows
 * it.
 */
const withQuorums = (chosen: object, { size }: Plan, fewer: number) => ({
  ...chosen,
  quorums: fewer === 0 ? 'majority' : (safeSizes(size).at(-1 - fewer) ?? 'majority'),
});

/** The property, which throws on a violation. */
export const changingMembers = (algorithm: Changing, totals: Map<string, number>) =>
  fc.property(
    plans,
    bounds,
    turmoils,
    options[algorithm] as fc.Arbitrary<Readonly<Record<string, unknown>>>,
    fc.constantFrom(0, 0, 1, 2),
    (plan, limits, turmoil, chosen, fewer) =>
      play(algorithm, plan, limits, turmoil, withQuorums(chosen, plan, fewer), totals),
  );
