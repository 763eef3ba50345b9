import assert from 'node:assert/strict';
import { enterCommandScope } from '#packages/core/command-scope';
import { withCode } from '#packages/core/error-code';
import { SeedFailure } from '#packages/core/errors';
import { huntNotes } from '#reports/hunt/console';
import { sumOfCoverage } from '#src/batch/formats/hunt-coverage';
import { loopTestCost, runCost } from '#src/batch/hunt/generate/cost';
import { loopFoci } from '#src/batch/hunt/generate/loop/foci';
import { runUntilActive } from '#src/batch/hunt/idle-tests';
import { runInLoop } from '#src/batch/hunt/loop-modes';
import { drawTest } from '#src/batch/hunt/strategies';
import { addStepped } from '#src/systems/index';

const upTo = (length) => Array.from({ length }, (_, i) => i);

function testsOf(stepped, subject = {}, { seedsOf = () => upTo(40), ...adapter } = {}) {
  using _ = enterCommandScope();
  const declared = { name: 'steps', stepped: { command: 'x', ...stepped }, ...adapter };
  addStepped(declared, 'x.yaml', 'x.yaml');
  const hunted = { system: 'steps', stringWorkloads: ['register'], ...subject };
  return seedsOf(hunted).map((seed) => drawTest(hunted, seed));
}

const ofRound = { seedsOf: () => upTo(100) };
const outsideLoop = { seedsOf: () => upTo(20).flatMap((i) => [500 * i + 498, 500 * i + 499]) };
const inLoop = ({ sim }) => sim.stepLoop !== undefined;
const faultsOf = (tests) => tests.flatMap(({ schedule }) => schedule.map(({ fault }) => fault));

describe('the tests of stepped nodes', () => {
  it('run in the step loop, except for a bounded share of the estimated cost', () => {
    assert.ok(testsOf({}, {}, ofRound).every(inLoop));
    const others = testsOf({}, {}, outsideLoop);
    assert.ok(!others.some(inLoop));
    const cost = others.reduce((sum, one) => sum + runCost(one), 0);
    assert.ok(cost <= 0.05 * 20 * 500 * loopTestCost, `${cost}`);
  });

  it('have every focus within 100 seeds', () => {
    assert.ok(Object.values(loopFoci).reduce((sum, { turns = 1 }) => sum + turns, 0) <= 100);
  });

  it('have absences from a step to several timeouts, and few or many requests', () => {
    const tests = testsOf({}, {}, ofRound);
    const absences = tests.flatMap(({ schedule }) =>
      schedule.flatMap(({ until }) => until?.delay ?? []),
    );
    assert.ok(Math.min(...absences) === 0 && Math.max(...absences) >= 2000);
    const requests = tests.map(({ rate, time }) => rate * time);
    assert.ok(Math.max(...requests) > 6 * Math.min(...requests));
  });

  it('aim faults at each rare step', () => {
    const operations = ['read', 'write', 'transfer', 'membership'];
    const tests = testsOf(
      { operations },
      {},
      { seedsOf: () => upTo(400), events: { messages: 'etcd' } },
    );
    const events = new Set(tests.flatMap(({ schedule }) => schedule.map(({ on }) => on?.event)));
    for (const event of [
      'conflictTruncated',
      'snapshotInstalled',
      'votersChanged',
      'transferAbandoned',
      'sentUnsynced',
    ])
      assert.ok(events.has(event), event);
  });

  it('scale down to one voter only if the adapter allows it', () => {
    const fewest = (...more) => {
      const faults = faultsOf(
        testsOf({ operations: ['read', 'write', 'membership', ...more] }, {}, ofRound),
      );
      return Math.min(...faults.filter((one) => one.decommission).map((one) => one.minMembers));
    };
    assert.deepEqual([fewest(), fewest('single-voter')], [2, 1]);
  });

  it('leave the loop only for disk errors, and have only the named faults in it', () => {
    const [first] = testsOf({}, { nemesis: ['disk', 'kill'] }, { seedsOf: () => [498] });
    assert.ok(faultsOf([first]).some(({ mode }) => mode === 'error'));
    for (const kind of [
      'kill',
      'pause',
      'clock',
      'loss',
      'slow-cpu',
      'reset',
      'bandwidth',
      'disk',
    ]) {
      const tests = testsOf({}, { nemesis: [kind] });
      assert.ok(tests.every(inLoop));
      assert.deepEqual([...new Set(faultsOf(tests).map((fault) => fault.kind))], [kind]);
      assert.ok(tests.every(({ sim }) => sim.network.loss === 0));
    }
  });

  it('reorder messages, unless the node needs FIFO links', () => {
    const reorders = ({ sim }) => sim.network.transport === 'datagram';
    assert.ok(testsOf({}).some(reorders));
    assert.ok(!testsOf({ fifo: true }).some(reorders));
  });

  it('have late duplicates, unless the node needs FIFO links', () => {
    const duplicates = ({ sim }) => sim.network.lateDuplicates > 0;
    assert.ok(testsOf({}).some(duplicates));
    assert.ok(!testsOf({ fifo: true }).some(duplicates));
  });

  it('end with a minority down, unless the node has a single register', () => {
    const hasSurvivors = ({ finalChecks }) => finalChecks?.includes('survivors');
    assert.ok(testsOf({}).some(hasSurvivors));
    const workloadOptions = { activeKeys: 1, operationsPerKey: 100_000 };
    assert.ok(!testsOf({}, { workload: 'register', workloadOptions }).some(hasSurvivors));
  });

  it('often use `add` if the node declares it', () => {
    const tests = testsOf({}, { ownOperations: ['add'] }, { seedsOf: () => upTo(100) });
    assert.ok(tests.filter(({ workload }) => workload === 'counter').length > 15);
  });

  it('ask only for the membership changes that the node declares', () => {
    const changesOf = (...more) => {
      const faults = faultsOf(testsOf({ operations: ['read', 'write', ...more] }));
      return [...new Set(faults.flatMap(({ change }) => change ?? []))].sort();
    };
    assert.deepEqual(changesOf(), []);
    assert.deepEqual(changesOf('membership'), ['add', 'remove']);
    assert.deepEqual(changesOf('membership', 'learners', 'rejoin'), [
      'add',
      'demote',
      'remove',
      'restore',
    ]);
  });

  it('may end with a transfer whose target is isolated as it campaigns', () => {
    const losesSuccessor = ({ schedule }) =>
      schedule.some(({ at, on }) => at > 0 && on?.event === 'becomeCandidate');
    assert.ok(testsOf({ operations: ['read', 'write', 'transfer'] }).some(losesSuccessor));
    assert.ok(!testsOf({}).some(losesSuccessor));
  });

  it('neither wait for a leader nor aim at one if the nodes are leaderless', () => {
    const entries = testsOf({}, {}, { leaderless: true }).flatMap(({ schedule }) => schedule);
    assert.ok(entries.length > 20);
    assert.doesNotMatch(JSON.stringify(entries), /leader|candidate/i);
  });

  it('split an even cluster also if the nodes are leaderless', () => {
    const tests = testsOf({}, {}, { ...ofRound, leaderless: true });
    const even = tests.filter(({ nodes }) => nodes === 4);
    assert.ok(faultsOf(even).some(({ shape }) => shape === 'halves'));
  });

  it('have small values, unless the user asks for large ones', () => {
    const largest = (tests) => Math.max(...tests.map((one) => one.workloadOptions.valueSize ?? 0));
    const drawn = largest(testsOf({}, { workloads: ['register'] }, ofRound));
    assert.ok(drawn > 0 && drawn <= 4096, `${drawn}`);
    const fixed = { workloads: ['register'], workloadOptions: { valueSize: 9000 } };
    assert.equal(largest(testsOf({}, fixed)), 9000);
  });
});

describe('an idle test of a stepped node', () => {
  /** `isIdle` gets the seed, and how many times as long as usual its test is. */
  async function lastRun(isIdle, { probes = [], ...fixed } = {}) {
    using _ = enterCommandScope();
    addStepped({ name: 'steps', stepped: { command: 'x' } }, 'x.yaml', 'x.yaml');
    const subject = { system: 'steps', ...fixed };
    const factorOf = ({ time, seed }) => Math.round(time / drawTest(subject, seed).time);
    const { spec, fallbacks } = await runUntilActive(
      subject,
      drawTest(subject, 77),
      async (spec) => {
        const kind = isIdle(spec.seed, factorOf(spec)) ? 'idle' : 'passed';
        return { spec, outcome: { verdict: { kind }, probes } };
      },
    );
    const notes = huntNotes({ fallbacks, failures: [], undecided: 0, idle: 0 }).join();
    return { factor: factorOf(spec), stepMs: spec.sim.stepMs, notes };
  }

  it('is lengthened as far as needed if most tests are idle', async () => {
    for (const needed of [3, 9]) {
      const { factor, notes } = await lastRun((_, factor) => factor < needed);
      assert.equal(factor, needed);
      assert.match(notes, /1 test had to be lengthened/);
    }
  });

  it('stays if few tests are idle, or the user has fixed the time', async () => {
    assert.equal((await lastRun((seed) => seed === 77 || seed === 2)).factor, 1);
    assert.equal((await lastRun(() => true, { time: 2 })).factor, 1);
  });

  it('gets short steps if only those ended its stall', async () => {
    assert.equal((await lastRun(() => true, { probes: [{ kind: 'short-steps' }] })).stepMs, 1);
  });
});

describe('the mode of the step loop', () => {
  const restart = {
    entry: { fault: { kind: 'kill' } },
    outcome: { kind: 'installed' },
    resolved: ['n1'],
  };

  /** `program` gets the mode and the seed, and returns what is special about the outcome. */
  async function hunt(program, tests = 30, hasShim = true) {
    using _ = enterCommandScope();
    const [results, runs] = [[], []];
    for (const seed of upTo(tests)) {
      const run = async ({ sim: { stepLoop } }) => {
        runs.push(stepLoop);
        const usual = {
          verdict: { kind: 'passed' },
          faults: [restart],
          ends: [],
          claims: [],
          traceHash: 'a',
        };
        return { ...usual, ...program(stepLoop, seed) };
      };
      results.push(
        await runInLoop(
          { system: 'x', seed, sim: { stepLoop: {} } },
          run,
          () => hasShim,
          async () => 'a field',
        ),
      );
    }
    const { fallbacks } = results.reduce(sumOfCoverage, {});
    const notes = huntNotes({ fallbacks, failures: [], undecided: 0, idle: 0 }).join('\n');
    return { modes: results.map(({ spec }) => spec.sim.stepLoop), runs, notes };
  }

  it('is one process for a program that repeats, which few tests check', async () => {
    const { modes, runs, notes } = await hunt(() => ({}));
    assert.deepEqual(modes, Array(30).fill({}));
    assert.equal(runs.length, 34);
    assert.equal(notes, '');
  });

  it('is the shim for a stall that only its running clock ends', async () => {
    const stall = { verdict: { kind: 'failed', by: 'liveness', name: 'stall', signature: 's' } };
    const symptoms = [stall.verdict, { by: 'crash', name: 'x', signature: 'x' }];
    const modeIf = async (plain, running, frozen) =>
      (await hunt((mode) => (mode.frozenClock ? frozen : mode.shim ? running : plain), 2)).modes[1];
    assert.deepEqual(await modeIf(stall, {}, stall), { shim: true });
    for (const [plain, running, frozen] of [
      [stall, {}, {}],
      [stall, stall, stall],
      [stall, { verdict: { kind: 'undecided' } }, stall],
      [{ verdict: { ...stall.verdict, symptoms } }, {}, stall],
    ])
      assert.deepEqual(await modeIf(plain, running, frozen), {});
  });

  it('is checked late, but still checked, if all tests have very many restarts', async () => {
    const firstCheck = async (restarts) => {
      const { runs } = await hunt(() => ({ faults: Array(restarts).fill(restart) }));
      return runs.findIndex(({ isolated }) => isolated);
    };
    assert.deepEqual([await firstCheck(15), await firstCheck(16)], [1, 19]);
  });

  it('is checked in tests with few restarts, or else a little later', async () => {
    const isolatedAt = async (cheapSeed) => {
      const many = { faults: Array(9).fill(restart) };
      const { runs } = await hunt((_, seed) => seed !== cheapSeed && many, 10);
      return runs.findLastIndex(({ isolated }) => isolated) - 2;
    };
    assert.deepEqual([await isolatedAt(4), await isolatedAt(undefined)], [4, 8]);
  });

  it('is a process for each start once globals have shown, also in a later test', async () => {
    const { modes, notes } = await hunt(
      ({ isolated }, seed) => seed > 0 && !isolated && { traceHash: 'b' },
    );
    assert.deepEqual(modes.slice(2), Array(28).fill({ isolated: true }));
    assert.match(notes, /^28 tests ran with a process for each.*times as long.*globals; keep/);
  });

  it('is the shim for a program that does not repeat, and then isolates some tests', async () => {
    let runs = 0;
    const { modes, notes } = await hunt(() => ({ traceHash: `${runs++}` }));
    assert.ok(modes.every(({ shim }) => shim));
    assert.equal(modes.filter(({ isolated }) => isolated).length, 4);
    assert.match(notes, /^30 tests ran in the simulated runtime.*times as long.*from `seed`/);
    assert.match(notes, /the first effect that differs between two runs: a field/);
  });

  it('is reported as unrepeatable on a platform without the shim', async () => {
    let runs = 0;
    const { notes } = await hunt(() => ({ traceHash: `${runs++}` }), 3, false);
    assert.match(notes, /^3 tests ran as ordinary processes and will not repeat.*Linux container/);
    assert.equal((await hunt(() => ({}), 3, false)).notes, '');
  });

  it('does not blame a node for what an earlier test left in its process', async () => {
    const failed = { kind: 'failed', by: 'crash', name: 'x', signature: 'crash: x' };
    const { modes } = await hunt(
      ({ isolated }, seed) => seed === 5 && !isolated && { verdict: failed, traceHash: 'b' },
      6,
    );
    assert.deepEqual(modes.slice(4), [{}, { isolated: true }]);
  });

  it('is the simulated runtime for a module that only it can load', async () => {
    const { modes, notes } = await hunt(({ shim }) => {
      if (!shim) throw withCode('exited-at-start', new SeedFailure('enum'));
    }, 2);
    assert.ok(modes.every(({ shim }) => shim));
    assert.match(notes, /does not start as an ordinary process/);
  });
});
