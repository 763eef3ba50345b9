import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { ownedProcesses, type ProcessControl } from '#src/cluster/owned-processes';

/** A fake process with a real one's state transitions. `fails` makes the next start fail. */
function memoryProcess() {
  const state = { is: 'up' as 'up' | 'paused' | 'down', fails: false, starts: 0 };
  const turn = () => new Promise((resolve) => setImmediate(resolve));
  const control: ProcessControl = {
    get pid() {
      return state.is === 'down' ? undefined : 100 + state.starts;
    },
    kill: async () => {
      await turn();
      state.is = 'down';
    },
    pause: async () => {
      await turn();
      if (state.is === 'down') throw new Error('nothing to pause');
      state.is = 'paused';
    },
    resume: async () => {
      await turn();
      if (state.is === 'paused') state.is = 'up';
    },
    ensureUp: async () => {
      await turn();
      if (state.is !== 'down') return;
      if (state.fails) throw new Error('does not come up');
      state.starts += 1;
      state.is = 'up';
    },
  };
  return { control, state };
}

function setUp() {
  const one = memoryProcess();
  const two = memoryProcess();
  const processes = ownedProcesses(
    new Map([
      ['n1', one.control],
      ['n2', two.control],
    ]),
  );
  return { processes, one: one.state, two: two.state };
}

describe('processes owned by faults', () => {
  it('are killed, and restarted on release', async () => {
    const { processes, one, two } = setUp();
    assert.equal(await processes.kill('a', 'n1'), 'pid 100 is gone');
    assert.equal(await processes.kill('a', 'n1'), 'was not running');
    assert.deepEqual([one.is, two.is], ['down', 'up']);
    await processes.release('a');
    await processes.release('a');
    assert.deepEqual([one.is, one.starts], ['up', 1]);
  });

  it('are paused, and resumed on release', async () => {
    const { processes, one } = setUp();
    assert.equal(await processes.pause('a', 'n1'), 'pid 100 is stopped');
    assert.equal(one.is, 'paused');
    await processes.release('a');
    assert.deepEqual([one.is, one.starts], ['up', 0]);
  });

  it('call onReleased after the release takes effect', async () => {
    const { control, state } = memoryProcess();
    const seen: unknown[] = [];
    const onReleased = async (node: string): Promise<void> => {
      seen.push([node, state.is]);
    };
    const processes = ownedProcesses(new Map([['n1', control]]), 'none', onReleased);
    await processes.pause('a', 'n1');
    assert.deepEqual(seen, []);
    await processes.release('a');
    assert.deepEqual(seen, [['n1', 'up']]);
  });

  it('stay down until every owner releases them', async () => {
    const { processes, one } = setUp();
    await processes.kill('a', 'n1');
    await processes.kill('b', 'n1');
    await processes.release('a');
    assert.equal(one.is, 'down');
    await processes.release('b');
    assert.equal(one.is, 'up');
  });

  it('restart paused if another fault still pauses them', async () => {
    const { processes, one } = setUp();
    await processes.pause('a', 'n1');
    await processes.kill('b', 'n1');
    assert.equal(one.is, 'down');
    await processes.release('b');
    assert.equal(one.is, 'paused');
    await processes.release('a');
    assert.equal(one.is, 'up');
  });

  it('retry a failed restart on the next release', async () => {
    const { processes, one } = setUp();
    await processes.kill('a', 'n1');
    one.fails = true;
    await assert.rejects(processes.release('a'), /does not come up/);
    one.fails = false;
    await processes.release('a');
    assert.equal(one.is, 'up');
  });

  it('converge to the state of the active faults under any interleaving', async () => {
    const action = fc.record({
      owner: fc.constantFrom('a', 'b', 'c'),
      what: fc.constantFrom('kill', 'pause', 'release'),
    });
    await fc.assert(
      fc.property(fc.array(action, { maxLength: 12 }), async (actions) => {
        const { processes, one, two } = setUp();
        const wants = new Map<string, string[]>();
        const pending = actions.map(({ owner, what }) => {
          if (what === 'release') {
            wants.delete(owner);
            return processes.release(owner);
          }
          wants.set(owner, [...(wants.get(owner) ?? []), what]);
          return what === 'kill' ? processes.kill(owner, 'n1') : processes.pause(owner, 'n1');
        });
        await Promise.all(pending);
        const all = [...wants.values()].flat();
        const expected = all.includes('kill') ? 'down' : all.includes('pause') ? 'paused' : 'up';
        assert.deepEqual([one.is, two.is], [expected, 'up']);
      }),
    );
  });
});
