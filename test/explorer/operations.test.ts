import assert from 'node:assert/strict';
import { explore, scripted, send, setupWith, write } from './set-up.ts';

const names = ['n1', 'n2', 'n3'];
const reported = (members, nodes = members) =>
  nodes.map((node) => ({ type: 'members', node, members }));
const startsIn = (inputs) => inputs.filter(({ type }) => type === 'start');

describe('a replacement', () => {
  /** A world in which n3 has stored a record, has been removed, and is stopped. */
  function removed({ nodes = names, replaces = true } = {}) {
    const script = scripted({ nodes, spares: ['n9'], episode: { replaces } });
    const { act, emit, state } = script;
    const operate = (f, subject, ...effects) =>
      act({ do: 'operate', node: 'n1', f, subject }, ...effects);
    const invoke = () => act({ do: 'invoke', node: 'n1', op: { f: 'write', key: 'k', value: 1 } });
    const respond = () => emit({ type: 'respond', node: 'n1', id: state.clients.lastId });
    const remove = (node) => {
      const rest = state.nodeOf('n1').members.filter((one) => one !== node);
      operate('remove-member', node, ...reported(rest));
    };
    emit(...reported(nodes), write('n3', 'vote'), send('n3', 'n1', 'old'), send('n1', 'n3', 'old'));
    remove('n3');
    const stop = (node = 'n3') => act({ do: 'decommission', node });
    const update = () => [invoke(), respond()];
    return { ...script, operate, invoke, respond, remove, stop, update };
  }

  it('starts the node empty and without members, also after a restart', () => {
    const { operate, stop, update, inject } = removed();
    stop();
    update();
    const starts = [...operate('add-member', 'n3'), ...inject({ kind: 'kill' }, 'n3')()];
    assert.deepEqual(
      startsIn(starts).map(({ node, nodes, records }) => [node, nodes, records]),
      Array(2).fill(['n3', [], []]),
    );
  });

  it('delivers the messages of the old machine, but none for it', () => {
    const { operate, stop, update, act, state } = removed();
    const [from, to] = state.outbox.map(({ from, to, by, nth, shape }) => ({
      do: 'deliver',
      from: from.name,
      node: to.name,
      by,
      nth,
      shape,
    }));
    stop();
    update();
    operate('add-member', 'n3');
    assert.equal(act(from).at(-1).body.value, 'old');
    assert.deepEqual(act(to), []);
  });

  const unsafe = {
    'the episode does not allow it': [
      { replaces: false },
      ({ stop, update }) => [stop(), update()],
    ],
    'no update has followed the stop': [{}, ({ stop, update }) => [update(), stop()]],
    'the update began before the stop': [{}, (one) => [one.invoke(), one.stop(), one.respond()]],
    'a member counts the node again': [
      {},
      ({ stop, update, emit }) => [stop(), update(), emit(...reported(names, ['n2']))],
    ],
    'a former member still runs': [
      { nodes: [...names, 'n4'] },
      ({ stop, update, remove }) => [stop(), remove('n4'), update()],
    ],
  };
  for (const [why, [options, prepare]] of Object.entries(unsafe)) {
    it(`is skipped if ${why}`, () => {
      const script = removed(options);
      prepare(script);
      assert.ok(script.state.nodeOf('n3').isDecommissioned);
      assert.deepEqual(script.operate('add-member', 'n3'), []);
    });
  }

  it('is made by the adversary, which then delivers old messages again', () => {
    const setup = setupWith({ spares: ['n4'], episode: { replaces: true, spares: 1, ms: 10_000 } });
    const hasOldMessage = (seed) => {
      const { nodes, trace } = explore(setup, seed).state;
      const { name } = nodes.find((one) => one.wasReplaced) ?? {};
      const at = trace.findIndex(({ f, subject }) => f === 'add-member' && subject === name);
      return at >= 0 && trace.slice(at).some(({ from, by }) => from === name && by < trace[at].id);
    };
    assert.ok([1, 2, 3, 4, 5, 6, 7, 8].some(hasOldMessage));
  });
});

describe('an upgrade in an episode', () => {
  const versions = { options: { v: 1 }, upgraded: { v: 2 } };

  it('keeps the records, lasts over a restart, and is rolled back by the next one', () => {
    const { emit, inject } = scripted(versions);
    emit(write('n1', 'vote', { async: true }));
    const starts = ['upgrade', 'kill', 'upgrade'].flatMap((kind) => inject({ kind }, 'n1')());
    assert.deepEqual(
      startsIn(starts).map(({ options, records }) => [options.v, records.length]),
      [
        [2, 1],
        [2, 1],
        [1, 1],
      ],
    );
  });

  it('reaches every node, and then returns all to the first build', () => {
    const setup = setupWith({ ...versions, episode: { faults: ['upgrade'], ms: 20_000 } });
    const goesAndReturns = (seed) => {
      const builds = {};
      const states = startsIn(explore(setup, seed).steps.flat()).map(({ node, options }) => {
        builds[node] = options.v;
        return names.map((name) => builds[name]).join('');
      });
      return /222.*111/.test(states.join());
    };
    assert.ok([1, 2, 3, 4].some(goesAndReturns));
  });
});
