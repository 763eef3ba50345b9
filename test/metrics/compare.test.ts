import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { Round } from '#packages/core/metrics/alike';
import { type ComparedMetric, compareEpisodes } from '#packages/core/metrics/compare';
import {
  awaited,
  type Episode,
  type EpisodeFigures,
  episodeMetrics,
  wholeRun,
} from '#packages/core/metrics/episodes';
import { inWords, metricWords } from '#packages/core/metrics/metric-words';
import { stream } from '#packages/core/random/random';

const episode = (figures: EpisodeFigures, atLeast: Episode['atLeast'] = {}): Episode => ({
  fault: 'kill',
  role: 'leader',
  figures,
  atLeast,
});

const outages = (...values: readonly number[]): Episode[] =>
  values.map((lostMs) => episode({ lostMs }));

/** Episodes with these recovery times. `[ms]` is censored: no recovery within that time. */
const recoveries = (...values: readonly (number | readonly [atLeast: number])[]): Episode[] =>
  values.map((value) =>
    typeof value === 'number'
      ? episode({ recoveryMs: value })
      : episode({ recoveryMs: null }, { recoveryMs: value[0] }),
  );

function only(rows: readonly ComparedMetric[]): ComparedMetric {
  assert.equal(rows.length, 1);
  return rows[0] as ComparedMetric;
}

/** Runs of two systems, one episode each. */
const rounds = (a: readonly Episode[], b: readonly Episode[]): Round[] =>
  Array.from({ length: Math.max(a.length, b.length) }, (_, i) => ({
    ...(a[i] === undefined ? {} : { a: [a[i]] }),
    ...(b[i] === undefined ? {} : { b: [b[i]] }),
  }));

const verdictOf = (a: readonly Episode[], b: readonly Episode[]) =>
  only(compareEpisodes(rounds(a, b))).verdict;

describe('metrics: comparison', () => {
  it('reports medians, ranges, the difference and the minimum detectable effect', () => {
    const row = only(
      compareEpisodes(rounds(outages(300, 310, 290, 305, 295), outages(500, 510, 490, 505, 495))),
    );
    const { margin, ...spread } = row.values['a'] ?? {};
    assert.deepEqual(spread, { median: 300, min: 290, max: 310, n: 5, mean: 300 });
    assert.equal(margin?.toFixed(2), '9.82');
    assert.equal(row.isMain, true);
    assert.ok(row.verdict.kind === 'larger-than-noise');
    const { better, worse, difference, chance } = row.verdict;
    assert.deepEqual([better, worse, difference.by], ['a', 'b', 200]);
    assert.ok(difference.from > 100 && difference.to < 300);
    assert.ok(Math.abs((row.smallest ?? 0) - (difference.to - difference.by)) < 1e-9);
    // The exact two-sided p-value is 1/126.
    assert.ok(chance > 0.004 && chance < 0.013, String(chance));
    assert.match(row.verdict.sentence, /^a was shorter by 200 ms \(\d+ ms to \d+ ms\)\.$/);
  });

  it('more availability is better', () => {
    const share = (...values: number[]) => values.map((availability) => episode({ availability }));
    const verdict = verdictOf(
      share(0.9, 0.91, 0.9, 0.91, 0.9, 0.91),
      share(0.98, 0.97, 0.98, 0.97, 0.98, 0.97),
    );
    assert.equal(verdict.kind === 'larger-than-noise' && verdict.better, 'b');
    assert.match(verdict.sentence, /b was higher by 7 points/);
  });

  it('overlapping samples are not significant, and report the minimum detectable effect', () => {
    const row = only(
      compareEpisodes(rounds(outages(100, 200, 300, 400, 500), outages(200, 300, 400, 500, 600))),
    );
    assert.equal(row.verdict.kind, 'within-noise');
    assert.ok((row.smallest ?? 0) > 100);
  });

  it('a consistent difference below 5% is not reported', () => {
    const same = (value: number) => outages(value, value, value, value, value);
    const verdict = verdictOf(same(100), same(104));
    assert.equal(verdict.kind, 'within-noise');
    assert.match(verdict.sentence, /margin 5 ms/);
    assert.equal(verdictOf(same(100), same(200)).kind, 'larger-than-noise');
  });

  it('three rounds detect a large difference in downtime, and two are too few', () => {
    const verdict = verdictOf(outages(350, 400, 450), outages(700, 800, 900));
    assert.ok(verdict.kind === 'larger-than-noise');
    assert.deepEqual([verdict.better, verdict.difference.by], ['a', 400]);
    // t = 6.1 with four degrees of freedom.
    assert.ok(verdict.chance > 0.003 && verdict.chance < 0.004, String(verdict.chance));
    assert.equal(verdictOf(outages(350, 400, 650), outages(500, 800, 600)).kind, 'within-noise');
    assert.equal(verdictOf(outages(100, 101), outages(900, 901)).kind, 'too-few');
  });

  it('three rounds are not significant for counts or near-threshold outages, which repeat by chance', () => {
    const elections = (count: number) => [0, 1, 2].map(() => episode({ elections: count }));
    assert.equal(verdictOf(elections(1), elections(2)).kind, 'too-few');
    assert.equal(verdictOf(outages(0, 0, 0), outages(105, 110, 115)).kind, 'within-noise');
  });

  it("three rounds keep false positives below 5% when a run's faults are correlated", () => {
    const random = stream(1, 'dependent faults');
    const uniform = (): number => random.below(1e6) / 1e6;
    const run = (): Episode[] => {
      // A slow machine slows every fault of the run.
      const load = 1 + 3 * uniform() ** 3;
      const faults = ['kill', 'pause', 'partition', 'clock'].map((fault, at) => ({
        ...episode({ lostMs: load * (300 + 100 * uniform()) }),
        fault,
        firing: String(at),
      }));
      const lostMs = faults.reduce((sum, { figures }) => sum + (figures.lostMs ?? 0), 0);
      return [{ ...episode({ lostMs }), fault: wholeRun }, ...faults];
    };
    const wrong = Array.from({ length: 1000 }, () =>
      compareEpisodes([0, 1, 2].map(() => ({ a: run(), b: run() }))),
    ).filter((rows) => rows.some(({ verdict }) => verdict.kind === 'larger-than-noise'));
    assert.ok(wrong.length > 0 && wrong.length <= 50, String(wrong.length));
  });

  it('a system with a censored recovery time cannot win', () => {
    const censoredAt = (atLeast: number) => [atLeast] as const;
    const row = only(
      compareEpisodes(
        rounds(
          recoveries(10, censoredAt(9), 12, 11, 10, 12),
          recoveries(2000, 2010, 2020, 2000, 2010, 2020),
        ),
      ),
    );
    assert.equal(row.verdict.kind, 'within-noise');
    assert.match(row.verdict.sentence, /^a did not always recover before the next fault/);
    assert.deepEqual(row.missing, { a: 1, b: 0 });
    assert.equal(row.values['a']?.n, 5);
  });

  it("censored recovery times above all of the other system's times lose", () => {
    const late = recoveries([2000], [2010], [2020], [2000], [2010], [2020]);
    const verdict = verdictOf(recoveries(10, 12, 11, 10, 12, 11), late);
    assert.equal(verdict.kind === 'larger-than-noise' && verdict.better, 'a');
  });

  it('omits metrics that no system has', () => {
    const one = [episode({ elections: 1, fsyncsPerOp: null })];
    assert.deepEqual(
      compareEpisodes(rounds(one, one)).map(({ metric }) => metric),
      ['elections'],
    );
  });

  it('compares the best of three systems with the worst', () => {
    const near = (value: number) => outages(...[0, 1, 2, 1, 0].map((more) => value + more));
    const [a, b, c] = [near(500), near(100), near(900)];
    const three = a.map((one, i) => ({
      a: [one],
      b: [b[i] as Episode],
      c: [c[i] as Episode],
    }));
    const { verdict } = only(compareEpisodes(three));
    assert.ok(verdict.kind === 'larger-than-noise');
    assert.deepEqual([verdict.better, verdict.worse], ['b', 'c']);
  });
});

/** A partition of a minority, with or without the leader. */
const minority = (hasLeader: boolean, lostMs: number): Episode => ({
  fault: 'partition',
  role: `minority ${hasLeader ? 'with' : 'without'} the leader`,
  target: 'minority',
  firing: '0',
  figures: { lostMs },
  atLeast: {},
});

describe('metrics: comparing only equivalent faults', () => {
  const times = [0, 1, 2, 3, 4];

  it('nothing is concluded where a fault hit the leader of one system and not of the other', () => {
    // A naive comparison would call b better.
    const unlike = times.map((i) => ({
      a: [minority(true, 600 + i)],
      b: [minority(false, 30 + i)],
    }));
    const row = only(compareEpisodes(unlike));
    assert.deepEqual([row.role, row.verdict.kind], ['minority', 'unlike-hits']);
  });

  it('rounds whose faults hit the same roles are compared separately', () => {
    const rows = compareEpisodes([
      ...times.map((i) => ({ a: [minority(true, 600 + i)], b: [minority(true, 300 + i)] })),
      { a: [minority(true, 600)], b: [minority(false, 30)] },
    ]);
    assert.deepEqual(
      rows.map(({ role, verdict, values }) => [role, verdict.kind, values['b']?.n]),
      [
        ['minority with the leader', 'larger-than-noise', 5],
        ['minority', 'unlike-hits', 1],
      ],
    );
  });

  it('whole runs are comparable only if all their faults are', () => {
    const run = (hasLeader: boolean, lostMs: number): Episode[] => [
      { fault: wholeRun, role: 'all', figures: { lostMs }, atLeast: {} },
      minority(hasLeader, 1),
    ];
    const rows = compareEpisodes(times.map((i) => ({ a: run(true, 900 + i), b: run(false, i) })));
    assert.deepEqual(
      rows.map(({ verdict }) => verdict.kind),
      ['unlike-hits', 'unlike-hits'],
    );
  });

  it('a fault that took effect in only one system is not comparable', () => {
    const missed = times.map((i) => ({ a: [minority(true, 600 + i)], b: [] }));
    assert.equal(only(compareEpisodes(missed)).verdict.kind, 'unlike-hits');
  });
});

const figure = fc.oneof(
  fc.constant(null),
  fc.nat(1000),
  fc.double({ min: 0, max: 1, noNaN: true }),
);

const share = fc.option(fc.double({ min: 0, max: 1, noNaN: true }));

const anyEpisode: fc.Arbitrary<Episode> = fc
  .record({
    fault: fc.constantFrom('kill', 'pause'),
    role: fc.constantFrom('leader', 'n1'),
    figures: fc.record(
      Object.fromEntries(
        episodeMetrics.map((metric) => [
          metric,
          metricWords[metric].unit === 'share' ? share : figure,
        ]),
      ),
    ),
    waitedMs: fc.nat(500),
  })
  .map(({ fault, role, figures, waitedMs }) => {
    const censored = awaited.filter((metric) => figures[metric] === null);
    const atLeast = Object.fromEntries(censored.map((metric) => [metric, waitedMs]));
    return { fault, role, figures, atLeast };
  });

const episodes = fc.array(anyEpisode, { maxLength: 14 });

describe('metrics: comparison properties', () => {
  it('picks the same winner in either system order', async () => {
    const times = fc.array(fc.nat(300), { minLength: 6, maxLength: 10 });
    await fc.assert(
      fc.property(times, (fast) => {
        const slow = fast.map((ms) => ms + 5000);
        const forward = rounds(outages(...fast), outages(...slow));
        const back = forward.map(({ a = [], b = [] }) => ({ b, a }));
        const { verdict } = only(compareEpisodes(forward));
        assert.equal(verdict.kind === 'larger-than-noise' && verdict.better, 'a');
        assert.deepEqual(only(compareEpisodes(back)).verdict, verdict);
      }),
      { numRuns: 30 },
    );
  });

  it('returns the same verdicts in either system order', async () => {
    await fc.assert(
      fc.property(episodes, episodes, (a, b) => {
        const forward = compareEpisodes(rounds(a, b));
        const back = compareEpisodes(
          rounds(a, b).map((round) => Object.fromEntries(Object.entries(round).toReversed())),
        );
        for (const row of forward) {
          const other = back.find(
            (one) => one.fault === row.fault && one.role === row.role && one.metric === row.metric,
          );
          assert.deepEqual(other?.values, row.values);
          assert.equal(other?.verdict.kind, row.verdict.kind);
          if (row.verdict.kind === 'larger-than-noise')
            assert.deepEqual(other.verdict, row.verdict);
        }
        assert.equal(forward.length, back.length);
      }),
      { numRuns: 30 },
    );
  });

  it('finds no significant difference between a system and itself', async () => {
    await fc.assert(
      fc.property(episodes, (list) => {
        const kinds = compareEpisodes(rounds(list, list)).map(({ verdict }) => verdict.kind);
        assert.ok(!kinds.includes('larger-than-noise'));
      }),
      { numRuns: 30 },
    );
  });

  it('contains no NaN, and every median is within its range', async () => {
    await fc.assert(
      fc.property(episodes, episodes, (a, b) => {
        const rows = compareEpisodes(rounds(a, b));
        for (const { values } of rows) {
          for (const spread of Object.values(values)) {
            if (spread === null) continue;
            assert.ok(spread.min <= spread.median && spread.median <= spread.max);
            assert.ok(spread.n > 0);
          }
        }
        assert.doesNotMatch(
          JSON.stringify(rows.map((row) => row.verdict)),
          /NaN|undefined|Infinity/,
        );
      }),
      { numRuns: 30 },
    );
  });
});

describe('metrics: labels', () => {
  it('every metric has a unique name and a definition', () => {
    const names = episodeMetrics.map((metric) => metricWords[metric].name);
    assert.equal(new Set(names).size, names.length);
    for (const metric of episodeMetrics) assert.match(metricWords[metric].definition, /\.$/);
  });

  it('formats values with units and rounding', () => {
    assert.equal(inWords('recoveryMs', 0.4), '400 µs');
    assert.equal(inWords('recoveryMs', 0), '0 ms');
    assert.equal(inWords('recoveryMs', 430.4), '430 ms');
    assert.equal(inWords('recoveryMs', 999.7), '1 s');
    assert.equal(inWords('recoveryMs', 1234), '1.23 s');
    assert.equal(inWords('availability', 0.99999), '99.9 %');
    assert.equal(inWords('availability', 1), '100 %');
    assert.equal(inWords('bytesPerOp', 2210), '2.21 kB');
    assert.equal(inWords('bytesPerOp', 12), '12 B');
    assert.equal(inWords('elections', 2), '2');
    assert.equal(inWords('timeToFirstOkMs', Infinity), 'not seen');
  });
});
