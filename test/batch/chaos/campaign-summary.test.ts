import assert from 'node:assert/strict';
import { renderCampaignHtml } from '#reports/campaign/html';
import { campaignMarkdown } from '#reports/campaign/markdown';
import { campaignConsole } from '#reports/campaign/text';
import { exitCodeOf } from '#src/batch/chaos/outcome';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { campaignSchema } from '#src/batch/formats/campaign';
import { presentAndMissing } from '#src/batch/formats/campaign-shards';
import { mergeCampaigns, rebased } from '#src/batch/formats/merge-campaigns';
import { campaign, fault, huntOf, run } from '../chaos/support.ts';

describe('campaign: exit code', () => {
  const code = (...codes: readonly number[]) =>
    exitCodeOf(campaign({ runs: codes.map((exitCode, seed) => run({ exitCode, seed })) }));

  it('is the worst of: violation, no recovery, harness failure, inconclusive', () => {
    assert.equal(code(0, 0), 0);
    assert.equal(code(0, 2), 2);
    assert.equal(code(2, 255, 0), 255);
    assert.equal(code(255, 3, 2), 3);
    assert.equal(code(3, 1, 255, 0), 1);
    assert.equal(code(), 2);
  });

  it('counts hunts as well, and an interruption when nothing failed', () => {
    const failed = huntOf({ valid: false });
    assert.equal(exitCodeOf(campaign({ runs: [run({})], hunts: [failed] })), 1);
    assert.equal(exitCodeOf(campaign({ runs: [run({})], interrupted: true })), 130);
    assert.equal(exitCodeOf(campaign({ runs: [run({ exitCode: 3 })], interrupted: true })), 3);
  });

  it('is inconclusive for a merge with a missing shard, but not for a single shard', () => {
    const shard = (index: number) =>
      campaign({ runs: [run({})], shards: [{ seed: 1, index, of: 3 }] });
    assert.equal(exitCodeOf(shard(2)), 0);
    assert.equal(exitCodeOf(mergeCampaigns([shard(1), shard(2)], 'x')), 2);
    assert.equal(exitCodeOf(mergeCampaigns([shard(1), shard(2), shard(3)], 'x')), 0);
  });

  it('tolerates a missed fault that took effect in another run of the same system', () => {
    const missed = run({
      exitCode: 2,
      seed: 1,
      missed: ['pause'],
      reasons: ['the planned fault pause never took effect'],
      faults: [fault({ kind: 'pause', outcome: 'skipped' })],
    });
    const paused = (system: string) =>
      run({ seed: 2, system, faults: [fault({ kind: 'pause', firing: 'pause' })] });
    const other = missed.system === 'raft' ? 'paxos' : 'raft';
    const whole = campaign({ runs: [missed, paused(missed.system)] });
    assert.equal(exitCodeOf(whole), 0);
    assert.equal(exitCodeOf(campaign({ runs: [missed, paused(other)] })), 2);
    assert.equal(exitCodeOf(campaign({ runs: [missed] })), 2);
    const { missed: _, ...unknown } = missed;
    assert.equal(exitCodeOf(campaign({ runs: [unknown, paused(missed.system)] })), 2);
    const data = summaryOf(whole, '');
    assert.deepEqual([data.valid, data.failures, data.madeUpFor], [true, [], 1]);
    assert.match(campaignConsole(data).join('\n'), /Valid: .*\n.*In 1 run a planned fault or an/s);
  });

  it('is unaffected by unreached assertions, which are listed', () => {
    const reached = (seed: number, truncated: number) =>
      run({ seed, reached: { 'sometimes: truncated': truncated, 'reachable: sent': 0 } });
    const data = summaryOf(campaign({ runs: [reached(1, 0), reached(2, 1), run({})] }), '');
    assert.deepEqual([data.valid, data.neverReached], [true, ['raft, reachable: sent']]);
    assert.match(
      campaignConsole(data).join('\n'),
      /so they were not tested: raft, reachable: sent\./,
    );
  });

  it('is inconclusive if some groups never ran; shards defer this to the merge', () => {
    const partly = campaign({ runs: [run({})], notRun: ['real raft cuts', 'real raft storm'] });
    assert.equal(exitCodeOf(partly), 2);
    const data = summaryOf(partly, 'store/chaos/1');
    assert.equal(data.valid, 'unknown');
    assert.match(
      campaignConsole(data).join('\n'),
      /^Inconclusive: No failure in 1 real run of raft and paxos, but there was no time for 2 parts of .*: increase --minutes\.$/m,
    );
    assert.equal(exitCodeOf({ ...partly, interrupted: true }), 130);
    assert.equal(exitCodeOf({ ...partly, runs: [run({ exitCode: 3 })] }), 3);

    const shard = (index: number, group: string) =>
      campaign({
        runs: [run({ group, system: 'raft' })],
        notRun: ['real raft cuts', 'real raft storm'].filter((one) => !one.endsWith(group)),
        shards: [{ seed: 1, index, of: 2 }],
      });
    assert.equal(exitCodeOf(shard(1, 'cuts')), 0);
    assert.equal(exitCodeOf(mergeCampaigns([shard(1, 'cuts'), shard(2, 'storm')], 'x')), 0);
    assert.equal(exitCodeOf(mergeCampaigns([shard(1, 'cuts'), shard(2, 'cuts')], 'x')), 2);
  });
});

describe('campaign: downtime comparison', () => {
  const losses = (pairs: readonly (readonly [raft: number, paxos: number])[]) =>
    campaign({
      runs: pairs.flatMap(([raft, paxos], seed) => [
        run({ seed, system: 'raft', faults: [fault({ lostMs: raft })] }),
        run({ seed, system: 'paxos', faults: [fault({ lostMs: paxos })] }),
      ]),
    });

  const rowsOf = (data) => summaryOf(data, '').downtime;
  const alike = (length) => losses(Array.from({ length }, (_, i) => [300 + i, 700 + i]));

  it('has one verdict on the downtime, for the chart, the terminal and the differences', () => {
    const data = summaryOf(alike(7), '');
    const [{ title, systems, verdict }] = data.downtime;
    assert.deepEqual(
      [title, systems.raft.mean, verdict.better],
      ['the leader is killed', 303, 'raft'],
    );
    assert.deepEqual(
      data.differences.map((row) => [row.metric, row.verdict]),
      [['lostMs', verdict]],
    );
    assert.match(campaignMarkdown(data), /The leader is killed \| 303 ms \\?\*/);
    assert.match(
      campaignConsole(data).join('\n'),
      /When the leader is killed, raft had significantly less downtime than paxos: 303 ms against 703 ms/,
    );
  });

  it('finds no significance from one outlier or too few rounds', () => {
    const outlier = losses([[300, 9000], ...Array(8).fill([400, 300])]);
    assert.equal(rowsOf(outlier)[0].verdict.kind, 'within-noise');
    assert.equal(rowsOf(alike(2))[0].verdict.kind, 'too-few');
    assert.match(campaignConsole(summaryOf(alike(2), '')).join('\n'), /No difference in downtime/);
  });

  const partition = (direction) => ({
    kind: 'partition',
    role: 'leader cut off',
    parameters: { kind: 'partition', direction },
  });
  const clock = (parameters) => ({ kind: 'clock', parameters: { kind: 'clock', ...parameters } });
  for (const [name, one, other] of [
    ['directions', partition('both'), partition('in')],
    ['roles', { target: 'one', role: 'leader' }, { target: 'one', role: 'follower' }],
    ['skews', clock({ mode: 'jump', offsetMs: 60_000 }), clock({ mode: 'drift', rate: 20 })],
  ]) {
    it(`gives faults of one kind with different ${name as string} a row each`, () => {
      const faults = [
        fault({ ...one, firing: 'a', lostMs: 2000 }),
        fault({ ...other, firing: 'b', lostMs: 200 }),
      ];
      const data = summaryOf(campaign({ runs: [run({ faults })] }), '');
      assert.deepEqual(
        data.downtime.map(({ systems }) => systems.raft.mean),
        [2000, 200],
      );
      for (const rows of [data.downtime, data.impacts])
        assert.equal(new Set(rows.map(({ title }) => title)).size, 2);
    });
  }

  it('does not rank a fault that did not take effect in every system', () => {
    const runs = [
      run({ faults: [fault({ lostMs: 100 }), fault({ firing: 'b', lostMs: 5000 })] }),
      run({
        system: 'paxos',
        faults: [fault({ lostMs: 200 }), fault({ firing: 'b', outcome: 'skipped' })],
      }),
    ];
    const [missed, common] = rowsOf(campaign({ runs }));
    assert.deepEqual([missed.verdict.kind, common.systems.raft.mean], ['unlike-hits', 100]);
  });

  it("does not rank a fault that hit one system's leader and the other's follower", () => {
    const hitting = (system: string, seed: number, role: string, lostMs: number) =>
      run({ system, seed, faults: [fault({ target: 'one', role, lostMs })] });
    const unlike = Array.from({ length: 7 }, (_, seed) => [
      hitting('raft', seed, 'leader', 600),
      hitting('paxos', seed, 'follower', 0),
    ]);
    const data = summaryOf(campaign({ runs: unlike.flat() }), '');
    assert.deepEqual([data.downtime[0].verdict.kind, data.differences], ['unlike-hits', []]);
  });
});

describe('campaign: the report', () => {
  it('lists violations first, with their replay command', () => {
    const data = summaryOf(
      campaign({
        runs: [
          run({ exitCode: 2, reasons: ['nothing happened'] }),
          run({
            exitCode: 1,
            seed: 9,
            reasons: ['stale'],
            folder: 'real/x/1',
            repro: 'real/x/1/repro.json',
          }),
        ],
      }),
      'store/chaos/1',
    );
    const [first] = data.failures;
    assert.equal(first?.outcome, 'violation');
    assert.equal(first.replay, 'npx dissent replay store/chaos/1/real/x/1/repro.json');
    assert.equal(first.report, 'real/x/1/report.html');
    assert.equal(data.valid, false);
    assert.match(campaignConsole(data).join('\n'), /Violation: 1 new bug in 2 real runs/);
  });

  it('ranks censored values above all observed ones', () => {
    const spread = (values: readonly (number | null)[]) => {
      const faults = values.map((recoveryMs, i) => fault({ firing: String(i), recoveryMs }));
      return summaryOf(campaign({ runs: [run({ faults })] }), '').impacts[0]?.figures.recoveryMs;
    };
    const late = { p90: null, max: null };
    assert.deepEqual(spread([100, 200, null]), { n: 3, missing: 1, median: 200, ...late });
    assert.deepEqual(spread([100, 200, null, null]), { n: 4, missing: 2, median: null, ...late });
  });

  it('averages the two middle values for an even-sized median', () => {
    const runs = [0.8, 0.9, 1, 0.6].map((availability, seed) =>
      run({
        seed,
        availability,
        faults: [fault({ firing: String(seed), recoveryMs: 100 * seed })],
      }),
    );
    const data = summaryOf(campaign({ runs }), '');
    assert.equal(data.groups[0]?.availabilityMedian?.toFixed(3), '0.850');
    assert.equal(data.impacts[0]?.figures.recoveryMs.median, 150);
    const three = summaryOf(campaign({ runs: runs.slice(1) }), '');
    assert.equal(three.groups[0]?.availabilityMedian?.toFixed(3), '0.900');
  });

  it('stays small and readable however many runs there are', () => {
    const many = Array.from({ length: 3000 }, (_, seed) =>
      run({
        seed,
        exitCode: seed % 2,
        reasons: ['x'.repeat(300)],
        folder: `real/kill-${seed}/2026`,
        faults: Array.from({ length: 8 }, (__, i) => fault({ firing: `${seed} ${i}` })),
      }),
    );
    const data = summaryOf(campaign({ runs: many }), 'store/chaos/1');
    assert.ok(data.failures.length <= 100 && data.failuresLeft === 1400);
    assert.ok(data.runs.length <= 400 && data.runsLeft === 2600);
    assert.ok(renderCampaignHtml(data).length < 400_000);
    assert.ok(campaignMarkdown(data).length < 60_000);
  });

  it('escapes reasons in Markdown and HTML', () => {
    const attack = '</script><img src=x onerror=alert(1)>|[x](javascript:1)\u001b[2J\n# h';
    const data = summaryOf(campaign({ runs: [run({ exitCode: 1, reasons: [attack] })] }), '');
    const text = campaignMarkdown(data);
    const outsideCode = text.replace(/(?<=^###.*\n\n)( {4}.*\n)+/gm, '');
    assert.doesNotMatch(outsideCode, /<img|^# h/m);
    assert.ok(!text.includes('\u001b'));
    assert.doesNotMatch(renderCampaignHtml(data), /<img/);
  });
});

describe('campaign: shards', () => {
  it('are merged with their paths, summing hunts of the same kind', () => {
    const one = campaign({
      runs: [run({ folder: 'real/a/1', repro: 'real/a/1/repro.json', exitCode: 1 })],
      hunts: [huntOf({})],
      notRun: ['real raft storm', 'real raft cuts'],
      shards: [{ seed: 1, index: 1, of: 2 }],
    });
    const two = campaign({
      runs: [run({ group: 'storm', seed: 2 })],
      hunts: [huntOf({})],
      notRun: ['real raft cuts'],
      shards: [{ seed: 1, index: 2, of: 2 }],
    });
    const merged = mergeCampaigns([rebased(one, '/x/shards/1', '/x/merged'), two], 'again');
    assert.equal(merged.runs[0]?.folder, '../shards/1/real/a/1');
    assert.equal(merged.runs[0]?.repro, '../shards/1/real/a/1/repro.json');
    assert.deepEqual(presentAndMissing(merged.shards), { had: ['1/2', '2/2'], missing: [] });
    assert.equal(merged.hunts.length, 1);
    assert.equal(merged.hunts[0]?.result.runs, 20);
    assert.deepEqual(merged.hunts[0]?.result.coverage, { 'raft.elected': 6, 'raft.never': 0 });
    assert.deepEqual(merged.notRun, ['real raft cuts']);
    assert.deepEqual(campaignSchema.parse(JSON.parse(JSON.stringify(merged))), merged);
  });

  it('are rejected if duplicated or from different campaigns', () => {
    const shard = (index: number, of: number, seed: number) =>
      campaign({ shards: [{ seed, index, of }], seed });
    const merging =
      (...parts: ReturnType<typeof shard>[]) =>
      () =>
        mergeCampaigns(parts, 'again');
    assert.throws(merging(shard(2, 4, 1), shard(2, 4, 1)), /shard 2\/4 .* appears twice/);
    assert.throws(merging(shard(1, 1, 7), shard(1, 1, 7)), /shard 1\/1 .* appears twice/);
    assert.throws(merging(shard(1, 2, 1), shard(2, 4, 1)), /not shards of one campaign: of 2, 4/);
    assert.throws(merging(shard(1, 2, 1), shard(2, 2, 5)), /first seeds 1, 5/);
    // Two complete campaigns from different nights.
    assert.deepEqual(presentAndMissing(merging(shard(1, 1, 1), shard(1, 1, 2))().shards), {
      had: ['1/1'],
      missing: [],
    });
  });

  it('report the fault groups that none of them covers', () => {
    const cell = (...groups: string[]) =>
      campaign({ runs: [run({})], shards: [{ seed: 1, index: 1, of: 1, groups }] });
    const some = summaryOf(mergeCampaigns([cell('cuts', 'links'), cell('storm')], 'x'), '');
    assert.ok(some.leftOut.includes('clocks') && !some.leftOut.includes('links'));
    assert.match(
      campaignConsole(some).join('\n'),
      /The campaign excluded \d groups of faults: processes, clocks/,
    );
    assert.deepEqual(summaryOf(campaign({ runs: [run({})] }), '').leftOut, []);
  });

  it('are inconclusive without an expected group, also when merged again', () => {
    const cell = (group: string, index: number) =>
      campaign({ runs: [run({})], shards: [{ seed: 1, index, of: 2, groups: [group] }] });
    const cuts = [cell('cuts', 1), cell('cuts', 2)];
    const partial = mergeCampaigns(cuts, 'x', ['cuts', 'links']);
    assert.equal(summaryOf(partial, '').exitCode, 2);
    assert.deepEqual(summaryOf(partial, '').shards.missing, ['links 1/2', 'links 2/2']);
    assert.equal(summaryOf(mergeCampaigns([partial], 'x'), '').exitCode, 2);
    const whole = mergeCampaigns([partial, cell('links', 1), cell('links', 2)], 'x');
    assert.equal(summaryOf(whole, '').exitCode, 0);
    assert.equal(summaryOf(mergeCampaigns(cuts, 'x'), '').exitCode, 0);
  });

  it('form a matrix of groups and seeds, with duplicates rejected and missing cells listed', () => {
    const cell = (groups: readonly string[] | undefined, index: number) =>
      campaign({
        runs: [run({})],
        shards: [
          { seed: 1, index, of: 2, ...(groups === undefined ? {} : { groups: [...groups] }) },
        ],
      });
    const three = [cell(['cuts'], 1), cell(['cuts'], 2), cell(['clocks', 'links'], 2)];
    const merged = mergeCampaigns(three, 'x');
    assert.deepEqual(presentAndMissing(merged.shards), {
      had: ['cuts 1/2', 'cuts 2/2', 'clocks,links 2/2'],
      missing: ['clocks,links 1/2'],
    });
    assert.equal(exitCodeOf(merged), 2);
    assert.equal(exitCodeOf(mergeCampaigns([merged, cell(['links', 'clocks'], 1)], 'x')), 0);
    const twice = /appears twice/;
    assert.throws(() => mergeCampaigns([...three, cell(['links'], 2)], 'x'), twice);
    assert.throws(() => mergeCampaigns([...three, cell(undefined, 1)], 'x'), twice);
  });
});

describe('the ranking of a campaign', () => {
  const rankOf = (exitCode: number) => {
    const runs = Array.from({ length: 7 }, (_, seed) => [
      run({ system: 'raft', seed, faults: [fault({ lostMs: 0, writeDowntimeMs: 900 })] }),
      run({ system: 'paxos', seed, exitCode, faults: [fault({ lostMs: 300 })] }),
    ]).flat();
    return summaryOf(campaign({ runs }), '').downtime[0].verdict;
  };

  it('counts write outages that reads hide', () => {
    assert.partialDeepStrictEqual(rankOf(0), { better: 'paxos', kind: 'larger-than-noise' });
  });

  it('names no winner among failed runs', () => {
    assert.equal(rankOf(1).kind, 'not-ranked');
  });
});
