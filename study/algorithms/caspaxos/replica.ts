/** The CASPaxos replica: routes client requests to registers and opens sessions. */

import { unreachable } from '../../../packages/core/invariant.ts';
import type {
  ClientRequest,
  ClientResponse,
  Command,
  Query,
} from '../../../packages/core/kv/command.ts';
import { majorityOf } from '../../../packages/core/quorum.ts';
import type { NodeId, RequestId, Status } from '../../../src/builtin/consensus/algorithm.ts';
import { internalLimitsOf } from '../../../src/builtin/consensus/limits.ts';
import { checkConfig, readOptions } from '../../../src/builtin/consensus/options.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type {
  Replica,
  ReplicaEffect,
  ReplicaInput,
  ReplicaSetup,
} from '../../../src/builtin/consensus/replica.ts';
import { requestProblem } from '../../../src/builtin/consensus/request.ts';
import { durable, receive, registerAt, tick } from './caspaxos.ts';
import type { CasPaxos } from './core.ts';
import { answersMax, nodesMax } from './limits.ts';
import type { CasPaxosMessage } from './messages.ts';
import { casPaxosOptionTable } from './options.ts';
import { enqueueRequest } from './proposer.ts';
import { compactedRecords, recover } from './recovery.ts';
import { waitingFor } from './waiting.ts';

interface State {
  readonly node: CasPaxos;
  readonly members: readonly NodeId[];
  readonly maxWaiting: number;
  /** Sessions ever opened at this node. */
  opened: number;
  /** Sessions whose number is not on disk yet, oldest first. */
  openings: { readonly request: RequestId; readonly session: number; readonly sequence: number }[];
  /** The number of pending requests. */
  open: number;
}

/** Throws RangeError on an invalid configuration and BrokenInvariant on invalid records. */
export function createCasPaxosReplica(setup: ReplicaSetup): Replica {
  const state = createState(setup);
  return {
    step: (input) => step(state, input),
    status: () => status(state),
    waitingFor: () => waitingFor(state.node),
    quietUntilMs: () => (state.node.active.size === 0 ? Number.POSITIVE_INFINITY : 0),
  };
}

function createState({ config, options, durable: records, random, nowMs }: ReplicaSetup): State {
  const { self, members, timing, limits } = config;
  checkConfig(config);
  if (!members.includes(self))
    throw new RangeError(`${self} is not a member, and cannot become one`);
  if (members.length > nodesMax) {
    throw new RangeError(`${members.length} members; allowed are up to ${nodesMax}`);
  }
  const out: CasPaxos['out'] = new Outbox();
  const node: CasPaxos = {
    self,
    peers: members.filter((member) => member !== self),
    quorum: majorityOf(members.length),
    timing,
    limits: internalLimitsOf(config),
    options: readOptions('caspaxos', casPaxosOptionTable, options),
    answersMax: Math.min(limits.maxSessions ?? answersMax, answersMax),
    random,
    out,
    trace:
      config.trace === false
        ? undefined
        : (event) => out.put({ kind: 'trace', event: { ...event } }),
    registers: new Map(),
    active: new Set(),
    replies: [],
    durableSequence: 0,
    nowMs,
  };
  const opened = recover(node, records);
  node.trace?.({ ev: 'registersRecovered', registers: node.registers.size });
  return { node, members, maxWaiting: limits.maxUncommitted, opened, openings: [], open: 0 };
}

/** CASPaxos is leaderless, so every node reports itself as a follower. */
const status = ({ node }: State): Status => ({
  role: 'follower',
  term: 0,
  leader: undefined,
  commitIndex: 0,
  lastIndex: node.registers.size,
});

function step(state: State, input: ReplicaInput): readonly ReplicaEffect[] {
  const { node } = state;
  node.nowMs = Math.max(node.nowMs, input.nowMs);
  handle(state, input);
  const effects: ReplicaEffect[] = [];
  for (const effect of node.out.take()) {
    if (effect.kind === 'persist' || effect.kind === 'trace') effects.push(effect);
    if (effect.kind !== 'send') continue;
    effects.push({ ...effect, message: { kind: 'algorithm', message: effect.message } });
  }
  for (const { request, response } of node.replies) {
    state.open -= 1;
    effects.push({ kind: 'reply', request, response });
  }
  node.replies = [];
  return effects;
}

function handle(state: State, input: ReplicaInput): void {
  const { node } = state;
  switch (input.kind) {
    case 'tick':
      return tick(node);
    case 'durable':
      durable(node, input.sequence);
      return confirmSessions(state);
    case 'peer':
      // Requests are never forwarded: every node serves its own clients.
      if (input.message.kind !== 'algorithm') return;
      return receive(node, input.from, input.message.message as CasPaxosMessage);
    case 'client':
      state.open += 1;
      return onClient(state, input.request, input.body);
    case 'compact':
      node.out.supersede('compacted', compactedRecords(node, state.opened));
      return;
    default:
      return unreachable(input);
  }
}

function onClient(state: State, request: RequestId, body: ClientRequest): void {
  const { node } = state;
  const problem = requestProblem(body);
  if (problem !== undefined) return refuse(node, request, problem);
  if (state.open > state.maxWaiting) {
    return reply(node, request, { kind: 'error', code: 'overloaded' });
  }
  switch (body.kind) {
    case 'open-session':
      return openSession(state, request);
    case 'query':
    case 'command': {
      const key = keyOf(body.kind === 'query' ? body.query : body.command);
      if (key === undefined) {
        return refuse(
          node,
          request,
          'CASPaxos reads or changes one register at a time, named by key',
        );
      }
      return enqueueRequest(node, registerAt(node, key), { request, body });
    }
    case 'change-members':
    case 'transfer-leadership':
      return refuse(node, request, 'CASPaxos nodes have no leader and fixed members');
    default:
      return unreachable(body);
  }
}

function keyOf(call: Command | Query): string | undefined {
  const { key } = call as { readonly key?: unknown };
  return typeof key === 'string' ? key : undefined;
}

/** Allocates a session id locally. Ids are unique across nodes and restarts. */
function openSession(state: State, request: RequestId): void {
  const { node, members } = state;
  state.opened += 1;
  const session = state.opened * nodesMax + members.indexOf(node.self);
  const sequence = node.out.persist({ kind: 'sessions', opened: state.opened });
  state.openings.push({ request, session, sequence });
}

function confirmSessions(state: State): void {
  const { node } = state;
  const isDurable = ({ sequence }: State['openings'][number]): boolean =>
    sequence <= node.durableSequence;
  for (const { request, session } of state.openings.filter(isDurable)) {
    reply(node, request, { kind: 'ok', result: session });
  }
  state.openings = state.openings.filter((opening) => !isDurable(opening));
}

const reply = (node: CasPaxos, request: RequestId, response: ClientResponse): void => {
  node.replies.push({ request, response });
};

const refuse = (node: CasPaxos, request: RequestId, detail: string): void =>
  reply(node, request, { kind: 'error', code: 'bad-command', detail });
