import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { effectsIn } from '#src/adapter/stepped/contract';
import { EpisodeRun } from '#src/adapter/stepped/explorer/episode';
import { FaultFreePhase } from '#src/adapter/stepped/explorer/fault-free-phase';
import { replayOf } from '#src/adapter/stepped/explorer/policy';
import { drive, explore, send, setupWith, upTo, worldOf } from './set-up.ts';

const faults = ['partition', 'kill', 'pause', 'clock', 'client-cut'];
const setupOf = (clientNetwork, episode = {}) =>
  setupWith({ clientNetwork, clients: 3, episode: { faults, ms: 8000, ...episode } });

/**
 * Every node leads, and replies at once. A client repeats its request at the next node after a
 * broken connection, and after `patience` ticks. Each attempt has a number of its own.
 */
function toyService(patience = 15) {
  const clients = new Map();
  let attempts = 0;
  function attempt(node) {
    const client = Object.assign(clients.get(node), { ticks: 0 });
    if (client.id === undefined) return [];
    return send(node, `n${1 + (client.turn % 3)}`, { id: client.id, attempt: ++attempts });
  }
  function ofClient({ type, node, body }) {
    if (type === 'start') clients.set(node, { turn: 0, ticks: 0 });
    const client = clients.get(node);
    if (type === 'request') client.id = body.id;
    else if (type === 'message' && body.value.id === client.id) {
      client.id = undefined;
      return { type: 'respond', node, id: body.value.id, value: null };
    } else if (type === 'disconnected' || (type === 'tick' && ++client.ticks > patience))
      client.turn += 1;
    else return [];
    return attempt(node);
  }
  function ofNode({ type, node, from, body }) {
    if (type === 'start') return { type: 'role', node, role: 'leader', term: Number(node[1]) };
    return type === 'message' ? send(node, from, body.value) : [];
  }
  return (inputs) => inputs.flatMap((one) => (one.node[0] === 'c' ? ofClient(one) : ofNode(one)));
}

/** Counts what has happened to the requests, from the inputs and effects alone. */
function tally(counts, step) {
  const attempts = new Map();
  const [latest, served] = [new Map(), new Set()];
  function note({ type, node, from, body }) {
    if (type === 'request') latest.set(node, body.id);
    for (const one of type === 'disconnected' ? attempts.values() : [])
      one.hasFailed ||= one.link === `${node} ${from}`;
    if (type !== 'message' || node[0] === 'c') return;
    const { id, attempt } = body.value;
    const own = attempts.get(attempt);
    counts.late += Number(own.hasFailed);
    counts.duplicates += Number(own.hasArrived);
    counts.afterNext += Number(latest.get(from) > id);
    counts.repeated += Number(served.has(id));
    own.hasArrived = true;
    served.add(id);
  }
  return (inputs) =>
    inputs.flatMap((input) => {
      note(input);
      const effects = step([input]);
      for (const { node, to, body } of effects.filter((one) => one.to?.[0] === 'n'))
        attempts.set(body.value.attempt, {
          link: `${node} ${to}`,
          hasFailed: false,
          hasArrived: false,
        });
      return effects;
    });
}

const noCounts = () => ({ late: 0, duplicates: 0, afterNext: 0, repeated: 0 });
const kindsIn = (counts) => Object.keys(counts).filter((kind) => counts[kind] > 0);

describe("the network of a program's own clients", () => {
  const allowed = {
    rpc: ['afterNext', 'repeated'],
    stream: ['late', 'afterNext', 'repeated'],
    datagram: ['duplicates', 'afterNext', 'repeated'],
  };

  for (const [network, kinds] of Object.entries(allowed)) {
    it(`has all that ${network} allows, and no subsequence of an episode has more`, async () => {
      const [setup, counts] = [setupOf(network), noCounts()];
      const keeps = fc.array(fc.nat(5), { minLength: 20, maxLength: 40 });
      await fc.assert(
        fc.property(fc.nat(), keeps, (seed, kept) => {
          const { trace } = explore(setup, seed, tally(counts, toyService())).state;
          const actions = trace.filter((_, i) => kept[i % kept.length] < 5);
          drive(worldOf(setup, [], seed), replayOf(actions), tally(counts, toyService()));
        }),
        { numRuns: 40 },
      );
      assert.deepEqual(kindsIn(counts), kinds);
    });
  }

  it('loses nothing in a hunt without faults', () => {
    const [setup, counts] = [setupOf('stream', { faults: [], links: 'reliable' }), noCounts()];
    for (const seed of upTo(10)) {
      const { clients } = explore(setup, seed, tally(counts, toyService())).state;
      assert.ok(clients.updates > 0);
    }
    assert.deepEqual(kindsIn(counts), []);
  });

  it('reports every loss on a connection, so that a client without a timeout returns', () => {
    const setup = { ...setupOf('stream'), clients: 2 };
    for (const seed of upTo(20)) {
      const actions = explore(setup, seed, toyService(Infinity)).state.trace;
      const [state, step] = [worldOf(setup, [], seed), toyService(Infinity)];
      const run = new EpisodeRun(state, replayOf(actions.filter((_, i) => i % 7 > 0)), () => false);
      const finish = () => {
        for (let inputs = run.nextInputs(); inputs; inputs = run.nextInputs())
          run.take(step(inputs));
      };
      finish();
      const faultFree = new FaultFreePhase(state, []);
      run.policy = faultFree;
      finish();
      assert.equal(faultFree.hasStalled, false);
    }
  });
});

describe('the effects of a program with its own clients', () => {
  const read = (effect, hasClients = true) =>
    effectsIn(JSON.stringify([effect]), ['n1'], hasClients);

  it('may name a client only then', () => {
    const reply = { type: 'send', node: 'n1', to: 'c12', body: 1 };
    assert.equal(read(reply).length, 1);
    assert.match(read(reply, false)[0].text, /the recipient is unknown/);
  });

  it('differ between nodes and clients', () => {
    assert.match(read({ type: 'write', node: 'c1', record: 1 })[0].text, /only a node has/);
    assert.match(read({ type: 'indeterminate', node: 'n1', id: 1 })[0].text, /only a client has/);
    assert.match(read({ type: 'send', node: 'c1', to: 'c2', body: 1 })[0].text, /only to nodes/);
  });
});
