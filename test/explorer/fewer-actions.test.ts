import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { fewerActions } from '#src/batch/hunt/shrink/fewer-actions';
import { upTo } from './set-up.ts';

const numbered = (actions) => actions.map((action, i) => ({ ...action, id: i + 1 }));
const steps = (count) => upTo(count).map(() => ({ do: 'step', node: 'n1' }));
const idsOf = (actions) => actions.map(({ id }) => id);

/** `execute` returns the actions up to the failure, if there is one. */
async function shrunk(actions, execute, runsMax = Infinity) {
  let [best, runs] = [actions, 0];
  await fewerActions(actions, {
    timeoutMs: 1000,
    isOver: () => runs >= runsMax,
    async run(candidate) {
      runs += 1;
      const executed = execute(candidate);
      best = executed ?? best;
      return executed;
    },
  });
  return { best, runs };
}

const needing = (ids) => (actions) =>
  ids.every((id) => idsOf(actions).includes(id)) ? actions : undefined;

describe('shrinking the actions of an episode', () => {
  it('leaves exactly those that the failure needs', () =>
    fc.assert(
      fc.property(fc.subarray(upTo(41).slice(1), { minLength: 1, maxLength: 6 }), async (ids) => {
        const { best } = await shrunk(numbered(steps(40)), needing(ids));
        assert.deepEqual(idsOf(best), ids);
      }),
      { numRuns: 30 },
    ));

  it('removes the faults that make no difference, partitions too', async () => {
    const faults = ['partition', 'kill'].map((kind) => ({
      do: 'inject',
      fault: { kind },
      nodes: ['n1'],
    }));
    const heals = [1, 2].map((of) => ({ do: 'heal', of }));
    const { best } = await shrunk(numbered([...faults, ...heals, ...steps(3)]), needing([6]));
    assert.deepEqual(idsOf(best), [6]);
  });

  it('merges the time that must pass, up to an election timeout at once', async () => {
    const actions = numbered(upTo(15).map(() => ({ do: 'time', ms: 100 })));
    const lasts = (some) => (some.reduce((sum, { ms }) => sum + ms, 0) >= 1500 ? some : undefined);
    const { best } = await shrunk(actions, lasts);
    assert.deepEqual(
      best.map(({ ms }) => ms),
      [1000, 500],
    );
  });

  it('removes a kind of operation that can only go as a whole', async () => {
    const read = { do: 'invoke', node: 'n1', op: { f: 'read', key: 'k0', value: null } };
    const actions = numbered([read, ...steps(1), read, ...steps(1)]);
    const { best } = await shrunk(actions, (some) =>
      some.length % 2 === 0 ? needing([2, 4])(some) : undefined,
    );
    assert.deepEqual(idsOf(best), [2, 4]);
  });

  it('stops when the trials are over', async () => {
    assert.equal((await shrunk(numbered(steps(40)), () => undefined, 3)).runs, 3);
  });
});
