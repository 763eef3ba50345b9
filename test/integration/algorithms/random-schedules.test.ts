/**
 * Replicated-log algorithms under random faults, network conditions and workloads.
 * DISSENT_CONSENSUS_RUNS and DISSENT_CONSENSUS_SEED set the number of runs and the seed, so the
 * test doubles as a long fuzzer.
 */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { algorithmNamed } from '#src/builtin/consensus/algorithms';
import { asList, Clients } from '../../builtin/consensus/support/clients.ts';
import { Cluster, calm, testTiming } from '../../builtin/consensus/support/cluster.ts';
import { faultPhaseMs, type Plan, plans, schedule } from '../../builtin/consensus/support/plan.ts';
import { Watch } from '../../builtin/consensus/support/watch.ts';
import { runDetailsOf } from '../../support/run-details.ts';

const numRuns = Number(process.env['DISSENT_CONSENSUS_RUNS'] ?? 40);
const seed = Number(process.env['DISSENT_CONSENSUS_SEED'] ?? 20261);
const electionTimeouts = (count: number): number => count * testTiming.electionTimeoutMs;

interface Subject {
  readonly algorithm: 'raft' | 'paxos' | 'omni-paxos' | 'disk-paxos' | 'viewstamped';
  readonly clients: number;
  /** Coverage points that the runs must reach, or a pass proves little. */
  readonly corners: readonly string[];
  /** Boolean options that affect availability but not safety. */
  readonly switches: readonly string[];
  /** The fraction of the runs to use. Default: 1. */
  readonly share?: number;
}

const subjects: readonly Subject[] = [
  {
    algorithm: 'raft',
    clients: 3,
    corners: ['conflictTruncated', 'dedupeHit', 'stepDown', 'appendRejected', 'readConfirmed'],
    switches: ['preVote', 'checkQuorum'],
  },
  {
    algorithm: 'paxos',
    clients: 4,
    corners: ['caughtUp', 'dedupeHit', 'preempted', 'readConfirmed', 'stepDown'],
    switches: ['canvass', 'checkQuorum'],
  },
  {
    algorithm: 'omni-paxos',
    clients: 3,
    corners: ['conflictTruncated', 'dedupeHit', 'stepDown', 'ballotRaised', 'readConfirmed'],
    switches: ['quorumFlag'],
  },
  {
    algorithm: 'disk-paxos',
    clients: 3,
    corners: ['dedupeHit', 'stepDown', 'prepared', 'readConfirmed'],
    switches: [],
    share: 0.4,
  },
  {
    algorithm: 'viewstamped',
    clients: 3,
    corners: ['conflictTruncated', 'dedupeHit', 'stepDown', 'stateWanted', 'readConfirmed'],
    switches: ['checkQuorum'],
  },
];

type Options = Readonly<Record<string, unknown>>;

/** Injects faults, then heals them. Checks safety throughout, and liveness after healing. */
function play(subject: Subject, drawn: Plan, options: Options, totals: Map<string, number>) {
  const { fewestNodes = 1 } = algorithmNamed(subject.algorithm);
  const plan = { ...drawn, size: Math.max(drawn.size, fewestNodes) };
  const watch = new Watch(subject.algorithm, plan.size);
  const { algorithm } = subject;
  const gathersCommands = plan.seed % 2 === 0;
  const cluster = new Cluster({ algorithm, ...plan, options, gathersCommands, observers: [watch] });
  watch.cluster = cluster;
  const clients = new Clients(cluster, subject.clients, plan.seed);
  schedule(cluster, plan);
  cluster.run(faultPhaseMs + 1500);
  cluster.heal();
  cluster.weather = calm;
  const before = clients.completed;
  cluster.runUntil('progress', () => clients.completed > before + 3, electionTimeouts(8));
  clients.stop();
  cluster.run(electionTimeouts(10));
  const leader = cluster.awaitLeader();
  const final = cluster.ask(leader, { kind: 'query', query: { f: 'read', key: 'list' } });
  assert.equal(final.kind, 'ok');
  clients.check(asList(final.kind === 'ok' ? final.result : []));
  cluster.run(electionTimeouts(2));
  assert.equal(cluster.unanswered(), 0, 'every request is answered');
  const ends = new Set(cluster.servers.map((id) => cluster.status(id)?.commitIndex));
  assert.equal(ends.size, 1, `all nodes commit the same: ${[...ends].join(', ')}`);
  for (const [name, count] of watch.counts) totals.set(name, (totals.get(name) ?? 0) + count);
}

for (const subject of subjects) {
  const { algorithm, corners, switches, share = 1 } = subject;
  describe(`${algorithm} under random schedules`, function () {
    this.timeout(0);

    it('is safe and live, and reaches the required coverage points', async () => {
      const totals = new Map<string, number>();
      await fc.assert(
        fc.property(plans, (plan) => play(subject, plan, {}, totals)),
        { numRuns: Math.ceil(share * numRuns), seed },
      );
      for (const corner of corners) assert.ok(totals.has(corner), `never reached: ${corner}`);
    });

    it('fails these checks with the stale reads of local-leader', async () => {
      const outcome = await runDetailsOf(
        fc.property(plans, (plan) => play(subject, plan, { reads: 'local-leader' }, new Map())),
        { numRuns: 200, seed, endOnFailure: true },
      );
      assert.ok(outcome.failed);
      assert.match(String(outcome.errorInstance), /is violated/);
    });

    if (switches.length === 0) return;

    it(`stays safe and live without ${switches.join(' and without ')}`, async () => {
      const chosen = fc.record(Object.fromEntries(switches.map((name) => [name, fc.boolean()])));
      await fc.assert(
        fc.property(plans, chosen, (plan, options) => play(subject, plan, options, new Map())),
        { numRuns: Math.ceil(numRuns / 3), seed },
      );
    });
  });
}
