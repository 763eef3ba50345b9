import assert from 'node:assert/strict';
import { enterCommandScope } from '#packages/core/command-scope';
import { SeedFailure } from '#packages/core/errors';
import { huntNotes } from '#reports/hunt/console';
import { sumOfCoverage } from '#src/batch/formats/hunt-coverage';
import { agendaOf, seedOfTurn } from '#src/batch/hunt/generate/plan';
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

const ofRound = { seedsOf: (hunted) => upTo(agendaOf(hunted, 'sim').round.length).map(seedOfTurn) };
const inLoop = ({ sim }) => sim.stepLoop !== undefined;
const faultsOf = (tests) => tests.flatMap(({ schedule }) => schedule.map(({ fault }) => fault));

describe('the tests of stepped nodes', () => {
  it('run in the step loop, except for a fixed share that has every other situation', () => {
    const tests = testsOf({}, {}, { seedsOf: () => upTo(500) });
    assert.deepEqual(
      tests.filter((one) => !inLoop(one)).map(({ seed }) => seed),
      [497, 498, 499],
    );
    const others = testsOf({}, {}, ofRound);
    assert.ok(!others.some(inLoop));
    assert.equal(new Set(others.map(({ focus }) => focus)).size, others.length);
    assert.ok(others.some(({ focus }) => focus === 'double-restart'));
  });

  it('leave the loop for faults that it lacks, and have only the named ones in it', () => {
    assert.ok(!testsOf({}, { nemesis: ['disk', 'kill'] }).some(inLoop));
    for (const kind of ['kill', 'pause', 'clock', 'loss']) {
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
    assert.ok(entries.every(({ on, until, target }) => !on && !until && target !== 'leader'));
  });

  it('have small values, unless the user asks for large ones', () => {
    const largest = (tests) => Math.max(...tests.map((one) => one.workloadOptions.valueSize ?? 0));
    const drawn = largest(testsOf({}, { workloads: ['register'] }, ofRound));
    assert.ok(drawn > 0 && drawn <= 4096, `${drawn}`);
    const fixed = { workloads: ['register'], workloadOptions: { valueSize: 9000 } };
    assert.equal(largest(testsOf({}, fixed)), 9000);
  });
});

describe('the mode of the step loop', () => {
  const restart = {
    entry: { fault: { kind: 'kill' } },
    outcome: { kind: 'installed' },
    resolved: ['n1'],
  };

  /** `program` gets the mode and the seed, and returns what is special about the outcome. */
  async function hunt(program, tests = 30) {
    using _ = enterCommandScope();
    const [results, runs] = [[], []];
    for (const seed of upTo(tests)) {
      const run = async ({ sim: { stepLoop } }) => {
        runs.push(stepLoop);
        const usual = { verdict: { kind: 'passed' }, faults: [restart], ends: [], traceHash: 'a' };
        return { ...usual, ...program(stepLoop, seed) };
      };
      results.push(await runInLoop({ system: 'x', seed, sim: { stepLoop: {} } }, run));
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
      if (!shim) throw new SeedFailure('the stepped program exited at its start: enum');
    }, 2);
    assert.ok(modes.every(({ shim }) => shim));
    assert.match(notes, /does not start as an ordinary process/);
  });
});
