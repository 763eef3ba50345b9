/**
 * Faults between two disk calls, and the hunts that enumerate such points, on a store whose bugs
 * need one exact point.
 */

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { stream } from '#packages/core/random/random';
import { firingInWords } from '#reports/kit/fault-sentence';
import { armedLate, deriveChain } from '#src/batch/hunt/crash-points/derive';
import { upTo } from '#src/batch/hunt/generate/sampling';
import { adapterFaultSpace } from '#src/batch/hunt/generate/swarm';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { trimmed } from '#src/batch/hunt/shrink/guesses';
import { runProgram } from '#src/run/programs/run-program';
import { hunt, readRepro, replayRepro } from '#src/sim-api';
import { useWarmWorker } from '#test/support/warm-worker';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';
import {
  at,
  emptied,
  first,
  hitsIn,
  inRecovery,
  loadCompacting,
  recoveryPoint,
  subjectWith,
  testOf,
  window,
} from './compacting.ts';

describe('crash points', () => {
  useWarmWorker();
  before(loadCompacting);

  it('a kill falls exactly between two calls', async () => {
    const verdictAt = async (before, after) => {
      const on = { before, ...(after && { after }) };
      const spec = testOf('window', [at(on, { kind: 'kill' }, { at: 1000 })]);
      return (await runSimulated(spec)).verdict.kind;
    };
    assert.equal(await verdictAt('any', 'remove'), 'failed');
    assert.equal(await verdictAt('any', 'rename'), 'passed');
    assert.equal(await verdictAt('rename'), 'failed');
    assert.equal(await verdictAt('remove snapshot'), 'passed');
    assert.equal(await verdictAt('rename snapshot'), 'failed');
    assert.equal(await verdictAt('fsync .'), 'passed');
  });

  it('kills at each new call in turn, and the shrinker names those calls', async () => {
    const sweep = upTo(20).map((i) => at({ before: 'new', count: i + 1 }, { kind: 'kill' }));
    const spec = { ...testOf('window', sweep), time: 4 };
    const { verdict, history } = await runSimulated(spec);
    assert.equal(verdict.kind, 'failed');
    const [named] = trimmed({ ...spec, operations: [] }, history, Infinity, 0);
    const calls = named.schedule.map(({ on }) => on);
    assert.equal(new Set(calls.map((on) => JSON.stringify(on))).size, calls.length);
    assert.ok(calls.some((on) => isDeepStrictEqual(on, window)));
    const { schedule } = named;
    assert.equal((await runSimulated({ ...spec, schedule })).verdict.kind, 'failed');
  });

  it('counts the calls that are new to one node, although its peers have made them', async () => {
    const callsOf = async (node) => {
      const sweep = upTo(20).map((i) =>
        at({ before: 'new', count: i + 1, node }, { kind: 'pause' }),
      );
      const spec = { ...testOf('none', sweep), nodes: 3, clients: 3 };
      return faultWindowsOf((await runSimulated(spec)).history).flatMap(
        (one) => one.diskCalls ?? [],
      );
    };
    for (const node of ['n1', 'n3']) {
      const own = await callsOf(node);
      assert.ok(
        own.some((calls) => isDeepStrictEqual(calls, { node, ...emptied })),
        node,
      );
    }
  });

  it("a fault's sentence names the calls between which it came", async () => {
    const { history } = await runSimulated(testOf('window', [at(window, { kind: 'kill' })]));
    assert.match(
      firingInWords(faultWindowsOf(history)[0]),
      /killed \(triggered at n1 between "remove snapshot" and "rename snapshot"\)$/,
    );
  });

  it('the event log omits the calls that a kill has undone', async () => {
    const spec = testOf('window', [at(window, { kind: 'kill' }, { at: 1000 })]);
    const { events } = await runProgram({ spec, stopsAtCrash: true, logsEvents: true });
    const before = events.slice(
      0,
      events.findIndex(({ text }) => text.startsWith('killed')),
    );
    assert.equal(before.findLast(({ kind }) => kind === 'disk').text, 'removal of snapshot');
  });

  it('a kill interrupts a recovery, and observing changes nothing', async () => {
    const spec = testOf('recovery', inRecovery);
    const outcome = await runSimulated(spec, { findsPoints: true });
    assert.equal(outcome.verdict.by, 'checker');
    assert.ok(hitsIn(outcome).includes(recoveryPoint));
    assert.equal((await runSimulated(spec)).traceHash, outcome.traceHash);
  });

  it('a trigger that is armed just before its point gives the same execution', async () => {
    const spec = testOf('window', []);
    const { sightings } = await runSimulated(spec, { findsPoints: true });
    const route = { ...sightings.find(({ on }) => on.after === window.after), spec };
    const early = {
      ...spec,
      schedule: [at(window, { kind: 'kill' }, { at: route.sinceMs + 1e-5 })],
    };
    const late = armedLate(early, route, 40);
    assert.ok(late.schedule[0].at > early.schedule[0].at);
    assert.equal((await runSimulated(late)).traceHash, (await runSimulated(early)).traceHash);
  });

  it('a chain interrupts one recovery after another', async () => {
    const spec = testOf('none', [first]);
    const { sightings } = await runSimulated(spec, { findsPoints: true });
    const aims = sightings.map((point) => ({ point, kind: 'kill' }));
    const aim = aims.findLast(({ point }) => point.on.before === emptied.before);
    const others = aims.filter(({ point }) => point.name.endsWith('in recovery'));
    const space = adapterFaultSpace(subjectWith('none'), spec, ['kill']);
    const chain = deriveChain(stream(1, 'chain'), {
      aim,
      route: { ...aim.point, spec },
      others,
      space,
    });
    const { verdict, faults } = await runSimulated(chain);
    const injected = faults.filter(({ outcome }) => outcome.kind === 'installed');
    assert.equal(verdict.kind, 'passed');
    assert.ok(new Set(injected.map(({ startNs }) => startNs)).size >= 6);
  });

  it('one fsync fails, and a node that exits because of it is restarted', async () => {
    const on = { before: 'fsync snapshot-15.tmp' };
    const schedule = [
      at(on, { kind: 'disk', only: 'fsync', once: true }, { for: 100 }),
      at({ ...on, delay: 200 }, { kind: 'power-loss' }),
    ];
    const ignored = await runSimulated(testOf('fsync', schedule));
    assert.equal(ignored.verdict.kind, 'failed');
    assert.match(JSON.stringify(ignored.history), /"failed":1,/);
    assert.equal((await runSimulated(testOf('none', schedule))).verdict.kind, 'passed');
  });

  it('the same fsync fails if the target names its node, or is all', async () => {
    const on = { before: 'fsync snapshot-15.tmp', node: 'n1' };
    for (const target of ['n1', 'all']) {
      const schedule = [
        at(on, { kind: 'disk', only: 'fsync', once: true }, { for: 100, target }),
        at({ ...on, delay: 200 }, { kind: 'power-loss' }),
      ];
      assert.equal((await runSimulated(testOf('fsync', schedule))).verdict.kind, 'failed');
    }
  });

  it('a hunt finds the window, with a repro that names the point', async () => {
    await using out = await temporaryFolder();
    const limits = { runs: 100, workers: 1, shrinkBudgetMs: 0, out: out.path };
    const { failures } = await hunt({ ...subjectWith('window'), nemesis: ['kill'], ...limits });
    const repro = readRepro(failures[0].repro);
    assert.ok(
      repro.spec.schedule.some(({ on, sequence }) => on?.after === window.after && sequence),
    );
    assert.equal((await replayRepro(repro)).kind, 'same');
  });

  it('a hunt passes the fix', async () => {
    await using out = await temporaryFolder();
    const { valid, crashPoints } = await hunt({
      ...subjectWith('none'),
      runs: 28,
      workers: 1,
      out: out.path,
    });
    assert.equal(valid, true);
    assert.ok(crashPoints.filter(({ covered }) => covered.length > 0).length >= 5);
  });
});
