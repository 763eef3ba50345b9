import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { planScenario } from '#nemesis/scenario/file';
import { hubOf } from '#nemesis/scenario/hub';
import { independentStream } from '#packages/core/random/random';
import { findingsOf } from '#reports/scorecard/findings';
import { cellText } from '#reports/scorecard/text';
import { cellOf, differencesIn } from '#src/batch/scorecard/cells';
import { concludeScorecard } from '#src/batch/scorecard/conclude';
import { subjectsOf } from '#src/batch/scorecard/plan';
import { standardScenario } from '#src/batch/scorecard/scenarios';
import { regressionsIn, storedColumns } from '#src/batch/scorecard/stored';

/** A round is a downtime in ms, or an outcome. */
function cell(system, rounds, scenario = 'chained', others = {}) {
  const trials = rounds.map((one, i) => {
    const downtimeMs =
      { 'not-tested': null, 'down-until-healed': 9000, unsafe: 0 }[one] ?? (Number(one) || null);
    const outcome = typeof one === 'string' ? one : one > 0 ? 'recovers' : 'unaffected';
    const failure = one === 'unsafe' && { failure: { kind: 'violation', name: 'stale read' } };
    const figures = {
      downtimeMs: one === 0 ? 0 : downtimeMs,
      faultDowntimeMs: downtimeMs,
      latencyMs: null,
    };
    return { scenario, round: i + 1, outcome, reason: '', ...figures, ...failure, ...others };
  });
  return cellOf(system, trials);
}

const down = 'down-until-healed';
const columns = ['a', 'b'].map((system) => ({ system, electionTimeoutMs: 300 }));
const rowsOf = (cells) =>
  [...new Set(cells.map(({ scenario }) => scenario))].map((name) => ({
    name,
    title: name,
    group: 'partitions',
  }));
const differences = (...cells) => differencesIn(cells, rowsOf(cells), columns);
const worseOf = (a, b) =>
  differences(cell('a', a), cell('b', b)).map((one) => `${one.worse} ${one.in}`);

describe('a cell of a scorecard', () => {
  it('shows the median round, and that rounds disagree', () => {
    assert.equal(cellText(cell('a', [300, 500, 400])), 'recovers: 400 ms');
    assert.equal(cellText(cell('a', [300, down, 400])), 'recovers in 2 of 3: 400 ms');
    assert.equal(cellText(cell('a', ['not-tested', 0, 'not-tested'])), 'unaffected in 1 of 3');
    assert.deepEqual(cell('a', [300, 500, 400]).intervalMs, [300, 500]);
  });

  it('is unsafe if any round is', () => {
    assert.equal(cellText(cell('a', [0, 'unsafe', 0, 0, 0])), 'unsafe in 1 of 5');
  });
});

describe('the differences of a scorecard', () => {
  it('needs every round for a worse outcome, but only one violation', () => {
    assert.deepEqual(worseOf([down, down], [400, 500]), ['a outcome']);
    assert.deepEqual(worseOf([0], [400]), ['b outcome']);
    assert.deepEqual(worseOf([0, 'unsafe'], [down, down]), ['a outcome']);
    assert.deepEqual(worseOf([down, 400], [400, 500]), []);
    assert.deepEqual(worseOf([down], ['not-tested']), []);
  });

  it('takes no hiccup of the host for an outcome', () => {
    assert.deepEqual(worseOf([0], [160]), []);
  });

  it('does not prefer a slow system whose higher threshold would have hidden the same outage', () => {
    const slow = (thresholdMs) => cell('b', [0, 0, 0], 'chained', { thresholdMs });
    const fast = cell('a', [400, 410, 420]);
    assert.deepEqual(
      [900, 250].map((ms) => differences(fast, slow(ms)).length),
      [0, 1],
    );
    const stored = { column: columns[1], cells: [slow(900)], guards: ['a'] };
    assert.deepEqual(regressionsIn([fast], [stored]).regressions, []);
  });

  it('ranks no passing outage of an overloaded system, and takes none for a regression', () => {
    using store = mkdtempDisposableSync(join(tmpdir(), 'scorecard-'));
    const concluded = (calm) => {
      const cells = [calm, cell('a', [400], 'x'), cell('a', [down], 'y')];
      const before = [cell('b', [0], 'x'), cell('b', [400], 'y')];
      const column = (at) => ({ ...columns[at], nodes: 3, settings: {} });
      const {
        differences: found,
        regressions,
        warnings,
      } = concludeScorecard({
        folder: store.path,
        rounds: 1,
        scenarios: rowsOf(cells),
        setup: { rate: 100 },
        running: [{ column: column(0), cells, checks: [] }],
        stored: [{ column: column(1), cells: before, guards: ['a'] }],
        mismatches: [],
        harnessFailures: [],
      }).result;
      const names = (all) => all.map(({ scenario }) => scenario).join();
      return [
        names(found),
        names(regressions),
        /Inconclusive under overload/.test(warnings.join()),
      ];
    };
    assert.deepEqual(concluded(cell('a', [0], 'no-fault', { usualRate: 98 })), [
      'x,y',
      'x,y',
      false,
    ]);
    assert.deepEqual(concluded(cell('a', [300], 'no-fault')), ['y', 'y', true]);
    assert.deepEqual(concluded(cell('a', [0], 'no-fault', { usualRate: 40 })), ['y', 'y', true]);
  });

  it('ranks downtimes only if they differ significantly', () => {
    assert.deepEqual(worseOf([900, 950, 1000], [300, 350, 400]), ['a downtime']);
    assert.deepEqual(worseOf([900], [300]), []);
    assert.deepEqual(worseOf([300, 900, 500], [300, 350, 600]), []);
  });

  it('finds none between equal systems in 19 of 20 seeds', () => {
    const found = Array.from({ length: 100 }, (_, seed) => {
      const random = independentStream(seed, 'downtimes');
      const rounds = () => Array.from({ length: 5 }, () => 300 + random.below(300));
      const cells = 'stuvwxyz'
        .split('')
        .flatMap((name) => [cell('a', rounds(), name), cell('b', rounds(), name)]);
      return differences(...cells).length > 0;
    });
    assert.ok(found.filter(Boolean).length <= 5);
  });

  it('recommends the system that is never worse, unless it is unsafe', () => {
    const findings = (...scorecard) => {
      const facts = { scorecard, scenarios: rowsOf(scorecard), columns, regressions: [] };
      return findingsOf({
        ...facts,
        systems: ['a', 'b'],
        differences: differences(...scorecard),
      }).join(' ');
    };
    const first = [cell('a', [down]), cell('b', [400])];
    assert.match(
      findings(...first),
      /choose b: in chained, a is down until the fault heals, while b recovers in 400 ms/,
    );
    assert.match(
      findings(...first, cell('a', [0], 'x'), cell('b', [down], 'x')),
      /each has a weakness/,
    );
    assert.doesNotMatch(
      findings(...first, cell('a', ['unsafe'], 'x'), cell('b', ['unsafe'], 'x')),
      /choose/,
    );
  });
});

describe('a regression against a stored scorecard', () => {
  const isRegression = (before, now) =>
    regressionsIn(
      [cell('a', now)],
      [{ column: columns[1], cells: [cell('b', before)], guards: ['a'] }],
    ).regressions.length > 0;

  it('is a worse outcome, or a scenario that is no longer tested', () => {
    assert.ok(isRegression([0, 0, 0], [400, 400, 0]));
    assert.ok(isRegression([400, 400, down], [down, down, down]));
    assert.ok(isRegression([400], ['not-tested']));
  });

  it('is no better outcome, no longer downtime, and no other mix of the same outcomes', () => {
    assert.ok(!isRegression([down], [400]));
    assert.ok(!isRegression([400], [900]));
    assert.ok(!isRegression([0], [160]));
    assert.ok(!isRegression([400, 400, down], [400, down, down]));
    assert.ok(!isRegression(['not-tested'], [down]));
  });

  it('is sought against the stored system of the same name, or else the only one', () => {
    const guards = (stored, running) => {
      const card = { columns: stored.map((system) => ({ system })), scorecard: [] };
      return storedColumns(new Map([['old', card]]), running).map((one) => one.guards.join());
    };
    assert.deepEqual(guards(['raft', 'paxos'], ['paxos', 'raft:preVote=false']), [
      'raft:preVote=false',
      'paxos',
    ]);
    assert.deepEqual(guards(['raft'], ['raft', 'paxos']), ['raft']);
    assert.deepEqual(guards(['old-name'], ['new-name']), ['new-name']);
    assert.deepEqual(guards(['raft', 'paxos'], ['mine']), ['', '']);
  });
});

describe('the plan of a scorecard', () => {
  it('takes a write that waits for three slow syncs for latency, and not for an outage', () => {
    const scale = { electionTimeoutMs: 1000, holdMs: 30_000 };
    const { planned, schedule } = planScenario(standardScenario('slow-leader-disk'), scale);
    assert.ok(planned.thresholdMs + planned.slowdownMs > 3 * schedule[0].fault.fsyncMs);
  });

  it('gives one system its own cluster size, and different systems a common one', () => {
    const sizes = (systems, more) =>
      subjectsOf({ systems, world: 'sim', seed: 1, ...more }).map(({ spec }) => spec.nodes);
    assert.deepEqual(sizes(['pbft']), [4]);
    assert.deepEqual(sizes(['pbft', 'pbft:reads=local']), [4, 4]);
    assert.deepEqual(sizes(['pbft'], { nodes: 7 }), [7]);
    assert.deepEqual(sizes(['pbft', 'raft']), [5, 5]);
  });
});

describe('the hub of the traffic', () => {
  /** The rows are the senders, and the columns the receivers. */
  const sent = (rows) =>
    new Map(rows.flatMap((row, i) => row.map((count, j) => [`n${i + 1}->n${j + 1}`, count])));
  const hub = (rows, before = []) =>
    hubOf(
      rows.map((_, i) => `n${i + 1}`),
      sent(before),
      sent(rows),
    );
  const star = [
    [0, 40, 5],
    [90, 0, 90],
    [5, 40, 0],
  ];

  it('is the node that sends much to every other, since the earlier reading', () => {
    assert.equal(hub(star), 'n2');
    assert.equal(
      hub(
        [
          [0, 140, 105],
          [90, 0, 90],
          [5, 40, 0],
        ],
        star,
      ),
      'n1',
    );
  });

  it('is no node of a mesh, a chain, a pair or an idle cluster', () => {
    assert.equal(
      hub([
        [0, 50, 50],
        [80, 0, 80],
        [50, 50, 0],
      ]),
      undefined,
    );
    assert.equal(
      hub([
        [0, 90, 0],
        [0, 0, 90],
        [10, 0, 0],
      ]),
      undefined,
    );
    assert.equal(
      hub([
        [0, 90],
        [10, 0],
      ]),
      undefined,
    );
    assert.equal(hub(star, star), undefined);
  });
});
