import assert from 'node:assert/strict';
import { stagger, timeLimit } from '#packages/core/generator/index';
import { simulate } from '#packages/core/generator/simulate';
import { emit, pending } from '#packages/core/generator/source';
import { attemptsOf } from '#packages/core/metrics/attempts';
import { clientLimitsIn } from '#packages/core/metrics/blocked';
import { compareEpisodes } from '#packages/core/metrics/compare';
import { episodesOf } from '#packages/core/metrics/episodes';
import { faultTable } from '#reports/compare/console-tables';
import { mainRows, overall, unrankedNote } from '#reports/compare/text';
import { planRounds } from '#src/batch/compare/compare';
import { harnessEffects } from '#src/batch/compare/harness-effects';
import { onDemand, threadCount } from '#src/run/load/spare-clients';

const whole = { fromNs: 0, toNs: 3e9 };

/** A system that loses the requests of 300 ms, which time out after a second. */
function historyOf(given, latencyMs = 5) {
  const load = { rate: 100, ...given };
  const paced = timeLimit(3000, stagger(10, onDemand(stamped, load, 3)));
  const answer = ({ value: sentNs }) =>
    sentNs >= 1e9 && sentNs < 1.3e9
      ? { afterNs: 1e9, completion: { type: 'info' } }
      : { afterNs: latencyMs * 1e6, completion: { type: 'ok' } };
  const { events } = simulate(paced, Object({ concurrency: threadCount(load), answer }));
  let lastNs = 0;
  // The generator's simulation does not record when an operation was due.
  return events.map(({ operation }) => {
    if (operation.type !== 'invoke') return operation;
    const due = Math.min(operation.time, lastNs + 20e6);
    lastNs = operation.time;
    return { ...operation, due };
  });
}

/** Reads whose value is the time of their invocation. */
const stamped = Object({
  next(context) {
    const [thread, { timeNs }] = [context.someFree(), context];
    if (thread === undefined) return pending(stamped);
    return emit({ kind: 'invoke', timeNs, thread, op: { f: 'read', value: timeNs } }, stamped);
  },
  update: () => stamped,
});

const episodesIn = (history, leaderships = []) =>
  episodesOf({
    history,
    leaderships,
    faults: [],
    workloadEndNs: 3e9,
    electionsNs: [],
    samples: [],
  });

describe('clients that an outage blocks', () => {
  const spare = () => historyOf({ clients: 5, spareClients: 125 });
  const fixed = () => historyOf({ clients: 5 });

  function headline(history, leaderships = []) {
    const round = { a: episodesIn(history, leaderships), b: episodesIn(spare()) };
    const harness = { ...clientLimitsIn(attemptsOf(history), whole, 1000), tickMs: undefined };
    const table = compareEpisodes([round, round, round]).map((row) => ({ ...row, title: '' }));
    const dependsOn = harnessEffects([{ system: 'a', harness }]);
    return overall({ systems: ['a', 'b'], time: 3, rounds: 3, table, dependsOn });
  }

  it('are replaced by spares, so that their number changes nothing', () => {
    const { lostMs } = episodesIn(spare())[0].figures;
    assert.ok(Math.abs(lostMs - 300) < 30, `${lostMs} ms`);
    assert.deepEqual(historyOf({ clients: 90, spareClients: 40 }), spare());
    assert.doesNotMatch(headline(spare()), /--clients/);
    assert.match(headline(spare()), /--op-timeout: requests timed out \(\d+ % in a\)/);
  });

  it('are not replaced if the system is too slow for the rate', () => {
    const history = historyOf({ clients: 6, spareClients: 125 }, 90);
    assert.equal(new Set(history.map(({ process }) => process % 131)).size, 6);
    assert.match(headline(history), /depend on --clients/);
  });

  it('decide no ranking, unless there was no leader until they were free', () => {
    assert.match(
      headline(fixed()),
      /Not ranked: no client was free for 9\d\d ms of the downtime of a/,
    );
    const elected = [{ node: 'n2', term: 2, startMs: 1950, endMs: 3000 }];
    assert.match(headline(fixed(), elected), /^a had \d+ ms more downtime than b/);
  });

  it('mark the figures that are not ranked in the table', () => {
    function linesOf(history, invalid?: string[]) {
      const round = { a: episodesIn(history), b: episodesIn(spare()), c: episodesIn(spare()) };
      const table = compareEpisodes([round, round, round], { invalid });
      const overview = { systems: ['a', 'b', 'c'], table, invalid };
      for (const row of table) row.title = '';
      return [...faultTable(overview, mainRows(table).slice(0, 1)), ...unrankedNote(overview)];
    }
    const marks = (lines) => lines.slice(1).map((line) => line.split('†').length - 1);
    assert.match(linesOf(fixed())[1], /a +[\d.]+ % † +[\d.]+ s †/);
    assert.deepEqual(marks(linesOf(spare())), [0, 0, 0]);
    const [a, b, c, note] = marks(linesOf(spare(), ['b']));
    assert.deepEqual([a, b >= 2, c, note], [0, true, 0, 1]);
    assert.ok(marks(linesOf(spare(), ['a', 'b']))[2] >= 2);
  });

  it('have spares in a comparison only if all have the same role, and follow a rate', () => {
    const sparesWith = (more) =>
      planRounds({ systems: ['raft', 'paxos'], rounds: 1, seed: 1, ...more }).first.spareClients;
    assert.deepEqual([{}, { opTimeoutMs: 2000 }].map(sparesWith), [250, 500]);
    const others = [
      { closedLoop: true },
      { workload: 'counter' },
      { workloadOptions: { dedicatedReaders: true } },
    ];
    for (const more of others) assert.equal(sparesWith(more), undefined);
  });
});
