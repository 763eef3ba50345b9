import assert from 'node:assert/strict';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { wholeRun } from '#packages/core/metrics/episodes';
import { phaseTable } from '#reports/compare/cause-rows';
import { compareSummary } from '#reports/compare/console';
import { systemLabels } from '#reports/compare/labels';
import { consistencyInWords, verdictName } from '#reports/compare/text';
import { titled } from '#reports/kit/fault-sentence';

const run = (lostMs: number, writeDowntimeMs: number, bytesPerOp: number) => [
  {
    fault: wholeRun,
    role: 'all',
    atLeast: {},
    figures: {
      lostMs,
      availability: 1 - lostMs / 9000,
      readDowntimeMs: lostMs,
      writeDowntimeMs,
      bytesPerOp,
      latencyDuringP50Ms: 2,
      latencyDuringP99Ms: 40,
    },
  },
];

describe('reports: a comparison in the terminal', () => {
  it('shows verdict, availability, downtime with intervals, write outages, cost and the Toxiproxy server', () => {
    const rounds = [0, 10, 20].map((more) => ({
      a: run(400 + more, 400 + more, 1000 + more),
      b: run(1200 + more, 2600, 2000 + more),
    }));
    const line = { throughput: [200, 0, 100], p50Ms: [2, null, 2], p99Ms: [4, null, 400] };
    const text = compareSummary({
      systems: ['a', 'b'],
      rounds: 3,
      time: 9,
      table: titled(compareEpisodes(rounds)),
      verdicts: { a: Array(3).fill('linearizable'), b: Array(3).fill('linearizable') },
      network: 'Toxiproxy server: embedded',
      firings: [],
      timeline: { binMs: 3000, systems: { a: line, b: line } },
      report: 'report.html',
    });
    for (const expected of [
      /^a and b: linearizable in all 6 runs\.$/m,
      /^b had 2\.2 s more write downtime than a .* 800 ms more read downtime\sthan a \(\d+ ms to \d+ ms\): 1\.21 s against 410 ms per 9 s run\.$/ms,
      /^b sent 2\.01 kB per operation and a 1\.01 kB\.$/m,
      / a +95\.4 % +410 ± 25 ms \* +2 ms +40 ms$/m,
      / b +86\.5 % +1\.21 ± 0\.02 s +2 ms +40 ms\n +b: reads 1\.21 s, writes 2\.6 s$/m,
      /^No phases of downtime for a and b: .*--no-trace/m,
      /Toxiproxy server: embedded/,
    ]) {
      assert.match(text, expected);
    }
  });

  /** The second system loses a second more under each of these faults. */
  function comparisonOf(systems, faults) {
    const episode = (fault, role, lostMs) => ({
      fault,
      role,
      atLeast: {},
      figures: { lostMs, availability: 0.9 },
      parts: { lostMs: { detection: lostMs, election: 0 } },
    });
    const episodes = (ms) => [
      episode(wholeRun, 'all', ms * faults.length),
      ...faults.map((fault) => episode(fault, 'leader', ms)),
    ];
    const round = { [systems[0]]: episodes(300), [systems[1]]: episodes(1300) };
    return {
      systems,
      rounds: 3,
      time: 9,
      table: titled(compareEpisodes(Array(3).fill(round))),
      verdicts: Object.fromEntries(systems.map((name) => [name, ['linearizable']])),
      network: 'deterministic simulation',
      timeline: { binMs: 200, systems: {} },
      report: 'report.html',
    };
  }

  it('states a difference that one fault causes once, and omits phases without time', () => {
    const comparison = comparisonOf(['a', 'b'], ['kill']);
    const text = compareSummary(comparison).replace(/\s+/g, ' ');
    assert.equal(text.match(/detection/g).length, 1);
    assert.match(text, /arises when the leader is killed, mostly in detection/);
    assert.deepEqual(phaseTable(comparison)[0].slice(2), ['detection']);
  });

  it('fits one screen with long names and many faults, and says what it omits', () => {
    const systems = ['old', 'new'].map((one) => `maelstrom:bin=/${'deep/'.repeat(50)}${one}/node`);
    const faults = Array.from({ length: 14 }, (_, at) => `fault ${at} ${'of mine '.repeat(at)}`);
    const text = compareSummary(comparisonOf(systems, faults));
    assert.ok(text.split('\n').length <= 28, text);
    assert.doesNotMatch(text, /.{121}/);
    assert.match(text, /The whole run +maelstrom:old +90\.0 %/);
    assert.match(text.replace(/\s+/g, ' '), /The report has 11 more differences and \d+ more rows/);
  });

  it('keeps the cause at the end of a long reason, and still fits one screen', () => {
    const why = `round 1, a: ${'some-rule, '.repeat(16)}were never checked: the mapping is wrong`;
    const faults = Array.from({ length: 14 }, (_, at) => `fault ${at}`);
    const notValid = [why, 'x '.repeat(900), why];
    const text = compareSummary({ ...comparisonOf(['a', 'b'], faults), notValid });
    assert.match(text.replace(/\s+/g, ' '), /never checked: the mapping is wrong/);
    assert.ok(text.split('\n').length <= 28, text);
  });

  it('labels systems by what distinguishes them', () => {
    const long = 'x'.repeat(30);
    for (const [names, labels] of [
      ['raft raft:preVote=false', 'raft,raft:preVote=false'],
      ['raft raft:electionTimeoutMs=900', 'raft,raft:900'],
      [`kv:path=${long},batch=1 kv:path=${long},batch=2`, 'kv:batch=1,kv:batch=2'],
      [`maelstrom:bin=${long} paxos`, 'maelstrom,paxos'],
      [`${long}-before ${long}-after`, 'before,after'],
      [`kv:a=${long}1 kv:a=${long}2`, 'kv #1,kv #2'],
    ])
      assert.equal(systemLabels(names.split(' ')).join(), labels);
  });

  it('names the verdict of each system when they differ, and never calls an inconclusive run linearizable', () => {
    const name = (valid: boolean | 'unknown', exitCode: number, linearizable: boolean) =>
      verdictName({ valid, exitCode, checkers: { linearizable: { valid: linearizable } } }, []);
    const verdicts = {
      a: [name(true, 0, true)],
      b: [name(false, 1, false), name('unknown', 2, true)],
    };
    assert.equal(
      consistencyInWords({ verdicts }),
      'a: linearizable. b: not linearizable in 1 of 2 runs, inconclusive in 1 of 2 runs.',
    );
  });
});
