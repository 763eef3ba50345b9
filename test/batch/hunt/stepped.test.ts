import assert from 'node:assert/strict';
import { enterCommandScope } from '#packages/core/command-scope';
import { withCode } from '#packages/core/error-code';
import { SeedFailure } from '#packages/core/errors';
import { excuse, excused, excusesOf } from '#packages/core/excuse';
import { modeOf } from '#packages/core/stepped-modes';
import { huntNotes } from '#reports/hunt/console';
import { sumOfCoverage } from '#src/batch/formats/hunt-coverage';
import { attemptInLoop } from '#src/batch/hunt/loop-attempt';
import { requiredClaims } from '#src/batch/hunt/situations/claims';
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
const inLoop = ({ sim }) => sim.stepLoop !== undefined;
const faultsOf = (tests) => tests.flatMap(({ schedule }) => schedule.map(({ fault }) => fault));
const distinct = (tests, partOf) => new Set(tests.flatMap(partOf));
const isEpisode = ({ episode }) => episode !== undefined;

describe('the tests of stepped nodes', () => {
  it('are all searches of the explorer', () => {
    const tests = testsOf({}, {}, { seedsOf: () => [...upTo(100), 498, 499, 500, 998, 999] });
    assert.ok(tests.every((one) => inLoop(one) && one.episode.search.episodes > 0));
  });

  it('are reported as not searched if the explorer cannot model them', () => {
    using _ = enterCommandScope();
    addStepped({ name: 'steps', stepped: { command: 'x' } }, 'x.yaml', 'x.yaml');
    const required = (subject) =>
      requiredClaims({ system: 'steps', ...subject }, 'sim').map((c) => c.name);
    assert.ok(required({ closedLoop: true }).includes('search'));
    assert.ok(!required({}).includes('search') && !required({}).includes('disk-errors'));
  });

  it('include even clusters, unless the user or the adapter has named the sizes', () => {
    const sizesOf = (tests) => distinct(tests, ({ nodes }) => nodes);
    assert.deepEqual(sizesOf(testsOf({})), new Set([3, 4, 5]));
    assert.deepEqual(sizesOf(testsOf({}, { nodes: 3 })), new Set([3]));
    assert.deepEqual(sizesOf(testsOf({}, {}, { hunt: { nodes: [3, 7] } })), new Set([3, 7]));
  });

  it('allow only the named faults, and lose messages only if one of them does', () => {
    for (const [links, kinds] of Object.entries({
      reliable: ['kill', 'pause', 'clock', 'slow-cpu', 'bandwidth', 'disk'],
      fifo: ['loss', 'reset'],
    })) {
      for (const kind of kinds) {
        const tests = testsOf({}, { nemesis: [kind] });
        assert.deepEqual(
          distinct(tests, ({ episode }) => episode.faults),
          new Set([kind]),
        );
        assert.deepEqual(
          distinct(tests, ({ episode }) => episode.links),
          new Set([links]),
        );
      }
    }
  });

  it('have no fault that the adapter excludes, not even in their outage', () => {
    const kindsIn = ({ episode }) => [...episode.faults, episode.outage?.kind];
    const crashesOf = (adapter) =>
      distinct(testsOf({}, {}, adapter), kindsIn).intersection(new Set(['kill', 'power-loss']));
    assert.equal(crashesOf({}).size, 2);
    assert.deepEqual(crashesOf({ excludeFaults: ['power-loss'] }), new Set(['kill']));
    assert.deepEqual(crashesOf({ excludeFaults: ['kill'] }), new Set());
  });

  it('reorder and duplicate messages, unless the node needs FIFO links', () => {
    const hasDatagrams = ({ episode }) => episode.links === 'datagram';
    assert.ok(testsOf({}).some(hasDatagrams));
    assert.ok(!testsOf({ fifo: true }).some(hasDatagrams));
  });

  it('end with a minority down, unless the node has a single register', () => {
    const hasSurvivors = ({ finalChecks }) => finalChecks?.includes('survivors');
    const tests = testsOf({}, { nodes: 5 }).filter(hasSurvivors);
    assert.deepEqual(
      distinct(tests, ({ episode }) => episode.outage.nodes),
      new Set([2]),
    );
    const workloadOptions = { activeKeys: 1, operationsPerKey: 100_000 };
    assert.ok(!testsOf({}, { workload: 'register', workloadOptions }).some(hasSurvivors));
  });

  it('use the workloads and operations that the node declares', () => {
    const declaring = (...more) =>
      testsOf({ operations: ['read', 'write', ...more] }, { ownOperations: more });
    const workloadsOf = (tests) => distinct(tests, ({ workload }) => workload);
    assert.deepEqual(workloadsOf(declaring()), new Set(['register']));
    assert.deepEqual(
      workloadsOf(declaring('add', 'append')),
      new Set(['register', 'counter', 'set-full']),
    );
    for (const f of ['cas', 'delete']) {
      const uses = ({ workloadOptions }) => workloadOptions[f];
      assert.deepEqual(distinct(declaring(), uses), new Set([false]));
      assert.ok(declaring(f).some(uses));
    }
  });

  it('have transfers and spare nodes only if the node declares them', () => {
    const abilitiesOf = (...more) => {
      const episodes = testsOf({ operations: ['read', 'write', ...more] }).map(
        ({ episode }) => episode,
      );
      return [
        episodes.some(({ faults }) => faults.includes('transfer')),
        episodes.some(({ spares }) => spares > 0),
      ];
    };
    assert.deepEqual(abilitiesOf(), [false, false]);
    assert.deepEqual(abilitiesOf('transfer'), [true, false]);
    assert.deepEqual(abilitiesOf('membership'), [false, true]);
  });

  it('include even clusters, also if the nodes are leaderless', () => {
    for (const leaderless of [false, true])
      assert.ok(testsOf({}, {}, { ...ofRound, leaderless }).some(({ nodes }) => nodes === 4));
  });

  it('have small values, unless the user asks for large ones', () => {
    const largest = (tests) => Math.max(...tests.map((one) => one.workloadOptions.valueSize ?? 0));
    const drawn = largest(testsOf({}, { workloads: ['register'] }, ofRound));
    assert.ok(drawn > 0 && drawn <= 4096, `${drawn}`);
    const fixed = { workloads: ['register'], workloadOptions: { valueSize: 9000 } };
    assert.equal(largest(testsOf({}, fixed)), 9000);
  });

  it('keep what the user has fixed', () => {
    const fixed = { nodes: 7, clients: 2, rate: 11, time: 9, opTimeoutMs: 321 };
    for (const { nodes, clients, rate, time, opTimeoutMs, longOpTimeoutMs, episode } of testsOf(
      {},
      fixed,
    )) {
      assert.deepEqual({ nodes, clients, rate, time, opTimeoutMs }, fixed);
      assert.deepEqual([episode.ms, longOpTimeoutMs], [9000, undefined]);
    }
  });

  for (const [name, subject] of Object.entries({
    'a weak model': { consistencyModels: ['sequential'] },
    'another workload': { workload: 'set' },
    'an option that episodes do not follow': {
      workload: 'register',
      workloadOptions: { dedicatedReaders: true },
    },
    'fixed network options': { sim: { network: { loss: 0.1 } } },
  })) {
    it(`have schedules instead of episodes for ${name}`, () => {
      const tests = testsOf({ operations: ['read', 'write', 'cas', 'append'] }, subject, {
        seedsOf: () => upTo(10),
      });
      assert.ok(!tests.some(isEpisode));
      assert.ok(faultsOf(tests).length > 0);
    });
  }
});

describe('the host of a stepped program', () => {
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
        await attemptInLoop(
          { system: 'x', seed, sim: { stepLoop: {} } },
          run,
          () => hasShim,
          async () => 'a field',
        ),
      );
    }
    const { fallbacks } = results.reduce(sumOfCoverage, {});
    const notes = huntNotes({ fallbacks, failures: [], undecided: 0, idle: 0 }).join('\n');
    return { modes: results.map(({ spec }) => spec.sim.stepLoop), results, runs, notes };
  }

  it('is one process for a program that repeats, which few tests check', async () => {
    const { modes, runs, notes } = await hunt(() => ({}));
    assert.deepEqual(modes, Array(30).fill({}));
    assert.equal(runs.length, 33);
    assert.equal(notes, '');
  });

  it('follows from what a comparison of the hosts shows', async () => {
    const stall = { verdict: { kind: 'failed', by: 'liveness', name: 'stall', signature: 's' } };
    const differs = ({ isolated }) => ({ traceHash: isolated ? 'own' : 'shared' });
    let count = 0;
    // The program, the host of its first test and of its second, and the excuses of the first.
    const table = [
      [() => ({}), 'shared', 'shared', []],
      [(mode) => ({ ...differs(mode), ends: [{}] }), 'isolated', 'shared', []],
      [differs, 'isolated', 'isolated', []],
      [(mode) => (mode.shim && !mode.frozenClock ? {} : stall), 'shim', 'shim', ['real-clock']],
      [
        (mode) => (mode.shim ? {} : { ...stall, traceHash: ++count }),
        'shim',
        'shim',
        ['unrepeated-failure'],
      ],
    ];
    for (const [program, ...expected] of table) {
      const { results } = await hunt(program, 2);
      const hosts = results.map(({ spec }) => modeOf(spec).host);
      const excuses = results[0].outcome.claims.flatMap((one) => excusesOf(one.observation));
      assert.deepEqual([...hosts, [...new Set(excuses.map(({ name }) => name))]], expected);
    }
  });

  it('is the simulated runtime for a stall that only its running clock ends', async () => {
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

  it('is isolated if only a process for each start ends a stall, however late', async () => {
    using _ = enterCommandScope();
    const stall = { by: 'liveness', name: 'stall', signature: 's' };
    const stalled = { kind: 'failed', ...stall, symptoms: [stall], duringNs: [1e9, 60e9] };
    // Both hosts have the same execution until 30 s.
    const run = async ({ sim }, { endsAtNs = Infinity } = {}) => {
      const recovers = sim.stepLoop.isolated && endsAtNs > 30e9;
      const verdict = recovers ? { kind: 'passed' } : stalled;
      return { verdict, faults: [], ends: [], claims: [], traceHash: verdict.kind };
    };
    const spec = { system: 'raft', systemOptions: {}, seed: 1, sim: { stepLoop: {} } };
    const ran = await attemptInLoop(
      spec,
      run,
      () => true,
      async () => undefined,
    );
    assert.deepEqual([modeOf(ran.spec).host, ran.outcome.verdict.kind], ['isolated', 'passed']);
  });

  it('is checked in the first test, however many restarts that has', async () => {
    const { runs } = await hunt(() => ({ faults: Array(40).fill(restart) }), 2);
    assert.deepEqual(runs, [{}, { isolated: true }, {}]);
  });

  it('is checked at once if a test fails', async () => {
    const verdict = { kind: 'failed', by: 'crash', name: 'x', signature: 'x' };
    const { runs } = await hunt((_, seed) => seed === 1 && { verdict }, 2);
    assert.deepEqual(runs.slice(2), [{}, { isolated: true }]);
  });

  it('is checked in tests with few restarts, or else a little later', async () => {
    const isolatedAt = async (cheapSeed) => {
      const many = { faults: Array(9).fill(restart) };
      const { runs } = await hunt((_, seed) => seed !== cheapSeed && many, 12);
      return runs.findLastIndex(({ isolated }) => isolated) - 2;
    };
    assert.deepEqual([await isolatedAt(6), await isolatedAt(undefined)], [6, 10]);
  });

  it('is a process for each start once globals have shown, also in a later test', async () => {
    const { modes, notes } = await hunt(
      ({ isolated }, seed) => seed > 0 && !isolated && { traceHash: 'b' },
    );
    assert.deepEqual(modes.slice(4), Array(26).fill({ isolated: true }));
    assert.match(notes, /^26 tests ran with a process for each.*times as long.*globals; keep/);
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
      if (!shim) throw withCode('exited-at-start', new SeedFailure('enum\n  at node.ts'));
    }, 2);
    assert.ok(modes.every(({ shim }) => shim));
    assert.match(notes, /does not start as an ordinary process: enum$/);
  });

  it('is a process for each start in a test that has excused the cleanup of a node', async () => {
    const claims = [{ observation: excused([excuse('crash-cleanup', 'n1')]) }];
    const { modes } = await hunt(({ isolated }, seed) => seed === 1 && !isolated && { claims }, 3);
    assert.deepEqual(modes, [{}, { isolated: true }, {}]);
  });
});
