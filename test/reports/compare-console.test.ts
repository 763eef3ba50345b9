import assert from 'node:assert/strict';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { wholeRun } from '#packages/core/metrics/episodes';
import { compareSummary } from '#reports/compare/console';
import { consistencyInWords, verdictName } from '#reports/compare/text';
import { titled } from '#reports/kit/fault-sentence';

const run = (lostMs: number, writeDowntimeMs: number, bytesPerOp: number) => [
  {
    fault: wholeRun,
    role: 'all',
    atLeast: {},
    figures: {
      lostMs,
      readDowntimeMs: lostMs,
      writeDowntimeMs,
      bytesPerOp,
      latencyDuringP50Ms: 2,
      latencyDuringP99Ms: 40,
    },
  },
];

describe('reports: a comparison in the terminal', () => {
  it('shows verdict, timeline, downtime with intervals, write outages, cost and the Toxiproxy server', () => {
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
      /^a had 2\.2 s less write downtime .* a had 800 ms less read downtime \(\d+ ms to \d+ ms\): a 410 ms, b 1\.21 s per 9 s run\.$/m,
      /^b sent 2\.01 kB per operation and a 1\.01 kB\.$/m,
      /throughput +a +█▁▅ +0 to 200\/s/,
      /p99 latency +a +▁ █ +4 ms to 400 ms/,
      / a +410 ± 25 ms \* +2 ms +40 ms$/m,
      / b +1\.21 ± 0\.02 s +2 ms +40 ms +reads 1\.21 s, writes 2\.6 s$/m,
      /Toxiproxy server: embedded/,
    ]) {
      assert.match(text, expected);
    }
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
