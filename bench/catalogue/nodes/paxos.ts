/**
 * A correct Sequence Paxos. A leader adopts the best log of a quorum, and synchronizes each
 * follower once per ballot. Reads go through the log.
 */

import { type IO, type Request, type Start, serve } from 'dissent/node';
import { Machine } from './machine.ts';

/** `entries` replace the log after its first `from` entries. */
type Suffix = { from: number; entries: Request[] };
type Position = { acceptedBallot: number; length: number };
type Promised = Position & Suffix & { decided: number };
type Accept = Suffix & { decided: number };
type Body =
  | { type: 'Nack' }
  | { type: 'Prepare'; from: number }
  | ({ type: 'Promise' } & Promised)
  | ({ type: 'Accept' } & Accept)
  | { type: 'Accepted'; length: number };
type Message = Body & { ballot: number };
type Stored = Partial<Suffix & { promised: number; acceptedBallot: number }>;
type Peer = Promised & { accepted?: number };

const timeoutTicks = 10;
/** A ballot is a multiple of this, plus the position of its proposer. */
const ballotsPerRound = 100;

class Paxos {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  promised = 0;
  acceptedBallot = 0;
  decided = 0;
  ticks = 0;
  deadline = 0;
  adopted: Position & Partial<Suffix> = { acceptedBallot: 0, length: 0 };
  /** The nodes that have promised this node's ballot. */
  readonly peers = new Map<string, Peer>();
  readonly log: Request[] = [];
  readonly machine = new Machine();
  readonly io: IO<Message, Stored>;
  readonly nodes: readonly string[];

  constructor(io: IO<Message, Stored>, { nodes, records }: Start<Stored>) {
    [this.io, this.nodes] = [io, nodes];
    for (const record of records) this.load(record);
    this.become('follower');
  }

  load({ from = 0, entries, ...fields }: Stored): void {
    Object.assign(this, fields);
    if (entries) this.log.splice(from, Infinity, ...entries);
  }

  save(record: Stored): void {
    this.io.write(record);
    this.load(record);
  }

  send(to: string, body: Body): void {
    this.io.send(to, { ...body, ballot: this.promised });
  }

  isQuorum(holds: (peer: Peer) => boolean): boolean {
    return 2 * (1 + [...this.peers.values()].filter(holds).length) > this.nodes.length;
  }

  become(role: Paxos['role']): void {
    this.role = role;
    this.io.role(role, this.promised);
    this.resetTimer();
  }

  resetTimer(): void {
    this.deadline = this.ticks + timeoutTicks * (1 + Math.random());
  }

  tick(): void {
    this.ticks++;
    if (this.role !== 'leader' && this.ticks >= this.deadline) {
      const round = Math.floor(this.promised / ballotsPerRound) + 1;
      this.save({ promised: round * ballotsPerRound + this.nodes.indexOf(this.io.name) });
      this.peers.clear();
      this.become('candidate');
      this.broadcast();
    } else if (this.role !== 'follower' && this.ticks % 3 === 0) this.broadcast();
  }

  broadcast(): void {
    for (const node of this.nodes) if (node !== this.io.name) this.replicate(node);
  }

  replicate(to: string): void {
    const peer = this.peers.get(to);
    if (!peer) return this.send(to, { type: 'Prepare', from: this.decided });
    if (this.role !== 'leader') return;
    const from = peer.accepted ?? this.commonLength(peer);
    this.send(to, { type: 'Accept', from, entries: this.log.slice(from), decided: this.decided });
  }

  commonLength({ acceptedBallot, length, decided }: Peer): number {
    if (acceptedBallot !== this.adopted.acceptedBallot) return decided;
    return Math.min(length, this.adopted.length);
  }

  lead(): void {
    this.adopted = { acceptedBallot: this.acceptedBallot, length: this.log.length };
    for (const peer of this.peers.values()) {
      const { acceptedBallot, length } = this.adopted;
      if ((peer.acceptedBallot - acceptedBallot || peer.length - length) > 0) this.adopted = peer;
    }
    const { from = this.log.length, entries = [] } = this.adopted;
    this.save({ acceptedBallot: this.promised, from, entries });
    this.become('leader');
    this.broadcast();
  }

  advance(): void {
    let length = this.log.length;
    while (length > this.decided && !this.isQuorum(({ accepted = 0 }) => accepted >= length))
      length--;
    this.decide(length);
  }

  decide(length: number): void {
    for (const request of this.log.slice(this.decided, length)) {
      this.io.applied(++this.decided, String(request.id));
      this.io.respond(request.id, this.machine.execute(request));
    }
  }

  request(request: Request): void {
    const leader = this.nodes[this.promised % ballotsPerRound];
    if (this.role !== 'leader')
      return this.io.refuse(request.id, leader === this.io.name ? undefined : leader);
    this.save({ from: this.log.length, entries: [request] });
    this.broadcast();
    this.advance();
  }

  receive(sender: string, m: Message): void {
    if (m.ballot < this.promised) {
      if (m.type === 'Prepare' || m.type === 'Accept') this.send(sender, { type: 'Nack' });
      return;
    }
    if (m.ballot > this.promised) {
      this.save({ promised: m.ballot });
      this.become('follower');
    }
    const peer = this.peers.get(sender);
    if (m.type === 'Prepare') this.promise(sender, m.from);
    else if (m.type === 'Accept' && m.from <= this.log.length) this.accept(sender, m);
    else if (m.type === 'Promise' && this.role !== 'follower' && !peer) {
      this.peers.set(sender, { ...m });
      if (this.role === 'leader') this.replicate(sender);
      else if (this.isQuorum(() => true)) this.lead();
    } else if (m.type === 'Accepted' && this.role === 'leader' && peer) {
      peer.accepted = Math.max(peer.accepted ?? 0, m.length);
      this.advance();
    }
  }

  promise(to: string, from: number): void {
    const { acceptedBallot, decided, log } = this;
    const entries = log.slice(from);
    this.resetTimer();
    this.send(to, { type: 'Promise', acceptedBallot, length: log.length, decided, from, entries });
  }

  accept(leader: string, { from, entries, decided }: Accept): void {
    this.resetTimer();
    if (this.acceptedBallot < this.promised || from + entries.length > this.log.length)
      this.save({ acceptedBallot: this.promised, from, entries });
    this.send(leader, { type: 'Accepted', length: this.log.length });
    this.decide(decided);
  }
}

export default serve<Message, Stored>((io, start) => new Paxos(io, start));
