/** Worlds and nodes for the tests of the explorer. */

import { Adversary } from '#src/adapter/stepped/explorer/adversary';
import { EpisodeRun } from '#src/adapter/stepped/explorer/episode';
import { profileOf } from '#src/adapter/stepped/explorer/profile';
import { EpisodeState } from '#src/adapter/stepped/explorer/state';
import { workloadIn } from '#src/adapter/stepped/explorer/workloads';
import { Payload } from '#src/adapter/stepped/payload';

export const upTo = (length) => Array.from({ length }, (_, i) => i);

export const setupWith = ({ episode = {}, ...fields } = {}) => ({
  workload: 'register',
  workloadOptions: { activeKeys: 1, operationsPerKey: 12, cas: false },
  clients: 6,
  rate: 3,
  nodes: ['n1', 'n2', 'n3'],
  spares: [],
  options: {},
  electionTimeoutMs: 1000,
  tickMs: 100,
  opTimeoutMs: 1000,
  operations: ['read', 'write'],
  isLeaderless: false,
  hasOneKey: false,
  logs: { fatal: [], ignore: [] },
  ...fields,
  episode: { seed: 1, ms: 4000, faults: [], links: 'datagram', spares: 0, ...episode },
});

export const worldOf = (setup, observers = [], seed = 1) =>
  new EpisodeState(setup, seed, workloadIn(setup), observers);

const payloadOf = (value) => new Payload(JSON.stringify(value), value);

export const send = (node, to, body) => ({ type: 'send', node, to, body: payloadOf(body) });

export const write = (node, record, flags = {}) => ({
  type: 'write',
  node,
  record: payloadOf(record),
  ...flags,
});

/** A started world whose actions and effects a test writes by hand. */
export function scripted(fields = {}, observers = []) {
  const state = worldOf(setupWith(fields), observers);
  state.start();
  /** Returns the inputs of the action. `effects` are the response to them. */
  const act = (action, ...effects) => {
    const inputs = state.begin({ id: state.nextId(), ...action });
    state.perform(effects);
    return inputs;
  };
  return {
    state,
    act,
    /** Lets a tick pass, to which the nodes respond with these effects. */
    emit: (...effects) => act({ do: 'time', ms: 100 }, ...effects),
    /** Returns a function that heals the fault, and returns the inputs of that. */
    inject: (fault, ...nodes) => {
      const id = state.nextId();
      act({ do: 'inject', id, fault, nodes });
      return () => act({ do: 'heal', of: id });
    },
  };
}

/**
 * A cluster without a protocol. n1 leads, all nodes exchange numbered messages, and they share one
 * store and one list of members, so that every request succeeds at once.
 */
export function toyCluster({ serves = (_input) => true, applies = (_node) => true } = {}) {
  const store = new Map();
  let [members, sent, index] = [[], 0, 0];
  const numbered = (node, to, type) => send(node, to, { type, number: ++sent });
  function request(node, { id, f, key, value, node: subject }) {
    if (f === 'write') store.set(key, value);
    if (f === 'write') index += 1;
    if (f.endsWith('-member')) members = members.filter((one) => one !== subject);
    if (f === 'add-member') members = [...members, subject];
    return [write(node, { id }), { type: 'respond', node, id, value: store.get(key) }];
  }
  function effectsOf(input) {
    const { type, node, from, body } = input;
    if (type === 'start' && members.length === 0) members = input.nodes;
    if (type === 'start')
      return node === 'n1' ? [{ type: 'role', node, role: 'leader', term: 1 }] : [];
    if (type === 'request') return serves(input) ? request(node, body) : [];
    if (type === 'message') return body.value.type === 'ping' ? [numbered(node, from, 'pong')] : [];
    const peers = node === 'n1' ? members.filter((one) => one !== node) : [];
    return [
      { type: 'members', node, members },
      ...(applies(node) ? [{ type: 'apply', node, index, value: 'entry' }] : []),
      ...peers.map((to) => numbered(node, to, 'ping')),
    ];
  }
  return (inputs) => inputs.flatMap(effectsOf);
}

/** Runs a policy to its end, and returns the inputs of each step. */
export function drive(state, policy, step = toyCluster()) {
  const run = new EpisodeRun(state, policy, () => false);
  const steps = [];
  for (let inputs = run.nextInputs(); inputs; inputs = run.nextInputs()) {
    steps.push(inputs);
    run.take(step(inputs));
  }
  return steps;
}

/** Runs the adversary's episode of a seed. */
export function explore(setup, seed, step = toyCluster()) {
  const state = worldOf(setup, [], seed);
  const adversary = new Adversary(state, profileOf(setup, seed), seed, setup.episode.ms);
  return { state, steps: drive(state, adversary, step) };
}
