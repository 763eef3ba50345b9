/** Single-decree Paxos as a stepped node. Each key is an independent instance. */

import { type IO, type Request, type Start, serve } from 'dissent/node';

type Vote = { ballot: number; value: string };
type Message = { key: string; ballot: number } & (
  | { type: 'Prepare' | 'Accepted' | 'Nack' }
  | { type: 'Promise'; accepted: Vote | null }
  | { type: 'Accept' | 'Decided'; value: string }
);
/** The durable state of a key. `round` is the last one in which this node has proposed. */
type Stored = { key: string; round: number; promised: number; accepted: Vote | null };

interface Proposal {
  phase: 'prepare' | 'accept';
  ballot: number;
  value: string;
  /** The ballot of the accepted value that has replaced the client's, or 0. */
  adopted: number;
  /** The highest competing ballot that an acceptor has reported. */
  rival: number;
  votes: Set<string>;
  ticksLeft: number;
  requests: number[];
}

class Paxos {
  readonly io: IO<Message, Stored>;
  readonly nodes: readonly string[];
  readonly stored: Map<string, Stored>;
  readonly proposals = new Map<string, Proposal>();
  readonly chosen = new Map<string, string>();

  constructor(io: IO<Message, Stored>, { nodes, records }: Start<Stored>) {
    this.io = io;
    this.nodes = nodes;
    this.stored = new Map(records.map((record) => [record.key, record]));
  }

  request({ id, key = '', value = '' }: Request): void {
    const proposal = this.proposals.get(key);
    if (this.chosen.has(key)) this.io.respond(id, this.chosen.get(key));
    else if (proposal) proposal.requests.push(id);
    else this.propose(key, value, [id], 0);
  }

  tick(): void {
    for (const [key, proposal] of this.proposals) {
      if (--proposal.ticksLeft === 0)
        this.propose(key, proposal.value, proposal.requests, proposal.rival);
    }
  }

  receive(from: string, message: Message): void {
    const { key, ballot } = message;
    const { promised, accepted } = this.stateOf(key);
    if (message.type === 'Prepare' && ballot >= promised) {
      this.save(key, { promised: ballot });
      this.io.send(from, { type: 'Promise', key, ballot, accepted });
    } else if (message.type === 'Accept' && ballot >= promised) {
      this.save(key, { promised: ballot, accepted: { ballot, value: message.value } });
      this.io.send(from, { type: 'Accepted', key, ballot });
    } else if (message.type === 'Prepare' || message.type === 'Accept') {
      this.io.send(from, { type: 'Nack', key, ballot: promised });
    } else if (message.type === 'Decided') this.learn(key, message.value);
    else this.onResponse(from, message);
  }

  propose(key: string, value: string, requests: number[], rival: number): void {
    const { round: last, promised } = this.stateOf(key);
    const round = 1 + Math.max(last, Math.floor(Math.max(promised, rival) / this.nodes.length));
    const ballot = round * this.nodes.length + this.nodes.indexOf(this.io.name);
    // A random timeout keeps two proposers from preempting each other for ever.
    const ticksLeft = 4 + Math.floor(8 * Math.random());
    const fresh = { phase: 'prepare', adopted: 0, votes: new Set<string>() } as const;
    this.proposals.set(key, { ...fresh, ballot, value, rival, ticksLeft, requests });
    this.save(key, { round });
    this.broadcast({ type: 'Prepare', key, ballot });
  }

  onResponse(from: string, message: Message): void {
    const { key, ballot } = message;
    const proposal = this.proposals.get(key);
    if (proposal === undefined) return;
    proposal.rival = Math.max(proposal.rival, ballot);
    const expected = proposal.phase === 'prepare' ? 'Promise' : 'Accepted';
    if (message.type !== expected || ballot !== proposal.ballot) return;
    const reported = message.type === 'Promise' ? message.accepted : null;
    if (reported && reported.ballot > proposal.adopted) {
      proposal.adopted = reported.ballot;
      proposal.value = reported.value;
    }
    if (2 * proposal.votes.add(from).size <= this.nodes.length) return;
    const type = proposal.phase === 'prepare' ? 'Accept' : 'Decided';
    this.broadcast({ type, key, ballot, value: proposal.value });
    proposal.phase = 'accept';
    proposal.votes.clear();
  }

  learn(key: string, value: string): void {
    this.chosen.set(key, value);
    for (const id of this.proposals.get(key)?.requests ?? []) this.io.respond(id, value);
    this.proposals.delete(key);
  }

  stateOf(key: string): Stored {
    return this.stored.get(key) ?? { key, round: 0, promised: 0, accepted: null };
  }

  /** The node's next messages wait until the record is durable. */
  save(key: string, change: Partial<Stored>): void {
    const state = { ...this.stateOf(key), ...change };
    this.stored.set(key, state);
    this.io.write(state);
  }

  broadcast(message: Message): void {
    for (const node of this.nodes) this.io.send(node, message);
  }
}

export default serve<Message, Stored>((io, start) => new Paxos(io, start));
