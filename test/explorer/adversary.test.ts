import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { commonStartMs } from '#src/adapter/stepped/clock';
import { FaultFreePhase } from '#src/adapter/stepped/explorer/fault-free-phase';
import { runBatch } from '#src/adapter/stepped/explorer/in-module';
import { replayOf } from '#src/adapter/stepped/explorer/policy';
import { withSeededRandom } from '#src/adapter/stepped/module';
import { episodeSchema } from '#src/system-kind/episode';
import raft from '../../examples/libraries/typescript/raft.ts';
import { drive, explore, setupWith, toyCluster, upTo, worldOf } from './set-up.ts';

const kinds = [
  'partition',
  'flapping',
  'loss',
  'reset',
  'slow-link',
  'bandwidth',
  'client-cut',
  'kill',
  'power-loss',
  'pause',
  'slow-cpu',
  'clock',
  'disk',
];

const changing = (operations, faults = []) =>
  setupWith({ operations, spares: ['n4', 'n5'], episode: { faults, spares: 2 } });

/**
 * Asserts that episodes have exactly the expected names. It runs as many as it takes to see all of
 * them, so that it depends on no rate.
 */
function assertNames(setup, namesIn, expected, fewestEpisodes = 15) {
  const seen = new Set();
  const isComplete = () => expected.every((name) => seen.has(name));
  for (let seed = 0; seed < fewestEpisodes || (seed < 2000 && !isComplete()); seed += 1)
    for (const name of namesIn(explore(setup, seed).state.trace)) seen.add(name);
  assert.deepEqual(seen, new Set(expected));
}

describe('the adversary', () => {
  it('leaves a trace that can be stored, and replays to the same inputs', async () => {
    const links = fc.constantFrom('reliable', 'fifo', 'datagram');
    await fc.assert(
      fc.property(fc.nat(), links, (seed, kind) => {
        const setup = changing(['read', 'write', 'membership', 'rejoin'], [...kinds, 'transfer']);
        setup.episode.links = kind;
        const { state, steps } = explore(setup, seed);
        const stored = JSON.stringify({ ...setup.episode, actions: state.trace });
        const { actions } = episodeSchema.parse(JSON.parse(stored));
        const replayed = drive(worldOf(setup, [], seed), replayOf(actions));
        assert.equal(JSON.stringify(replayed), JSON.stringify(steps));
      }),
      { numRuns: 30 },
    );
  });

  const faultsIn = (trace) => trace.flatMap(({ fault }) => fault?.kind ?? []);

  for (const faults of [[], ...kinds.map((kind) => [kind]), ['partition', 'kill'], kinds]) {
    it(`injects exactly the allowed faults: ${faults.join(', ') || 'none'}`, () => {
      assertNames(setupWith({ episode: { faults } }), faultsIn, faults, 8);
    });
  }

  it('invokes only the operations of the workload and its options', () => {
    const invoked = (trace) =>
      trace.flatMap(({ op }) => (op?.value === '' ? 'empty' : (op?.f ?? [])));
    const assertInvoked = (workload, workloadOptions, expected) => {
      const setup = setupWith({ workload, workloadOptions });
      const seen = new Set();
      // These nodes never respond, so that they need no state machine.
      for (let seed = 0; seed < 3 || (seed < 200 && seen.size < expected.length); seed += 1)
        for (const name of invoked(explore(setup, seed, () => []).state.trace)) seen.add(name);
      assert.deepEqual(seen, new Set(expected));
    };
    const all = { cas: true, delete: true, emptyValues: true };
    assertInvoked('register', { cas: false }, ['read', 'write']);
    assertInvoked('register', all, ['read', 'write', 'cas', 'delete', 'empty']);
    assertInvoked('counter', {}, ['read', 'add']);
    assertInvoked('set-full', {}, ['read', 'add']);
    assertInvoked('consensus', {}, ['decide']);
  });

  it('asks only for the declared transfers and membership changes', () => {
    const requestsIn = (trace) => {
      const removed = new Set();
      return trace.flatMap(({ f, subject }) => {
        if (f === 'remove-member') removed.add(subject);
        return f === 'add-member' && removed.has(subject) ? 'rejoin' : (f ?? []);
      });
    };
    const changes = ['add-member', 'remove-member'];
    assertNames(setupWith({ episode: { faults: ['kill'] } }), requestsIn, []);
    assertNames(setupWith({ episode: { faults: ['transfer'] } }), requestsIn, ['transfer']);
    assertNames(changing(['membership']), requestsIn, changes);
    assertNames(changing(['membership', 'learners']), requestsIn, [...changes, 'demote-member']);
    assertNames(changing(['membership', 'rejoin']), requestsIn, [...changes, 'rejoin']);
  });

  it('gives a node that is slow to serve its planned time after the first update', () => {
    const setup = setupWith({ rate: 10, episode: { ms: 3000, faults: ['partition', 'kill'] } });
    for (const seed of upTo(5)) {
      const serves = ({ now }) => now - commonStartMs >= 8000;
      const { clients, elapsedMs } = explore(setup, seed, toyCluster({ serves })).state;
      assert.ok(clients.updates > 0 && elapsedMs >= 11_000, `seed ${seed}: ${elapsedMs} ms`);
    }
  });

  it('ends the episode of nodes that never serve', () => {
    const { elapsedMs } = explore(setupWith(), 1, toyCluster({ serves: () => false })).state;
    assert.ok(elapsedMs <= 200_000, `${elapsedMs} ms`);
  });
});

describe('the fault-free phase', () => {
  function stalls(isServing, absent = []) {
    const state = worldOf(setupWith({ episode: { outage: { nodes: 1, kind: 'kill' } } }));
    const faultFree = new FaultFreePhase(state, absent);
    drive(state, faultFree, toyCluster({ serves: () => isServing(state) }));
    return faultFree.hasStalled;
  }

  it('stalls if no node serves', () => {
    assert.deepEqual([stalls(() => true), stalls(() => false)], [false, true]);
  });

  it('stalls if a voter lags', () => {
    // These nodes apply entries only at ticks. Without its first response, the phase waits for
    // some.
    const lagging = (applies) => {
      let responses = 0;
      const step = toyCluster({ applies });
      const state = worldOf(setupWith());
      const faultFree = new FaultFreePhase(state, []);
      const isResponse = ({ type }) => type === 'respond';
      drive(state, faultFree, (inputs) =>
        step(inputs).filter((one) => !isResponse(one) || ++responses > 1),
      );
      return faultFree.hasStalled;
    };
    assert.deepEqual([lagging(() => true), lagging((node) => node !== 'n3')], [false, true]);
  });

  it('stalls if the nodes need one that is absent', () => {
    const serves = ({ nodes }) => nodes[2].isUp;
    assert.deepEqual([stalls(serves), stalls(serves, ['n3'])], [false, true]);
  });

  async function suspectsOf(step, count) {
    const faults = ['partition', 'kill', 'power-loss', 'pause', 'clock'];
    const episode = { ms: 8000, faults, outage: { nodes: 1, kind: 'kill' } };
    const setup = setupWith({ options: { batch: 64 }, episode });
    const tasks = upTo(count).map((seed) => ({
      seed,
      profile: seed,
      hasRules: false,
      endsCalm: true,
    }));
    const batch = { setup, events: { file: 'x.yaml' }, continuesPast: [], tasks };
    const module = { step: withSeededRandom(step), copiesPayloads: false };
    return (await Array.fromAsync(runBatch(module, batch))).map(({ suspect }) => suspect?.name);
  }

  it("raises no suspicion of the README's Raft, unless its responses are dropped", async () => {
    assert.deepEqual(await suspectsOf(raft.sync, 20), Array(20).fill(undefined));
    const mute = (inputs) => raft.sync(inputs).filter(({ type }) => type !== 'respond');
    assert.deepEqual(await suspectsOf(mute, 1), ['stall']);
  });
});
