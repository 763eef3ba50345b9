/** Figure 2 of the Raft paper as a stepped node. Reads go through the log. */

import { type IO, type Request, type Start, Store, serve } from 'dissent/node';

type Entry = { term: number; request?: Request };
type Append = { prevIndex: number; prevTerm: number; entries: Entry[]; commit: number };
type Message = { term: number } & (
  | { type: 'RequestVote'; lastIndex: number; lastTerm: number }
  | { type: 'Vote'; granted: boolean }
  | ({ type: 'Append' } & Append)
  | { type: 'Appended'; success: boolean; index: number }
);
/** `entries` replace the log after the index `after`. */
type Stored = { term: number; votedFor: string; after: number; entries: Entry[] };

class Raft {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  term = 0;
  votedFor = '';
  leader = '';
  commit = 0;
  ticksLeft = 0;
  votes = new Set<string>();
  progress = new Map<string, { next: number; match: number }>();
  readonly log: Entry[] = [];
  readonly store = new Store();
  readonly io: IO<Message, Stored>;
  readonly peers: readonly string[];
  readonly batch: number;

  constructor(io: IO<Message, Stored>, { nodes, records, options }: Start<Stored>) {
    [this.io, this.batch] = [io, Number(options['batch'])];
    this.peers = nodes.filter((node) => node !== io.name);
    for (const record of records) this.load(record);
    this.become('follower');
  }

  termAt = (index: number): number => this.log[index - 1]?.term ?? 0;
  isQuorum = (peers: number): boolean => 2 * (peers + 1) > this.peers.length + 1;

  load({ term, votedFor, after, entries }: Stored): void {
    [this.term, this.votedFor] = [term, votedFor];
    this.log.splice(after, Infinity, ...entries);
  }

  save(change: Partial<Stored>): void {
    const { term, votedFor, log } = this;
    const record = { term, votedFor, after: log.length, entries: [], ...change };
    this.io.write(record);
    this.load(record);
  }

  become(role: Raft['role']): void {
    this.role = role;
    this.ticksLeft = role === 'leader' ? 3 : 10 + 10 * Math.random();
    this.io.role(role, this.term);
  }

  tick(): void {
    if (--this.ticksLeft > 0) return;
    if (this.role === 'leader') return this.broadcast();
    this.save({ term: this.term + 1, votedFor: this.io.name });
    this.become('candidate');
    this.votes.clear();
    const last = { lastIndex: this.log.length, lastTerm: this.termAt(this.log.length) };
    for (const to of this.peers)
      this.io.send(to, { type: 'RequestVote', term: this.term, ...last });
    this.countVotes();
  }

  countVotes(): void {
    if (this.role !== 'candidate' || !this.isQuorum(this.votes.size)) return;
    for (const peer of this.peers) this.progress.set(peer, { next: this.log.length + 1, match: 0 });
    this.broadcast({ term: this.term });
  }

  request(request: Request): void {
    if (this.role === 'leader') this.broadcast({ term: this.term, request });
    else this.io.refuse(request.id, this.leader);
  }

  broadcast(entry?: Entry): void {
    this.become('leader');
    if (entry) this.save({ entries: [entry] });
    for (const [peer, progress] of this.progress) this.replicate(peer, progress);
    if (this.isQuorum(0)) this.commitTo(this.log.length);
  }

  replicate(peer: string, progress: { next: number }): void {
    const { term, commit } = this;
    const [prevIndex, prevTerm] = [progress.next - 1, this.termAt(progress.next - 1)];
    const entries = this.log.slice(prevIndex, prevIndex + this.batch);
    progress.next += entries.length;
    this.io.send(peer, { type: 'Append', term, prevIndex, prevTerm, entries, commit });
  }

  receive(from: string, m: Message): void {
    if (m.term > this.term && this.role !== 'follower') this.become('follower');
    if (m.term > this.term) this.save({ term: m.term, votedFor: '' });
    const { term, log } = this;
    if (m.type === 'RequestVote') {
      const isUpToDate = (m.lastTerm - this.termAt(log.length) || m.lastIndex - log.length) >= 0;
      const granted = m.term === term && isUpToDate && ['', from].includes(this.votedFor);
      if (granted) this.save({ votedFor: from });
      if (granted) this.become('follower');
      this.io.send(from, { type: 'Vote', term, granted });
    } else if (m.type === 'Append') {
      const success = m.term === term && this.append(from, m);
      const index = success ? m.prevIndex + m.entries.length : this.commit;
      this.io.send(from, { type: 'Appended', term, success, index });
    } else if (m.term === term && m.type === 'Appended') this.appended(from, m.success, m.index);
    else if (m.term === term && m.type === 'Vote' && m.granted) this.votes.add(from);
    this.countVotes();
  }

  append(from: string, { prevIndex, prevTerm, entries, commit }: Append): boolean {
    this.leader = from;
    this.become('follower');
    if (this.termAt(prevIndex) !== prevTerm) return false;
    const same = entries.findIndex(({ term }, i) => term !== this.termAt(prevIndex + 1 + i));
    if (same >= 0) this.save({ after: prevIndex + same, entries: entries.slice(same) });
    this.commitTo(Math.min(commit, prevIndex + entries.length));
    return true;
  }

  /** After a rejection, the next broadcast resumes at the follower's commit index. */
  appended(from: string, success: boolean, index: number): void {
    const progress = this.progress.get(from);
    if (this.role !== 'leader' || progress === undefined) return;
    if (!success) progress.next = Math.max(index, progress.match) + 1;
    if (!success || index <= progress.match) return;
    [progress.match, progress.next] = [index, Math.max(progress.next, index + 1)];
    const holders = [...this.progress.values()].filter(({ match }) => match >= index);
    if (this.isQuorum(holders.length) && this.termAt(index) === this.term) this.commitTo(index);
    if (progress.next <= this.log.length) this.replicate(from, progress);
  }

  commitTo(index: number): void {
    for (const { term, request } of this.log.slice(this.commit, index)) {
      this.io.applied(++this.commit, `${term}/${request?.id ?? 'no-op'}`);
      if (request) this.store.apply(this.io, request);
    }
  }
}

export default serve<Message, Stored>((io, start) => new Raft(io, start));
