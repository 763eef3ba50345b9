/** A comparison must not contradict itself, pool unlike faults, or hide a cause in a sum. */

import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { matched } from '#packages/core/metrics/alike';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { wholeRun } from '#packages/core/metrics/episodes';
import { healedSpans } from '#packages/core/metrics/fault-windows';
import { downtimeByPhase } from '#packages/core/metrics/phases';
import { largestPart } from '#reports/compare/causes';
import { downtimeNote, faultsInWords, mainRows } from '#reports/compare/text';
import { compare } from '#src/batch/compare/compare';
import { cutShortFailovers } from '#src/batch/compare/harness-effects';
import { logsReads, readsWarning } from '#src/batch/compare/same-mix';

const ms = 1e6;

describe('one test for each difference', () => {
  const run = (lostMs) => {
    const figures = { lostMs, availability: 1 - lostMs / 16_000 };
    const access = { readDowntimeMs: lostMs, writeDowntimeMs: lostMs };
    return [{ fault: wholeRun, role: 'all', figures: { ...figures, ...access }, atLeast: {} }];
  };
  const rowsOf = (pairs) =>
    Object.fromEntries(
      compareEpisodes(pairs.map(([a, b]) => ({ a: run(a), b: run(b) }))).map((row) => [
        row.metric,
        row,
      ]),
    );

  it('gives availability the difference of the downtime, in its own unit', () => {
    const { lostMs, availability } = rowsOf([
      [580, 1620],
      [620, 1800],
      [670, 1970],
    ]);
    assert.equal(availability.verdict.better, 'a');
    for (const end of ['by', 'from', 'to']) {
      const expected = lostMs.verdict.difference[end] / 16_000;
      assert.ok(Math.abs(availability.verdict.difference[end] - expected) < 1e-9, end);
    }
  });

  it('lets no other form of the downtime contradict it', async () => {
    const pair = fc.tuple(fc.integer({ min: 0, max: 600 }), fc.integer({ min: 300, max: 1500 }));
    await fc.assert(
      fc.property(fc.array(pair, { minLength: 3, maxLength: 5 }), (pairs) => {
        const { lostMs, availability, readDowntimeMs, writeDowntimeMs } = rowsOf(pairs);
        assert.equal(availability.verdict.kind, lostMs.verdict.kind);
        for (const { verdict } of [readDowntimeMs, writeDowntimeMs])
          assert.match(verdict.sentence, /tested once/);
      }),
      { numRuns: 20 },
    );
  });
});

/** A fault from 1 s, whose healing takes from 3 s to 3.6 s, and writes that last as given. */
function historyOf(kind, writes) {
  const value = { index: 0, target: 'leader', resolved: ['n1'], outcome: { kind: 'installed' } };
  const nemesis = (at, type, f) => ({ time: at * ms, type, process: 'nemesis', f, value });
  return [
    nemesis(1000, 'invoke', kind),
    nemesis(1000, 'info', kind),
    nemesis(3000, 'invoke', `heal-${kind}`),
    nemesis(3600, 'info', `heal-${kind}`),
    ...writes.flatMap(([from, to]) => [
      { time: from * ms, type: 'invoke', process: 0, f: 'write', node: 'n2' },
      { time: to * ms, type: 'ok', process: 0, f: 'write', node: 'n2' },
    ]),
  ]
    .sort((a, b) => a.time - b.time)
    .map((operation, index) => ({ index, ...operation }));
}

const leaderships = (...starts) => starts.map((startMs) => ({ node: 'n2', startMs }));

describe('the healing of a fault', () => {
  for (const kind of ['partition', 'kill', 'pause']) {
    it(`ends a ${kind} when it begins: what resumes during it is no failover`, () => {
      const cutShort = (resumedMs, ...elected) =>
        cutShortFailovers(
          {
            history: historyOf(kind, [
              [900, 901],
              [1100, resumedMs],
            ]),
            leaderships: leaderships(10, ...elected),
          },
          100,
        );
      assert.deepEqual([cutShort(3200), cutShort(3400, 3300), cutShort(2500, 2400)], [1, 1, 0]);
    });
  }

  const phasesOf = (second, ...elected) => {
    const history = historyOf('kill', [[900, 901], [1100, 2100], second]);
    return downtimeByPhase(
      attemptsOf(history).outages(),
      { fromNs: 0, toNs: 9000 * ms },
      {
        leaderships: leaderships(10, 2000, ...elected),
        campaigns: [{ node: 'n2', timeNs: 1900 * ms }],
        commitsNs: [2050 * ms],
        quorumLosses: [],
        healed: healedSpans(history),
      },
    );
  };

  it('separates a later outage from the failover, with or without a new leader', () => {
    const failover = phasesOf([4000, 4001]);
    assert.deepEqual(phasesOf([4000, 5300], 4500), { ...failover, healed: 1300 });
    assert.deepEqual(phasesOf([3100, 3500]), { ...failover, healed: 400 });
    assert.equal(
      largestPart('lostMs', phasesOf([4000, 5300], 4500), failover),
      'mostly in outages after the heal (1.3 s against 0 ms)',
    );
  });

  it('names both phases if one system reports no commits', () => {
    assert.match(
      largestPart('lostMs', { commit: 749, return: 56 }, { return: 8 }),
      /the first commit and the clients' return together \(805 ms against 8 ms\)/,
    );
  });
});

describe('the roles of a leaderless system', () => {
  const roleOf = (led, own, nodesHit = [1, 1]) => {
    const episodes = (role, at) => [
      { fault: 'partition', firing: '0', role, nodesHit: nodesHit[at] },
    ];
    return matched({ r: episodes(led, 0), p: episodes(own, 1) }, new Set('p')).p[0].role;
  };

  it('match any role of as many nodes, hit in the same manner', () => {
    assert.equal(roleOf('follower cut off', 'minority cut off'), 'follower cut off');
    assert.equal(roleOf('leader', 'n2'), 'leader');
    assert.equal(roleOf('followers', 'majority', [2, 2]), 'followers');
  });

  it('match no other', () => {
    assert.equal(roleOf('follower', 'minority', [1, 2]), 'minority');
    assert.equal(roleOf('follower cut off', 'one'), 'one');
  });
});

describe('a system that logs its reads', () => {
  // The second half of each run has 100 reads and 100 writes.
  const attempts = attemptsOf(
    Array.from({ length: 400 }, (_, i) =>
      ['invoke', 'ok'].map((type, at) => ({
        process: i,
        f: i % 2 ? 'read' : 'write',
        type,
        time: (2 * i + at) * ms,
      })),
    ).flat(),
  );

  it('shows in its status or its events, unless it batches or counts bytes', () => {
    const lengths = [204, 104, 150, 20, 9000, 0];
    const expected = [true, false, undefined, undefined, undefined, undefined];
    for (const evidenceOf of [
      (length) => ({
        samples: [400, 800].map((at, i) => ({ timeNs: at * ms, commitIndex: 500 + i * length })),
      }),
      (length) => ({
        samples: [],
        milestones: { commitsNs: [400 * ms, 800 * ms], commitIndices: [500, 500 + length] },
      }),
    ])
      assert.deepEqual(
        lengths.map((one) => logsReads(attempts, { ...evidenceOf(one), workloadEndNs: 800 * ms })),
        expected,
      );
  });

  it('is ranked against its own options, and against a system of which that is unknown', () => {
    const run = (system, logs) => ({ system, spec: { system: system[0] }, logsReads: logs });
    assert.match(readsWarning([run('a', false), run('b', true), run('b')]), /of b, but not of a/);
    for (const other of [run('a:reads=index', false), run('b'), run('b', true)])
      assert.equal(readsWarning([run('a', true), other]), undefined);
  });
});

describe('a simulated comparison', () => {
  const store = mkdtempSync(join(tmpdir(), 'dissent-truth-'));
  after(() => rmSync(store, { recursive: true }));
  const load = { nodes: 3, clients: 3, rate: 10, seed: 736, rounds: 1, world: 'sim' };
  const compared = (request) =>
    compare({ systems: ['raft', 'paxos'], ...load, ...request }, { store });

  it('has a row for each distinct fault, whose title says what it was', async () => {
    const faults = [
      { kind: 'clock', offsetMs: 60_000 },
      { kind: 'clock', mode: 'jump', offsetMs: 60_000 },
      { kind: 'clock', mode: 'drift', rate: 1.1 },
      { kind: 'partition', shape: 'isolate' },
      { kind: 'partition', shape: 'isolate', style: 'drop' },
      { kind: 'partition', shape: 'isolate', direction: 'in' },
    ];
    const schedule = faults.map((fault, i) => ({
      at: 1000 + 400 * i,
      for: 50,
      fault,
      target: 'leader',
    }));
    const { table } = (await compared({ schedule, time: 4 })).result;
    assert.deepEqual(
      mainRows(table).map(({ title }) => title),
      [
        'the whole run',
        'the clock of the leader jumps ahead by 60000 ms',
        'the clock of the leader runs at 1.1 times the normal rate',
        'the leader is isolated (style: hold)',
        'the leader is isolated (style: drop)',
        'the leader is isolated (inbound only)',
      ],
    );
    assert.equal(faultsInWords({ table }), 'same faults for every system');
    const unlike = [{ ...table.at(-1), verdict: { kind: 'unlike-hits' } }];
    assert.match(faultsInWords({ table: unlike }), /some faults hit different roles/);
  });

  it('says that a system was down until healed, instead of giving only the time', async () => {
    const isolate = { kind: 'partition', shape: 'isolate' };
    const schedule = [
      { at: 1000, for: 1200, fault: { ...isolate, direction: 'in' }, target: 'leader' },
      { at: 3500, for: 1200, fault: { kind: 'pause' }, target: 'leader' },
      { at: 5500, for: 600, fault: { kind: 'pause' }, target: 'all' },
    ];
    const systems = ['raft', 'raft:checkQuorum=false'];
    const { table } = (await compared({ systems, schedule, rate: 30, time: 7 })).result;
    const isDown = (row) =>
      systems.map((name) => /down until healed in 1 of 1/.test(downtimeNote(table, row, name)));
    assert.deepEqual(mainRows(table).slice(1).map(isDown), [
      [false, true],
      [false, false],
      [true, true],
    ]);
  });

  it('measures the planned time and faults, although runs retry a fault', async () => {
    const { folder, result } = await compared({
      nemesis: ['partition', 'kill', 'clock'],
      time: 12,
    });
    const [{ schedule, systems }] = JSON.parse(
      readFileSync(join(folder, 'schedules.json'), 'utf8'),
    );
    const own = JSON.parse(
      readFileSync(globSync(join(folder, 'runs/*/2*/results.json'))[0], 'utf8'),
    );
    assert.ok(own.faults.length > schedule.length, 'no fault was retried');
    const whole = (metric) => result.table.find((row) => row.metric === metric).values;
    for (const [system, faults] of Object.entries(systems)) {
      assert.equal(faults.length, schedule.length);
      const measuredMs = whole('lostMs')[system].mean / (1 - whole('availability')[system].mean);
      // The warm-up takes at most a second after the first response.
      assert.ok(measuredMs > 10_000 && measuredMs <= 12_000, `${measuredMs}`);
    }
  });

  it('proposes once for each key, or ranks nothing', async () => {
    const request = { systems: ['raft', 'caspaxos'], workload: 'consensus', time: 2 };
    const once = await compared(request);
    const spec = JSON.parse(
      readFileSync(globSync(join(once.folder, 'runs/*/2*/test.json'))[0], 'utf8'),
    );
    assert.equal(spec.workloadOptions.proposalsPerKey, 1);
    assert.equal(once.result.unequalWork, undefined);
    const { result } = await compared({ ...request, workloadOptions: { proposalsPerKey: 12 } });
    assert.match(result.unequalWork, /may serve a decided key from memory/);
    assert.ok(result.table.every(({ verdict }) => verdict.kind === 'not-ranked'));
  });
});
