/**
 * The client-facing PBFT replica. Clients send each request to all replicas, and each replies
 * directly.
 */

import { broken, unreachable } from '../../../packages/core/invariant.ts';
import {
  type ClientRequest,
  type ClientResponse,
  tooLarge,
} from '../../../packages/core/kv/command.ts';
import type { RequestId } from '../../../src/builtin/consensus/algorithm.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type {
  Replica,
  ReplicaEffect,
  ReplicaInput,
  ReplicaSetup,
} from '../../../src/builtin/consensus/replica.ts';
import { requestProblem } from '../../../src/builtin/consensus/request.ts';
import { isRequest } from '../../../src/builtin/consensus/signatures.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import type { Pbft } from './core.ts';
import { isOversized } from './incoming.ts';
import type { Call } from './messages.ts';
import { pbftOptions } from './options.ts';
import { createPbft, quietUntilMs, statusOf, step } from './pbft.ts';
import { areCalls } from './shapes.ts';
import { Store } from './store.ts';
import { waitingFor } from './waiting.ts';

interface State {
  readonly pbft: Pbft;
  readonly store: Store;
  replies: ReplicaEffect[];
}

/** Throws RangeError on an invalid configuration and BrokenInvariant on invalid records. */
export function createPbftReplica(setup: ReplicaSetup): Replica {
  const { config, durable, signatures: keys, nowMs } = setup;
  if (keys === undefined) {
    throw new RangeError(`node ${config.self} has no keys, and nodes of pbft sign what they say`);
  }
  const out: Pbft['out'] = new Outbox();
  const trace: TraceSink =
    config.trace === false ? undefined : (event) => out.put({ kind: 'trace', event });
  const reply = (request: RequestId, response: ClientResponse): void => {
    state.replies.push({ kind: 'reply', request, response });
  };
  const store = new Store(setup, trace, reply);
  const options = pbftOptions(setup.options);
  const pbft = createPbft({ config, options, keys, out, application: store, durable, nowMs });
  const state: State = { pbft, store, replies: [] };
  return {
    step: (input) => perform(state, input),
    status: () => statusOf(pbft),
    quietUntilMs: () => quietUntilMs(pbft),
    waitingFor: () => waitingFor(pbft),
  };
}

function perform(state: State, input: ReplicaInput): readonly ReplicaEffect[] {
  handle(state, input);
  const effects: ReplicaEffect[] = [];
  for (const effect of state.pbft.out.take()) {
    if (effect.kind === 'persist' || effect.kind === 'trace') effects.push(effect);
    else if (effect.kind === 'send') {
      const { to, message, afterDurable } = effect;
      effects.push({ kind: 'send', to, message: { kind: 'algorithm', message }, afterDurable });
    } else broken(`a replica of pbft does not ask for ${effect.kind}`);
  }
  const { replies } = state;
  if (replies.length > 0) state.replies = [];
  return effects.concat(replies);
}

function handle({ pbft, store, replies }: State, input: ReplicaInput): void {
  const { nowMs } = input;
  switch (input.kind) {
    case 'tick':
    case 'compact':
      return step(pbft, { kind: input.kind, nowMs });
    case 'durable':
      return step(pbft, { kind: 'durable', nowMs, sequence: input.sequence });
    case 'peer':
      // Requests are not forwarded, because clients send to all replicas.
      if (input.message.kind !== 'algorithm') return;
      return step(pbft, {
        kind: 'message',
        nowMs,
        from: input.from,
        message: input.message.message,
      });
    case 'client': {
      const { request, body } = input;
      const refusal = refusalOf({ pbft, store }, body);
      if (refusal !== undefined) {
        replies.push({ kind: 'reply', request, response: refusal });
        return;
      }
      const call = body as Call;
      if (call.kind === 'query' && pbft.options.reads === 'local') {
        return store.answerNow(request, call);
      }
      store.await(request, call);
      return step(pbft, { kind: 'call', nowMs, call });
    }
    default:
      return unreachable(input);
  }
}

/** The error response for a request that is rejected before ordering, if it is. */
function refusalOf(
  { pbft, store }: Pick<State, 'pbft' | 'store'>,
  body: ClientRequest,
): ClientResponse | undefined {
  const refuse = (detail: string): ClientResponse => ({
    kind: 'error',
    code: 'bad-command',
    detail,
  });
  const problem = requestProblem(body);
  if (problem !== undefined) return refuse(problem);
  if (body.kind === 'change-members' || body.kind === 'transfer-leadership') {
    return refuse('nodes of pbft have fixed members, and lead in turns');
  }
  if (!areCalls([body as Call]) || !isRequest(pbft.keys, body)) {
    return refuse('clients of pbft sign their requests');
  }
  if (isOversized(pbft, body as Call)) return refuse(tooLarge);
  const { maxUncommitted } = pbft.config.limits;
  if (store.waiting >= maxUncommitted) return { kind: 'error', code: 'overloaded' };
  return store.refusalOf(body as Call);
}
