/**
 * A correct Paxos for each key, without a leader. A coordinator prepares, completes or repairs the
 * previous decision, reads from a quorum, and proposes the next state.
 */

import { type IO, type Request, type Start, serve } from 'dissent/node';

/** `done` has each coordinator's last batch, so that a retry does not execute it again. */
type State = { value: string | null; done: Record<string, { id: number; results: unknown[] }> };
type Vote = { ballot: number; state: State };
type Stored = { key: string; promised: number; accepted: Vote; learned: Vote };
type Question = { type: 'Prepare' | 'Query' } | { type: 'Accept' | 'Learn'; vote: Vote };
type Answer = 'Promise' | 'Learned' | 'Value' | 'Accepted';
type Reply = Omit<Stored, 'key'> & { type: Answer | 'Nack' };
type Message = { key: string; ballot: number } & (Question | Reply);
type Round = { ballot: number; awaits: Answer; replies: Map<string, Reply>; proposal?: Vote };
/** The `batch` is being decided, and the other requests wait. */
type Queue = {
  batch: Request[];
  waiting: Request[];
  ticksLeft: number;
  rival: number;
  round?: Round;
};

const initial: Vote = { ballot: 0, state: { value: null, done: {} } };
const answers = {
  Prepare: 'Promise',
  Learn: 'Learned',
  Query: 'Value',
  Accept: 'Accepted',
} as const;

const timeoutTicks = (): number => 4 + 8 * Math.random();
const newest = (votes: readonly Vote[]): Vote =>
  votes.reduce((best, one) => (one.ballot > best.ballot ? one : best), initial);

class Registers {
  readonly io: IO<Message, Stored>;
  readonly nodes: readonly string[];
  readonly stored: Map<string, Stored>;
  readonly queues = new Map<string, Queue>();

  constructor(io: IO<Message, Stored>, { nodes, records }: Start<Stored>) {
    [this.io, this.nodes] = [io, nodes];
    this.stored = new Map(records.map((record) => [record.key, record]));
  }

  isQuorum = (count: number): boolean => 2 * count > this.nodes.length;

  storedOf(key: string): Stored {
    return this.stored.get(key) ?? { key, promised: 0, accepted: initial, learned: initial };
  }

  save(key: string, change: Partial<Stored>): void {
    const record = { ...this.storedOf(key), ...change };
    this.stored.set(key, record);
    this.io.write(record);
  }

  request(request: Request): void {
    const { key = '' } = request;
    const queue = this.queues.get(key) ?? {
      batch: [],
      waiting: [],
      ticksLeft: timeoutTicks(),
      rival: 0,
    };
    const { promised, accepted } = this.storedOf(key);
    const isIdle = !this.queues.has(key) && promised === accepted.ballot;
    this.queues.set(key, queue);
    queue.waiting.push(request);
    if (isIdle) this.prepare(key, queue);
  }

  tick(): void {
    for (const [key, queue] of this.queues) if (--queue.ticksLeft <= 0) this.prepare(key, queue);
  }

  prepare(key: string, queue: Queue): void {
    if (queue.batch.length === 0) queue.batch = queue.waiting.splice(0);
    const { length } = this.nodes;
    const highest = Math.max(this.storedOf(key).promised, queue.rival);
    const ballot = (Math.floor(highest / length) + 1) * length + this.nodes.indexOf(this.io.name);
    // The stored promise keeps a restarted coordinator from reusing the ballot.
    this.save(key, { promised: ballot });
    queue.round = { ballot, awaits: 'Promise', replies: new Map() };
    this.ask(key, queue, { type: 'Prepare' });
  }

  ask(key: string, queue: Queue, question: Question, known = new Map<string, Reply>()): void {
    const round = queue.round as Round;
    [round.awaits, round.replies] = [answers[question.type], known];
    queue.ticksLeft = timeoutTicks();
    for (const node of this.nodes)
      if (!known.has(node)) this.io.send(node, { ...question, key, ballot: round.ballot });
  }

  receive(from: string, m: Message): void {
    if ('promised' in m) return this.replied(from, m);
    const { key, ballot } = m;
    const { promised, learned } = this.storedOf(key);
    const isRefused = ballot < promised && (m.type === 'Prepare' || m.type === 'Accept');
    const queue = this.queues.get(key);
    // Coordinators that did not let a rival finish would preempt each other for ever.
    if (queue && ballot > promised) queue.ticksLeft = timeoutTicks();
    if (m.type === 'Prepare' && ballot > promised) this.save(key, { promised: ballot });
    if (m.type === 'Accept' && !isRefused) this.save(key, { promised: ballot, accepted: m.vote });
    if (m.type === 'Learn' && m.vote.ballot > learned.ballot) this.save(key, { learned: m.vote });
    const type = isRefused ? 'Nack' : answers[m.type];
    this.io.send(from, { ...this.storedOf(key), type, ballot });
  }

  replied(from: string, m: Message & Reply): void {
    const { key } = m;
    const queue = this.queues.get(key);
    const round = queue?.round;
    if (!queue || round?.ballot !== m.ballot) return;
    queue.rival = Math.max(queue.rival, m.promised);
    if (m.type !== round.awaits) return;
    round.replies.set(from, m);
    if (!this.isQuorum(round.replies.size)) return;
    const replies = [...round.replies.values()];
    const learned = newest(replies.map((one) => one.learned));
    if (m.type === 'Learned') this.ask(key, queue, { type: 'Query' });
    else if (m.type === 'Value') this.propose(key, queue, this.execute(queue, learned.state));
    else if (m.type === 'Accepted') this.decided(key, queue, round.proposal as Vote);
    else {
      const accepted = newest(replies.map((one) => one.accepted));
      if (accepted.ballot > learned.ballot) this.propose(key, queue, accepted.state);
      else this.repair(key, queue, learned, round);
    }
  }

  repair(key: string, queue: Queue, vote: Vote, { replies }: Round): void {
    const holders = new Map([...replies].filter(([, one]) => one.learned.ballot === vote.ballot));
    if (this.isQuorum(holders.size)) this.ask(key, queue, { type: 'Query' });
    else this.ask(key, queue, { type: 'Learn', vote }, holders);
  }

  execute({ batch }: Queue, state: State): State {
    const { id } = batch[0] as Request;
    if (state.done[this.io.name]?.id === id) return state;
    let current = state.value;
    const results = batch.map(({ f, value = '', from = null }) => {
      const isSet = f === 'write' || (f === 'cas' && current === from);
      if (isSet) current = value;
      return f === 'read' ? current : isSet;
    });
    return { value: current, done: { ...state.done, [this.io.name]: { id, results } } };
  }

  propose(key: string, queue: Queue, state: State): void {
    const round = queue.round as Round;
    round.proposal = { ballot: round.ballot, state };
    this.ask(key, queue, { type: 'Accept', vote: round.proposal });
  }

  decided(key: string, queue: Queue, vote: Vote): void {
    this.ask(key, queue, { type: 'Learn', vote });
    const done = vote.state.done[this.io.name];
    if (done && done.id === queue.batch[0]?.id)
      for (const [i, { id }] of queue.batch.splice(0).entries())
        this.io.respond(id, done.results[i]);
    if (queue.batch.length + queue.waiting.length > 0) this.prepare(key, queue);
    else this.queues.delete(key);
  }
}

export default serve<Message, Stored>((io, start) => new Registers(io, start));
