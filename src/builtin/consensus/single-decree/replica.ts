/**
 * A replica that runs one single-decree Paxos instance per key. The `decide` command proposes a
 * value and returns the chosen one. There is no log, so all other commands and queries are
 * rejected.
 *
 * Instances share the WAL. Each numbers its own writes from 1, and this file maps those numbers to
 * the node's.
 */

import { broken, unreachable } from '#packages/core/invariant';
import type { ClientRequest, ClientResponse, Value } from '#packages/core/kv/command';
import type { NodeId, RequestId, Status } from '../algorithm.ts';
import type { Replica, ReplicaEffect, ReplicaInput, ReplicaSetup } from '../replica.ts';
import { requestProblem } from '../request.ts';
import type { SingleDecreeMessage, SingleDecreeRecord } from './messages.ts';
import {
  createSingleDecree,
  type SingleDecreeInput,
  type SingleDecreeNode,
} from './single-decree.ts';
import type { DecreeTrace } from './trace.ts';
import { describedKeys, proposerText } from './waiting.ts';

/** A WAL record, tagged with its instance's key. */
interface KeyedRecord {
  readonly key: string;
  readonly record: SingleDecreeRecord<Value>;
}

/** A message, tagged with its instance's key. */
interface KeyedMessage {
  readonly key: string;
  readonly message: SingleDecreeMessage<Value>;
}

interface Instance {
  readonly node: SingleDecreeNode<Value>;
  /** globalOf[i] is the node's sequence for this instance's sequence i + 1. */
  readonly globalOf: number[];
  /** Requests that wait for a value to be chosen. */
  waiting: RequestId[];
}

interface State {
  /** Without the recovered log, which would otherwise stay in memory until the next restart. */
  readonly setup: Pick<ReplicaSetup, 'config' | 'random'>;
  readonly instances: Map<string, Instance>;
  /** Keys whose proposers are not idle. Only these need ticks. */
  readonly active: Set<string>;
  /** Persists that are not on disk yet, oldest first. */
  unsynced: { readonly global: number; readonly key: string; readonly local: number }[];
  lastSequence: number;
  sessions: number;
  /** The number of pending requests across all instances. */
  waiting: number;
  chosen: number;
  nowMs: number;
  effects: ReplicaEffect[];
}

/** Throws RangeError on an invalid configuration and BrokenInvariant on invalid records. */
export function createDecreeReplica(setup: ReplicaSetup): Replica {
  const state: State = {
    setup: { config: setup.config, random: setup.random },
    instances: new Map(),
    active: new Set(),
    unsynced: [],
    lastSequence: 0,
    sessions: 0,
    waiting: 0,
    chosen: 0,
    nowMs: setup.nowMs,
    effects: [],
  };
  const byKey = new Map<string, SingleDecreeRecord<Value>[]>();
  for (const { key, record } of setup.durable as readonly KeyedRecord[]) {
    const known = byKey.get(key);
    if (known === undefined) byKey.set(key, [record]);
    else known.push(record);
  }
  for (const [key, records] of byKey) state.instances.set(key, createInstance(state, records));
  if (setup.config.trace !== false) {
    const event: DecreeTrace = { ev: 'decreesRecovered', decrees: byKey.size };
    state.effects.push({ kind: 'trace', event });
  }
  return {
    step: (input) => step(state, input),
    status: () => status(state),
    waitingFor: () =>
      [...state.instances]
        .filter(([, { waiting }]) => waiting.length > 0)
        .slice(0, describedKeys)
        .map(([key, { node }]) => proposerText(key, node.status(), state.setup.config.members)),
    quietUntilMs: () => (state.active.size === 0 ? Number.POSITIVE_INFINITY : 0),
  };
}

function createInstance({ setup, nowMs }: State, records: readonly unknown[]): Instance {
  const { self, members, timing, trace, internalLimits } = setup.config;
  const config = {
    self,
    members,
    retransmitMs: timing.electionTimeoutMs / 2,
    backoffMs: timing.heartbeatMs,
    internalLimits,
    ...(trace === undefined ? {} : { trace }),
  };
  const node = createSingleDecree<Value>(config, records, setup.random, nowMs);
  return { node, globalOf: [], waiting: [] };
}

function instanceOf(state: State, key: string): Instance {
  const known = state.instances.get(key);
  if (known !== undefined) return known;
  const created = createInstance(state, []);
  state.instances.set(key, created);
  return created;
}

/** There is no leader. `commitIndex` counts the keys that this node knows to be decided. */
const status = ({ chosen, instances }: State): Status => ({
  role: 'follower',
  term: 0,
  leader: undefined,
  commitIndex: chosen,
  lastIndex: instances.size,
});

function step(state: State, input: ReplicaInput): readonly ReplicaEffect[] {
  state.nowMs = Math.max(state.nowMs, input.nowMs);
  switch (input.kind) {
    case 'tick':
      for (const key of state.active) run(state, key, { kind: 'tick', nowMs: state.nowMs });
      break;
    case 'durable':
      onDurable(state, input.sequence);
      break;
    case 'client':
      onClient(state, input.request, input.body);
      break;
    case 'peer':
      onPeer(state, input.from, input.message);
      break;
    case 'compact':
      // Nothing to compact: each key's decision must be kept forever.
      break;
    default:
      unreachable(input);
  }
  const { effects } = state;
  state.effects = [];
  return effects;
}

function onDurable(state: State, sequence: number): void {
  if (sequence > state.lastSequence) {
    broken(`durable up to ${sequence}, but only ${state.lastSequence} was written`);
  }
  for (;;) {
    const oldest = state.unsynced[0];
    if (oldest === undefined || oldest.global > sequence) return;
    state.unsynced.shift();
    const { key, local } = oldest;
    run(state, key, { kind: 'durable', nowMs: state.nowMs, sequence: local });
  }
}

function onPeer(
  state: State,
  from: NodeId,
  message: Extract<ReplicaInput, { readonly kind: 'peer' }>['message'],
): void {
  // Requests are never forwarded: every node proposes for its own clients.
  if (message.kind !== 'algorithm') return;
  const { key, message: own } = message.message as KeyedMessage;
  run(state, key, { kind: 'message', nowMs: state.nowMs, from, message: own });
}

function onClient(state: State, request: RequestId, body: ClientRequest): void {
  const problem = requestProblem(body);
  if (problem !== undefined) return refuse(state, request, problem);
  switch (body.kind) {
    case 'open-session':
      // Proposals are idempotent, so sessions need no state.
      state.sessions += 1;
      return reply(state, request, { kind: 'ok', result: state.sessions });
    case 'query':
      return refuse(state, request, 'single-decree nodes answer no queries, only decide');
    case 'command':
      return onCommand(state, request, body.command);
    case 'change-members':
    case 'transfer-leadership':
      return refuse(state, request, `single-decree nodes have no leader and fixed members`);
    default:
      return unreachable(body);
  }
}

function onCommand(
  state: State,
  request: RequestId,
  command: Extract<ClientRequest, { readonly kind: 'command' }>['command'],
): void {
  if (command.f !== 'decide' || typeof command.key !== 'string') {
    return refuse(state, request, `single-decree nodes know only decide, not ${command.f}`);
  }
  const chosen = state.instances.get(command.key)?.node.status().chosen;
  if (chosen !== undefined) return reply(state, request, { kind: 'ok', result: chosen.value });
  // Without a majority, client retries would accumulate without bound.
  if (state.waiting >= state.setup.config.limits.maxUncommitted) {
    return reply(state, request, { kind: 'error', code: 'overloaded' });
  }
  state.waiting += 1;
  instanceOf(state, command.key).waiting.push(request);
  const { nowMs } = state;
  run(state, command.key, { kind: 'propose', nowMs, value: command.value ?? null });
}

/** Steps an instance and translates its effects. */
function run(state: State, key: string, input: SingleDecreeInput<Value>): void {
  const instance = instanceOf(state, key);
  const knew = instance.node.status().chosen !== undefined;
  for (const effect of instance.node.step(input)) {
    switch (effect.kind) {
      case 'persist': {
        state.lastSequence += 1;
        const global = state.lastSequence;
        instance.globalOf.push(global);
        state.unsynced.push({ global, key, local: effect.sequence });
        const records = effect.records.map((record): KeyedRecord => ({ key, record }));
        state.effects.push({ kind: 'persist', sequence: global, records });
        break;
      }
      case 'send': {
        const message = { kind: 'algorithm', message: { key, message: effect.message } } as const;
        const afterDurable = globalOf(instance, effect.afterDurable);
        state.effects.push({ kind: 'send', to: effect.to, message, afterDurable });
        break;
      }
      case 'trace':
        state.effects.push({ kind: 'trace', event: { ...effect.event, key } });
        break;
      case 'commit':
        // The chosen value is read from the status below.
        break;
      case 'readReady':
      case 'reject':
      case 'restore':
      case 'changed':
      case 'transferred':
        broken(`a single-decree node has no effect ${effect.kind}`);
        break;
      default:
        unreachable(effect);
    }
  }
  const { chosen, proposer } = instance.node.status();
  if (proposer === 'idle') state.active.delete(key);
  else state.active.add(key);
  if (chosen === undefined) return;
  if (!knew) state.chosen += 1;
  for (const request of instance.waiting)
    reply(state, request, { kind: 'ok', result: chosen.value });
  state.waiting -= instance.waiting.length;
  instance.waiting = [];
}

function globalOf({ globalOf: known }: Instance, local: number): number {
  if (local === 0) return 0;
  return known[local - 1] ?? broken(`sequence ${local} of an instance was never written`);
}

function reply(state: State, request: RequestId, response: ClientResponse): void {
  state.effects.push({ kind: 'reply', request, response });
}

const refuse = (state: State, request: RequestId, detail: string): void =>
  reply(state, request, { kind: 'error', code: 'bad-command', detail });
