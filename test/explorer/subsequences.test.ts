import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { replayOf } from '#src/adapter/stepped/explorer/policy';
import { drive, explore, setupWith, worldOf } from './set-up.ts';

const faults = ['kill', 'power-loss', 'pause', 'slow-link'];

/**
 * Replays subsequences of the adversary's episodes. `watch` returns an observer, which asserts the
 * property and calls `count` each time.
 */
async function forSubsequences(setup, watch) {
  let checks = 0;
  const keeps = fc.array(fc.nat(5), { minLength: 20, maxLength: 40 });
  await fc.assert(
    fc.property(fc.nat(), keeps, (seed, kept) => {
      const actions = explore(setup, seed).state.trace.filter((_, i) => kept[i % kept.length] < 5);
      const observers = [];
      const state = worldOf(setup, observers, seed);
      observers.push(watch(() => (checks += 1), state));
      drive(state, replayOf(actions));
    }),
    { numRuns: 30 },
  );
  assert.ok(checks > 0);
}

const linkOf = ({ from, to }) => `${from.name} ${to.name}`;

describe('any subsequence of an episode', () => {
  it('neither reorders nor duplicates messages on fifo links', async () => {
    const episode = { links: 'fifo', faults: [...faults, 'partition', 'loss'] };
    await forSubsequences(setupWith({ episode }), (count) => {
      const last = new Map();
      return {
        delivered(message) {
          const { number } = message.body.value;
          assert.ok(number > (last.get(linkOf(message)) ?? 0));
          last.set(linkOf(message), number);
          count();
        },
      };
    });
  });

  it('loses messages on reliable links only when their recipient restarts', async () => {
    await forSubsequences(setupWith({ episode: { links: 'reliable', faults } }), (count) => {
      let inFlight = [];
      return {
        sent: (message) => inFlight.push(message),
        started: (node) => (inFlight = inFlight.filter(({ to }) => to !== node)),
        delivered(message) {
          assert.ok(inFlight.find((one) => linkOf(one) === linkOf(message)) === message);
          inFlight = inFlight.filter((one) => one !== message);
          count();
        },
      };
    });
  });

  it('delivers no message across a partition', async () => {
    const crosses = ({ fault: { cuts, direction = 'both' }, nodes }, { from, node }) => {
      if (cuts) return cuts.some(([a, b]) => a === from && b === node);
      const isOutgoing = nodes.includes(from);
      return isOutgoing !== nodes.includes(node) && direction !== (isOutgoing ? 'in' : 'out');
    };
    // A queued message has already arrived, so the actions count, and not the inputs.
    const episode = { faults: ['partition'] };
    await forSubsequences(setupWith({ episode }), (count, { trace }) => {
      const partitions = new Map();
      let position = 0;
      return {
        timed() {
          for (; position < trace.length; position += 1) {
            const action = trace[position];
            if (action.do === 'inject') partitions.set(action.id, action);
            if (action.do === 'heal') partitions.delete(action.of);
            if (action.do !== 'deliver' || partitions.size === 0) continue;
            assert.ok(!partitions.values().some((one) => crosses(one, action)));
            count();
          }
        },
      };
    });
  });

  it('leaves at least two voters', async () => {
    const operations = ['read', 'write', 'membership', 'learners', 'rejoin'];
    const setup = setupWith({ operations, spares: ['n4', 'n5'], episode: { faults, spares: 2 } });
    await forSubsequences(setup, (count) => {
      const [joined, left] = [new Set(setup.nodes), new Set()];
      return {
        requested({ f, subject }) {
          (f === 'add-member' ? joined : left).add(subject);
          assert.ok(joined.difference(left).size >= 2);
          if (left.size > 0) count();
        },
      };
    });
  });
});
