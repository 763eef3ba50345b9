/** Searches of small programs, each in its own process. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { enterCommandScope } from '#packages/core/command-scope';
import { runInLanes } from '#src/adapter/stepped/explorer/lanes';
import { SearchRunner } from '#src/adapter/stepped/explorer/search-runner';
import { Session } from '#src/adapter/stepped/explorer/session';
import { workloadIn } from '#src/adapter/stepped/explorer/workloads';
import { steppedSystem } from '#src/adapter/stepped/system';
import { useBudgetClock } from '#src/batch/budget-clock';
import { shrinkEpisode, withNeededLosses } from '#src/batch/hunt/shrink/episode';
import { shrinkFailure } from '#src/batch/hunt/shrink/shrink-failure';
import { drawTest } from '#src/batch/hunt/strategies';
import { explorerFor, named } from '#src/run/loop/run-stepped';
import { addStepped } from '#src/systems/index';
import { setupWith } from './set-up.ts';

describe('a search of a program', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-search-'));
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  /** Returns the arguments that declare the program. */
  function adapterOf(source, stepped) {
    writeFileSync(join(folder, 'node.mjs'), source);
    return [{ name: 'small', stepped, electionTimeoutMs: 1000 }, join(folder, 'small.yaml')];
  }

  /** Of three episodes, only the first has a request. */
  async function suspicionsOf(adapter) {
    using _ = enterCommandScope();
    using runner = new SearchRunner(steppedSystem(...adapter), setupWith(), undefined, []);
    const request = { do: 'invoke', id: 2, node: 'n1', op: { f: 'read', key: '0', value: null } };
    const wait = (id) => ({ do: 'time', id, ms: 100 });
    const tasks = [request, wait(2), wait(2)].map((action, seed) => ({
      seed,
      profile: 1,
      hasRules: false,
      actions: [wait(1), action, wait(3)],
    }));
    await runner.abilities();
    return (await runner.run(tasks)).map(({ suspect }) => suspect?.name);
  }

  const withClusters = (onInputs = '') => {
    const source = `import { createInterface } from 'node:readline';
      for await (const line of createInterface({ input: process.stdin })) {
        const inputs = JSON.parse(line);
        ${onInputs}
        const asking = inputs.filter((one) => one.type === 'start' && 'cluster' in one);
        console.log(JSON.stringify(asking.map(({ node }) => ({ type: 'clusters', node }))));
      }`;
    return adapterOf(source, { command: [process.execPath, 'node.mjs'] });
  };

  it('suspects only the episode that has crashed a process of several clusters', async () => {
    const adapter = withClusters(
      "if (inputs.some(({ type }) => type === 'request')) process.exit(1);",
    );
    assert.deepEqual(await suspicionsOf(adapter), ['crash']);
  });

  it('gives each episode among others the result that it has alone', async () => {
    using _ = enterCommandScope();
    const { program, sources } = steppedSystem(...withClusters());
    using session = new Session(program, undefined);
    const setup = setupWith({ episode: { faults: ['kill', 'partition'] } });
    const shared = { setup, workload: workloadIn(setup), rules: { sources, continuesPast: [] } };
    const tasks = Array.from({ length: 12 }, (_, seed) => ({
      seed,
      profile: seed,
      endsCalm: false,
    }));
    assert.deepEqual(
      await runInLanes(session, shared, tasks, 4),
      await runInLanes(session, shared, tasks, 1),
    );
  });

  it('suspects the episode in which a module has printed a fatal line', async () => {
    const source = `export default (inputs) => {
      if (inputs.some(({ type }) => type === 'request')) console.error('FATAL the log has a gap');
      return [];
    };`;
    const adapter = adapterOf(source, { module: './node.mjs' });
    assert.deepEqual(await suspicionsOf(adapter), ['fatal line', undefined, undefined]);
  });

  /** Returns a test of a program that crashes in its third start, with these actions. */
  function thirdStart(actions, otherEffects = '[]') {
    const source = `export default (inputs) =>
      inputs.flatMap(({ type, node, records, now }) => {
        if (type !== 'start') return [];
        if (records.length === 2) return { type: 'panic', node, text: 'third start' };
        return [{ type: 'write', node, record: 1 }, ...${otherEffects}];
      });`;
    const [adapter, file] = adapterOf(source, { module: './node.mjs' });
    addStepped(adapter, file, file);
    const drawn = drawTest({ system: 'small' }, 1);
    return { ...drawn, episode: { ...drawn.episode, faults, actions } };
  }

  const faults = ['kill', 'power-loss'];
  const restarts = faults.flatMap((kind, i) => [
    { do: 'inject', id: 2 * i + 1, fault: { kind, unsynced: 'lost' }, nodes: ['n1'] },
    { do: 'heal', id: 2 * i + 2, of: 2 * i + 1 },
  ]);
  const afterWaits = (length) => [
    ...Array.from({ length }, (_, i) => ({ do: 'time', id: 10 + i, ms: 1 })),
    ...restarts,
  ];

  async function shrunk(failed, isQuickOver = () => false) {
    let spec = failed;
    await shrinkEpisode({
      smallest: () => ({ spec, outcome: { history: [] } }),
      async fails(smaller) {
        const crashes = smaller.episode.actions.filter(({ fault }) => faults.includes(fault?.kind));
        if (crashes.length < 2) return false;
        spec = smaller;
        return true;
      },
      isOver: () => false,
      isQuickOver,
    });
    return spec.episode;
  }

  it('shrinks a failure to one kind of fault, although it needs both of its faults', async () => {
    using _ = enterCommandScope();
    const { actions } = await shrunk(thirdStart(restarts));
    const kinds = actions.flatMap(({ fault }) => fault?.kind ?? []);
    assert.deepEqual([kinds.length, new Set(kinds).size], [2, 1]);
  });

  it('removes each needless fault, even if the quick checks have no time', async () => {
    using _ = enterCommandScope();
    const needless = [{ kind: 'pause' }, { kind: 'clock', offsetMs: 5 }, { kind: 'partition' }].map(
      (fault, i) => ({ do: 'inject', id: 5 + i, fault, nodes: ['n2'] }),
    );
    const { actions } = await shrunk(thirdStart([...needless, ...restarts]), () => true);
    assert.deepEqual(
      actions.flatMap(({ fault }) => fault?.kind ?? []),
      faults,
    );
  });

  it('finds the links whose lost messages a failure needs', async () => {
    using _ = enterCommandScope();
    // Every node greets all others. n2 crashes at its first tick, unless n1's or n3's has arrived.
    const source = `let isGreeted;
    export default (inputs) =>
      inputs.flatMap(({ type, node, nodes, from }) => {
        if (type === 'start') {
          isGreeted = false;
          return nodes.filter((to) => to !== node).map((to) => ({ type: 'send', node, to, body: 1 }));
        }
        isGreeted ||= node === 'n2' && ['n1', 'n3'].includes(from);
        const isDue = type === 'tick' && node === 'n2' && !isGreeted;
        return isDue ? { type: 'panic', node, text: 'alone' } : [];
      });`;
    const [adapter, file] = adapterOf(source, { module: './node.mjs' });
    addStepped(adapter, file, file);
    const drawn = drawTest({ system: 'small', nodes: 4 }, 1);
    const actions = [{ do: 'time', id: 1, ms: 1000 }];
    const test = { ...drawn, episode: { ...drawn.episode, links: 'datagram', actions } };
    const found = await withNeededLosses(test, () => false);
    assert.deepEqual(found.episode.neededLosses.links, [
      ['n1', 'n2'],
      ['n3', 'n2'],
    ]);
    assert.equal(await withNeededLosses(test, () => true), test);
  });

  it('begins with a shorter episode if goroutines stall in a long one', async () => {
    using _ = enterCommandScope();
    const test = thirdStart(afterWaits(400));
    let checks = 0;
    const { seed, actions } = await shrunk(
      {
        ...test,
        sim: { ...test.sim, goroutines: { stalls: 0.5 } },
        episode: { ...test.episode, suspicion: 'crash' },
      },
      () => ++checks > 1,
    );
    assert.notEqual(seed, test.episode.seed);
    assert.ok(actions.length < 400, `${actions.length} actions`);
  });

  it('keeps what the quick checks have removed when their time is up', async () => {
    using _scope = enterCommandScope();
    let nowMs = 0;
    using _clock = useBudgetClock({ nowMs: () => ++nowMs, after: () => undefined });
    const verdict = { kind: 'failed', by: 'crash', name: 'x', explanation: '', stepKind: 'x' };
    const outcome = { verdict, history: [], traceHash: 'h' };
    const run = async () => outcome;
    const { spec } = await shrinkFailure(
      { spec: thirdStart(afterWaits(400)), outcome },
      { run, record: run, runsPerCandidate: 1 },
      { budgetMs: 21 },
    );
    assert.ok(spec.episode.actions.length < 400, `${spec.episode.actions.length} actions`);
  });

  it('gives a variation as many new episodes with timers as without', async () => {
    async function searched(otherEffects) {
      using _ = enterCommandScope();
      const test = thirdStart([], otherEffects);
      const episode = { ...test.episode, ms: 1, faults: [], search: { episodes: 4, like: [] } };
      const explorer = await explorerFor(test);
      return (await explorer.search(named({ ...test, episode }), episode)).explored.episodes;
    }
    assert.equal(await searched('[]'), 4 + 16);
    assert.equal(await searched("[{ type: 'timer', node, at: now + 5 }]"), 4 + 4);
  });
});
