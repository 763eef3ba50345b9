/**
 * `dissent compare` end to end: identical faults, the metrics of real processes, and no leaked
 * processes.
 */

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { episodeMetrics, wholeRun } from '#packages/core/metrics/episodes';
import type { Comparison } from '#src/batch/compare/comparison';
import { accountsWrites } from '#src/cluster/usage/write-accounting';
import { dissentInProcess } from '#test/support/command';
import { until } from '../../../safety/support/counting-cluster.ts';
import { latest, processesWith, readJson, temporaryStore } from '../../../safety/support.ts';

interface PlayedRound {
  readonly round: number;
  readonly identical: boolean;
  readonly schedule: readonly unknown[];
  readonly systems: Readonly<
    Record<
      string,
      readonly {
        readonly kind: string;
        readonly startMs: number;
        readonly endMs: number;
        readonly outcome: { readonly kind: string };
        readonly resolved: readonly { readonly node: string; readonly role: string }[];
      }[]
    >
  >;
}

/** The kill comes last, because a slow restart would delay a later fault. */
const schedule = [
  {
    at: 1200,
    for: 900,
    fault: { kind: 'partition', shape: 'isolate', direction: 'both', style: 'hold' },
    target: 'leader',
  },
  { at: 3200, for: 800, fault: 'kill', target: 'leader' },
];

/** Metrics that are defined per fault, not for a whole run. */
const perFault =
  /^(timeToFirstOk|recovery|detection|degraded|catchUp|success|latencyP|latencyBefore|latencyAfter)/;

const perRun = /^(peakMemory|diskBytes|busiest)/;

/**
 * Metrics that need enough successful operations in one interval. A busy host may have too few, so
 * only the simulated comparison in `test/batch/compare.test.ts` requires them.
 */
const needsSample = /^degraded|Before|After|^latencyDuring|P99Ms$/;

describe('dissent compare', () => {
  const store = temporaryStore();
  after(() => store.remove());

  it('runs the same faults on both systems in turn, and reports the metrics of both', async () => {
    const file = join(store.path, 'faults.json');
    writeFileSync(file, JSON.stringify(schedule));
    const out = join(store.path, 'runs');
    // A light load, so that a slow machine clears the backlog between faults.
    const lightLoad = ['--nodes', '3', '--clients', '6', '--rate', '60'];
    const flags = ['--rounds', '2', '--time', '7', '--seed', '5', '--schedule', file, ...lightLoad];
    const { exitCode, stdout, stderr } = await dissentInProcess([
      'compare',
      'raft',
      'paxos',
      ...flags,
      '--toxiproxy',
      'embedded',
      '--json',
      '--out',
      out,
    ]);
    assert.equal(exitCode, 0, String(stderr));
    assert.deepEqual(processesWith(out), []);
    const comparison = JSON.parse(String(stdout)) as Comparison;
    assert.equal(comparison.valid, true);
    assert.deepEqual(comparison.systems, ['raft', 'paxos']);
    assert.equal(comparison.rounds, 2);
    const folder = latest(out);
    const rounds = readJson(folder, 'schedules.json') as PlayedRound[];
    assert.match(String(stderr), /Preliminary results, after round 1 of 2.*report\.html/s);
    for (const fault of [wholeRun, 'kill', 'partition']) assertMetrics(comparison, fault);
    for (const metric of ['messagesPerOp', 'bytesPerOp']) {
      const { values } = comparison.table.find((row) => row.metric === metric);
      assert.ok(values['raft'].parts['append'] > 0 && values['paxos'].parts['p2a'] > 0, metric);
    }
    assert.match(readFileSync(join(folder, 'summary.md'), 'utf8'), / --toxiproxy embedded /);

    assert.ok(existsSync(comparison.report));
    assert.ok(existsSync(join(folder, 'report.html')));
    assert.deepEqual(readJson(folder, 'results.json'), comparison);
    assert.equal(readdirSync(join(folder, 'runs')).filter((name) => name !== 'latest').length, 4);
    assertSameFaults(rounds);
  });

  function assertMetrics({ table, saturated }: Comparison, fault: string): void {
    // A round on a saturated host may have no latency.
    const counts = (metric: string) => !(saturated?.areLeftOut && metric.startsWith('latency'));
    const rows = table.filter((row) => row.fault === fault && counts(row.metric));
    const expected = episodeMetrics.filter(
      (m) => counts(m) && !(fault === wholeRun ? perFault : perRun).test(m),
    );
    const isCertain = (metric: string): boolean =>
      !needsSample.test(metric) && (!/diskBytes/i.test(metric) || accountsWrites(store.path));
    // A round whose fault came too late, or hit another role, has rows of its own.
    const byMetric = Map.groupBy(rows, ({ metric }) => metric);
    assert.deepEqual(
      new Set(byMetric.keys().filter(isCertain)),
      new Set(expected.filter(isCertain)),
    );
    for (const metric of expected.filter(isCertain)) {
      for (const system of ['raft', 'paxos']) {
        const runs = byMetric
          .get(metric)
          .reduce(
            (sum, { values, missing }) => sum + (values[system]?.n ?? 0) + missing[system],
            0,
          );
        assert.ok(runs >= 1 && runs <= 2, `${runs} runs with ${metric} of ${system}`);
      }
    }
  }

  function assertSameFaults(rounds: readonly PlayedRound[]): void {
    assert.equal(rounds.length, 2);
    // On a busy host, a leader may be deposed between its status response and the fault.
    const hits = rounds.flatMap(({ systems }) => Object.values(systems).flat());
    assert.ok(hits.some(({ resolved }) => resolved[0]?.role === 'leader'));
    for (const round of rounds) {
      assert.equal(round.identical, true);
      assert.deepEqual(
        round.schedule.map((entry) => Reflect.get(entry as object, 'at')),
        [1200, 3200],
      );
      assert.deepEqual(Object.keys(round.systems), ['raft', 'paxos']);
      for (const played of Object.values(round.systems)) {
        assert.deepEqual(
          played.map(({ kind, outcome, resolved }) => [kind, outcome.kind, resolved.length]),
          [
            ['partition', 'installed', 1],
            ['kill', 'installed', 1],
          ],
        );
        // Faults never start early. How late they start depends on the machine.
        assert.ok(played.every(({ startMs }, i) => startMs >= schedule[i].at));
      }
    }
  }

  it('stops on Ctrl-C and reports partial results', async () => {
    const out = join(store.path, 'stopped');
    const flags = [
      '--rounds',
      '9',
      '--time',
      '1',
      '--nodes',
      '1',
      '--rate',
      '20',
      '--nemesis',
      'none',
      '--seed',
      '1',
      '--out',
      out,
    ];
    const stop = new AbortController();
    const run = dissentInProcess(['compare', 'raft', 'paxos', ...flags], { signal: stop.signal });
    const second = join(latest(out), 'runs', 'round-1-paxos');
    await until('the second round', async () => existsSync(second), 120_000);
    stop.abort();
    const { exitCode, stderr } = await run;
    assert.equal(exitCode, 130, String(stderr));
    assert.deepEqual(processesWith(out), []);
    const comparison = readJson(latest(out), 'results.json') as Comparison;
    assert.equal(comparison.valid, 'unknown');
    assert.ok(existsSync(join(latest(out), 'report.html')));
  });
});
