/**
 * A correct key-value service with its own client. The client numbers its requests and repeats them
 * until it has a response, and the replicated sessions execute each number once.
 */

import { type Client, type IO, type Request, type Start, serve } from 'dissent/node';
import { Raft } from './chunked.ts';
import type { Stored } from './chunked-log.ts';
import type { Message } from './chunked-messages.ts';
import { Machine } from './machine.ts';

type Call = Request & { readonly session: string; readonly number: number };
type Reply = { type: 'Reply'; number: number; ok: boolean; value?: unknown };
type ClientMessage = { type: 'Call'; call: Call } | Reply;

class SessionMachine extends Machine {
  /** By client: its latest request, with the result. */
  sessions = new Map<string, { number: number; value: unknown }>();

  override snapshot(): string {
    return JSON.stringify([...this.values, ['sessions', JSON.stringify([...this.sessions])]]);
  }

  override restore(state: string): void {
    super.restore(state);
    this.sessions = new Map(JSON.parse(this.values.get('sessions') ?? '[]'));
    this.values.delete('sessions');
  }

  override execute(call: Call): unknown {
    const last = this.sessions.get(call.session) ?? { number: 0, value: null };
    const isRepeated = call.number <= last.number;
    const value = isRepeated ? last.value : super.execute(call);
    if (!isRepeated) this.sessions.set(call.session, { number: call.number, value });
    return value;
  }
}

class Server extends Raft {
  override readonly machine = new SessionMachine();
  /** By client: the number for which it waits at this node. */
  readonly waiting = new Map<string, number>();

  constructor(io: IO<Message, Stored>, start: Start<Stored>) {
    super(io, start);
    this.machine.restore(this.log.base.state);
  }

  reply(to: string, reply: Omit<Reply, 'type'>): void {
    (this.io as IO).send(to, { type: 'Reply', ...reply });
  }

  override receive(from: string, message: Message | ClientMessage): void {
    if (message.type === 'Reply') return;
    if (message.type !== 'Call') return super.receive(from, message);
    const { call } = message;
    if (this.role !== 'leader' || this.transfer)
      return this.reply(from, { number: call.number, ok: false });
    this.waiting.set(from, Math.max(call.number, this.waiting.get(from) ?? 0));
    this.propose({ request: call });
  }

  override execute(call: Call): void {
    const value = this.machine.execute(call);
    if (this.waiting.get(call.session) !== call.number) return;
    this.waiting.delete(call.session);
    this.reply(call.session, { number: call.number, ok: true, value });
  }
}

const patienceTicks = 10;

class Clerk implements Client<ClientMessage> {
  call: Call | undefined;
  number = 0;
  server = 0;
  /** Since its latest attempt. */
  ticks = 0;
  refusals = 0;
  readonly io: IO;
  readonly nodes: readonly string[];

  constructor(io: IO, { nodes }: Start<Stored>) {
    [this.io, this.nodes] = [io, nodes];
  }

  request(request: Request): void {
    this.call = { ...request, session: this.io.name, number: ++this.number };
    this.attempt();
  }

  attempt(): void {
    this.ticks = 0;
    this.io.send(this.nodes[this.server] ?? '', { type: 'Call', call: this.call });
  }

  /** After a round without success, it waits for the next tick. */
  tryNext(): void {
    this.server = (this.server + 1) % this.nodes.length;
    if (++this.refusals % this.nodes.length > 0) this.attempt();
    else this.ticks = patienceTicks;
  }

  tick(): void {
    if (this.call === undefined || ++this.ticks < patienceTicks) return;
    if (this.ticks === patienceTicks) this.server = (this.server + 1) % this.nodes.length;
    this.attempt();
  }

  disconnected(node: string): void {
    if (this.call && node === this.nodes[this.server]) this.tryNext();
  }

  receive(from: string, reply: ClientMessage): void {
    if (reply.type !== 'Reply' || reply.number !== this.call?.number) return;
    if (!reply.ok) return this.disconnected(from);
    this.io.respond(this.call.id, reply.value);
    this.call = undefined;
  }
}

export default serve<Message | ClientMessage, Stored>(
  (io, start) => new Server(io, start),
  (io, start) => new Clerk(io, start),
);
