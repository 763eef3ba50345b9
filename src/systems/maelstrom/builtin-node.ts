/**
 * The built-in algorithms as Maelstrom nodes: one replica on stdin and stdout, without a disk,
 * since Maelstrom never restarts nodes. Serves `lin-kv`, `txn-list-append`, `txn-rw-register` and
 * `unique-ids`.
 *
 *     client  --> { type: write, ... }           --> session client --> driver --> replica
 *     node    --> { type: peer, message: ... }   ---------------------> driver --> replica
 */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Call, Connection, Outcome } from '#packages/core/client/connection';
import type { ClientRequest, ClientResponse } from '#packages/core/kv/command';
import { splitLines } from '#packages/core/lines';
import { stream } from '#packages/core/random/random';
import { defaultLimits } from '../../builtin/consensus/algorithm.ts';
import { createReplica } from '../../builtin/consensus/create-replica.ts';
import type { PeerMessage } from '../../builtin/consensus/replica.ts';
import { defaultMaxSessions } from '../../builtin/consensus/state-machine/sessions.ts';
import { Driver } from '../../builtin/node/driver.ts';
import { tickMs } from '../../builtin/node/limits.ts';
import type { Answer, Transport } from '../../builtin/node/line.ts';
import { connectOver } from '../../builtin/node/session-client.ts';
import { type Body, errorBody, type Message } from '../../maelstrom/protocol.ts';
import { answerOf, callFor } from './builtin-requests.ts';

export interface OwnNodeOptions {
  /** A name in `algorithms`. */
  readonly algorithm: string;
  /** Followers wait at least this long for a leader, ms. */
  readonly electionTimeoutMs: number;
}

/** Just under the 5 s timeout of Maelstrom's clients. */
const timeoutMsMax = 4500;

const time = {
  nowMs: () => performance.now(),
  sleep: (ms: number, signal: AbortSignal) => sleep(ms, undefined, { signal }).catch(() => {}),
};

class OwnNode {
  readonly #self: string;
  readonly #driver: Driver;
  /** Idle connections, by client. */
  readonly #idle = new Map<string, Connection>();
  readonly #pending = new Map<number, (response: ClientResponse) => void>();
  #requests = 0;

  /** Throws RangeError for an unknown algorithm. */
  constructor(self: string, members: readonly string[], options: OwnNodeOptions) {
    const { algorithm, electionTimeoutMs } = options;
    this.#self = self;
    const timing = { heartbeatMs: Math.ceil(electionTimeoutMs / 6), electionTimeoutMs };
    const limits = { ...defaultLimits, maxSessions: defaultMaxSessions };
    const replica = createReplica({
      algorithm,
      config: { self, members, timing, limits, trace: false },
      options: {},
      durable: [],
      random: stream(1, `timers/${self}`),
      nowMs: time.nowMs(),
      incarnation: 1,
    });
    this.#driver = new Driver(replica, {
      // Without a disk, writes count as durable at once.
      persist: (sequence) => setImmediate(() => this.#driver.durable(sequence)),
      send: (to, message) => this.#send(to, { type: 'peer', message }),
      reply: (request, response) => this.#pending.get(request)?.(response),
      trace: () => undefined,
      nowMs: time.nowMs,
      stepped: () => undefined,
      broken: (error) => {
        throw error;
      },
    });
    setInterval(() => this.#driver.tick(), tickMs);
  }

  receive({ src, body }: Message): void {
    if (body.type === 'peer') this.#driver.peer(src, body['message'] as PeerMessage);
    else void this.#serve(src, body);
  }

  /**
   * If a client abandons a request and sends another, the old one keeps running and the new one
   * gets its own session.
   */
  async #serve(client: string, body: Body): Promise<void> {
    const call = callFor(body);
    const reply =
      call === undefined
        ? errorBody('not-supported', `there is no "${body.type}" here`)
        : replyTo(body, await this.#perform(client, call));
    this.#send(client, { ...reply, ...(body.msg_id && { in_reply_to: body.msg_id }) });
  }

  async #perform(client: string, call: Call): Promise<Outcome> {
    const connection = this.#idle.get(client) ?? connectOver(this.#line(), time);
    this.#idle.delete(client);
    const outcome = await connection.call(call, timeoutMsMax);
    this.#idle.set(client, connection);
    return outcome;
  }

  /** An in-process transport to the local replica. */
  #line(): Transport {
    return { ask: (body, timeoutMs, settle) => this.#submit(body, timeoutMs, settle), close() {} };
  }

  #submit(body: ClientRequest, timeoutMs: number, settle: (reply: Answer) => void): void {
    this.#requests += 1;
    const request = this.#requests;
    const end = (reply: Answer): void => {
      if (!this.#pending.delete(request)) return;
      clearTimeout(timer);
      settle(reply);
    };
    const error = `no answer within ${Math.round(timeoutMs)} ms`;
    const timer = setTimeout(() => end({ kind: 'no-answer', error }), timeoutMs);
    this.#pending.set(request, (response) => end({ kind: 'answered', response }));
    this.#driver.client(request, body);
  }

  #send(dest: string, body: Body): void {
    process.stdout.write(`${JSON.stringify({ src: this.#self, dest, body })}\n`);
  }
}

function replyTo(body: Body, outcome: Outcome): Body {
  if (outcome.kind === 'ok') return answerOf(body, outcome.result);
  const name = outcome.kind === 'fail' ? 'temporarily-unavailable' : 'timeout';
  return errorBody(name, outcome.error);
}

/** Serves stdin until it ends. */
export function runOwnNode(options: OwnNodeOptions): Promise<never> {
  let node: OwnNode | undefined;
  const onLine = (line: string): void => {
    const message = JSON.parse(line) as Message;
    const { src, dest, body } = message;
    if (body.type !== 'init') return node?.receive(message);
    node = new OwnNode(dest, body['node_ids'] as readonly string[], options);
    const reply = { type: 'init_ok', in_reply_to: body.msg_id };
    process.stdout.write(`${JSON.stringify({ src: dest, dest: src, body: reply })}\n`);
  };
  process.stdin.setEncoding('utf8').on('data', splitLines(onLine));
  return new Promise(() => process.stdin.on('end', () => process.exit()));
}
