/**
 * A correct Raft with pre-vote, ReadIndex, snapshots in chunks, membership changes, transfers, and
 * followers that write asynchronously.
 */

import { type IO, type Request, type Start, serve } from 'dissent/node';
import { type Config, type Entry, Log, type Snapshot, type Stored } from './chunked-log.ts';
import type * as wire from './chunked-messages.ts';
import { Machine } from './machine.ts';

type Sending = { base: Snapshot; offset: number; due: number };
type Peer = Record<'next' | 'match' | 'round' | 'retried' | 'heard', number> & {
  sending?: Sending;
};

const timeoutTicks = 10;

export class Raft {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  leader = '';
  commit: number;
  config: Config = { index: -1, members: [] };
  ticks = 0;
  deadline = 0;
  /** The tick of the leader's last message. */
  heard = 0;
  /** The last index that is known to match the leader's log. */
  matched = 0;
  echo: { round: number } | undefined;
  partial: { index: number; state: string } | undefined;
  preVotes: Set<string> | undefined;
  votes = new Set<string>();
  round = 0;
  transfer: { to: string; until: number; isSent?: boolean } | undefined;
  readonly reads: { round: number; request: Request }[] = [];
  readonly peers = new Map<string, Peer>();
  readonly machine = new Machine();
  readonly log: Log;
  readonly io: IO<wire.Message, Stored>;
  readonly option: (name: 'batch' | 'chunks' | 'snapshotEvery') => number;

  constructor(io: IO<wire.Message, Stored>, start: Start<Stored>) {
    this.io = io;
    this.option = (name) => Number(start.options[name]);
    this.log = new Log(io, start);
    this.machine.restore(this.log.base.state);
    this.commit = this.log.base.index;
    this.configure();
    this.become('follower');
  }

  isVoter = ({ members } = this.config): boolean => members.includes(this.io.name);
  hasCommittedInTerm = (): boolean => this.log.termAt(this.commit) === this.log.term;

  send(to: string, body: wire.Body, term = this.log.term): void {
    this.io.send(to, { ...body, term });
  }

  isQuorum(has: (node: string) => boolean | undefined): boolean {
    return 2 * this.config.members.filter(has).length > this.config.members.length;
  }

  isAcknowledged(holds: (peer: Peer) => boolean): boolean {
    return this.isQuorum((node) => node === this.io.name || holds(this.peers.get(node) as Peer));
  }

  configure(): void {
    const config = this.log.configAt(this.log.last);
    const { members } = config;
    if (this.config.index < 0 || String(members) !== String(this.config.members))
      this.io.members(members);
    this.config = config;
    if (this.role === 'leader') this.trackPeers();
  }

  trackPeers(): void {
    const { members } = this.config;
    const fresh = { next: this.log.last + 1, match: 0, round: 0, retried: 0, heard: this.ticks };
    for (const node of this.peers.keys()) if (!members.includes(node)) this.peers.delete(node);
    for (const node of members)
      if (node !== this.io.name && !this.peers.has(node)) this.peers.set(node, { ...fresh });
  }

  become(role: Raft['role'], leader = this.leader): void {
    for (const { request } of this.reads.splice(0)) this.io.refuse(request.id);
    this.io.role(role, this.log.term);
    [this.role, this.leader, this.preVotes, this.transfer] = [role, leader, undefined, undefined];
    this.deadline = this.ticks + timeoutTicks * (1 + Math.random());
  }

  enterTerm(term: number, vote: string): void {
    this.log.save({ term, vote });
    [this.matched, this.echo] = [0, undefined];
  }

  tick(): void {
    this.ticks++;
    if (this.role === 'leader') {
      if (this.transfer && this.transfer.until <= this.ticks) this.transfer = undefined;
      if (!this.isAcknowledged(({ heard }) => this.ticks - heard <= 2 * timeoutTicks))
        this.become('follower', '');
      else if (this.ticks % 3 === 0) this.broadcast();
    } else if (this.ticks >= this.deadline && this.mayLead()) {
      this.become('follower', '');
      this.preVotes = new Set([this.io.name]);
      this.canvass('PreVote', this.log.term + 1, false);
    }
  }

  /** A removed node may be needed to commit its own removal. */
  mayLead(): boolean {
    const { index } = this.config;
    const isPending = index > this.commit && index <= this.log.last;
    return this.isVoter() || (isPending && this.isVoter(this.log.configAt(index - 1)));
  }

  canvass(type: wire.Canvass['type'], term: number, force: boolean): void {
    const last = { lastIndex: this.log.last, lastTerm: this.log.termAt(this.log.last) };
    for (const node of this.config.members)
      if (node !== this.io.name) this.send(node, { type, ...last, force }, term);
    this.countVotes();
  }

  campaign(force: boolean): void {
    this.enterTerm(this.log.term + 1, this.io.name);
    this.become('candidate');
    this.votes = new Set([this.io.name]);
    this.canvass('RequestVote', this.log.term, force);
  }

  countVotes(): void {
    if (this.isQuorum((node) => this.preVotes?.has(node))) return this.campaign(false);
    if (this.role !== 'candidate' || !this.isQuorum((node) => this.votes.has(node))) return;
    this.become('leader', this.io.name);
    this.peers.clear();
    this.trackPeers();
    this.propose(this.log.last === 0 ? { members: this.config.members } : {});
  }

  propose(fields: Omit<Entry, 'term'>): void {
    this.log.append({ term: this.log.term, ...fields });
    this.configure();
    this.broadcast();
  }

  broadcast(): void {
    this.round++;
    for (const [node, peer] of this.peers) this.replicate(node, peer);
    this.advance();
  }

  replicate(to: string, peer: Peer): void {
    const { log, round, commit } = this;
    const [prevIndex, prevTerm] = [peer.next - 1, log.termAt(peer.next - 1)];
    if (prevIndex < log.base.index) peer.sending ??= { base: log.base, offset: 0, due: 0 };
    if (peer.sending) return this.sendChunk(to, peer.sending);
    const entries = log.after(prevIndex, this.option('batch'));
    peer.next += entries.length;
    this.send(to, { type: 'Append', prevIndex, prevTerm, entries, commit, round });
  }

  sendChunk(to: string, sending: Sending): void {
    const { offset, due } = sending;
    if (this.ticks < due) return;
    if (offset === 0) sending.base = this.log.base;
    const { state, ...base } = sending.base;
    const end = offset + Math.ceil(state.length / this.option('chunks'));
    const type = end < state.length ? 'Chunk' : 'InstallSnapshot';
    sending.due = this.ticks + 3;
    this.send(to, { type, base, offset, data: state.slice(offset, end), round: this.round });
  }

  advance(): void {
    const { log, transfer } = this;
    let index = log.last;
    while (index > this.commit && !this.isAcknowledged(({ match }) => match >= index)) index--;
    if (log.termAt(index) === log.term) this.commitTo(index);
    if (!this.hasCommittedInTerm()) return;
    const ready = this.reads.filter(({ round }) =>
      this.isAcknowledged((peer) => peer.round >= round),
    );
    for (const { request } of this.reads.splice(0, ready.length)) this.execute(request);
    if (transfer && !transfer.isSent && this.peers.get(transfer.to)?.match === log.last) {
      transfer.isSent = true;
      this.send(transfer.to, { type: 'TimeoutNow' });
    }
    if (this.config.index <= this.commit && !this.isVoter()) this.become('follower', '');
  }

  commitTo(last: number): void {
    while (this.commit < last) {
      const index = ++this.commit;
      const { term, request, id, members } = this.log.at(index) as Entry;
      this.io.applied(index, `${term}/${request?.id ?? id ?? ''}`);
      if (members && (this.log.settled?.index ?? 0) < index)
        this.log.save({ settled: { index, members } });
      if (request) this.execute(request);
      if (id) this.io.respond(id);
    }
    this.compactIfDue();
  }

  compactIfDue(): void {
    const { log, commit: index } = this;
    if (index - log.base.index < this.option('snapshotEvery')) return;
    const base = { index, term: log.termAt(index), config: log.configAt(index) };
    log.compact({ ...base, state: this.machine.snapshot() }, log.after(index));
  }

  execute(request: Request): void {
    this.io.respond(request.id, this.machine.execute(request));
  }

  request(request: Request): void {
    const { id, f, node } = request;
    if (this.role !== 'leader') this.io.refuse(id, this.leader || undefined);
    else if (f === 'read') this.read(request);
    else if (this.transfer) this.io.refuse(id);
    else if (!node) this.propose({ request });
    else if (f === 'transfer') this.startTransfer(id, node);
    else this.changeMembers(id, node, f === 'add-member');
  }

  read(request: Request): void {
    this.reads.push({ round: this.round + 1, request });
    this.broadcast();
  }

  startTransfer(id: number, to: string): void {
    if (!this.config.members.includes(to)) return this.io.refuse(id);
    if (to !== this.io.name) this.transfer = { to, until: this.ticks + timeoutTicks };
    this.io.respond(id);
    this.broadcast();
  }

  changeMembers(id: number, node: string, adds: boolean): void {
    const { index, members } = this.config;
    if (index > this.commit || !this.hasCommittedInTerm()) return this.io.refuse(id);
    if (members.includes(node) === adds) return this.io.respond(id);
    this.propose({
      id,
      members: adds ? [...members, node] : members.filter((one) => one !== node),
    });
  }

  receive(from: string, m: wire.Message): void {
    const { term } = this.log;
    const hasLeader = this.role === 'leader' || this.ticks - this.heard < timeoutTicks;
    if (m.type === 'PreVote') {
      const granted = m.term > term && this.isUpToDate(m) && !hasLeader;
      return this.send(from, { type: 'PreVoted', granted }, granted ? m.term : term);
    }
    if (m.type === 'PreVoted' && m.granted) {
      if (m.term === term + 1) this.preVotes?.add(from);
      return this.countVotes();
    }
    if (m.type === 'RequestVote' && hasLeader && !m.force) return;
    if (m.term > term) {
      this.enterTerm(m.term, '');
      this.become('follower', '');
    }
    const isCurrent = m.term >= term;
    const peer = this.role === 'leader' && this.peers.get(from);
    if (m.type === 'RequestVote') this.vote(from, isCurrent && this.isUpToDate(m));
    else if (m.type === 'Append' || m.type === 'Chunk' || m.type === 'InstallSnapshot') {
      if (isCurrent) this.follow(from, m);
      else this.send(from, { type: 'Appended', success: false, index: this.commit });
    } else if (!isCurrent) return;
    else if (m.type === 'ChunkReply' && peer) this.chunkReply(from, peer, m);
    else if (m.type === 'Appended' && peer) this.appended(from, peer, m);
    else if (m.type === 'TimeoutNow' && this.isVoter()) this.campaign(true);
    else if (m.type === 'Vote' && m.granted && this.role === 'candidate') {
      this.votes.add(from);
      this.countVotes();
    }
  }

  isUpToDate({ lastIndex, lastTerm }: wire.Canvass): boolean {
    return (lastTerm - this.log.termAt(this.log.last) || lastIndex - this.log.last) >= 0;
  }

  vote(candidate: string, isEligible: boolean): void {
    const granted = isEligible && ['', candidate].includes(this.log.vote);
    if (granted) {
      this.log.save({ vote: candidate });
      this.become('follower');
    }
    this.send(candidate, { type: 'Vote', granted });
  }

  follow(leader: string, m: wire.Append | wire.Chunk): void {
    [this.heard, this.echo] = [this.ticks, { round: m.round }];
    this.become('follower', leader);
    const index = m.type === 'Append' ? this.append(m) : this.chunk(m);
    if (index !== undefined) {
      this.matched = Math.max(this.matched, index);
      this.acknowledge();
    } else if (m.type === 'Append')
      this.send(leader, { type: 'Appended', success: false, index: this.commit, ...this.echo });
  }

  synced(): void {
    this.log.synced();
    if (this.echo && this.leader) this.acknowledge();
  }

  acknowledge(): void {
    const index = Math.min(this.matched, this.log.written);
    this.send(this.leader, { type: 'Appended', success: true, index, ...this.echo });
  }

  /** Returns the last index that now matches, unless the append is rejected. */
  append({ prevIndex, prevTerm, entries, commit }: wire.Append): number | undefined {
    const { log } = this;
    if (prevIndex >= log.base.index && log.termAt(prevIndex) !== prevTerm) return undefined;
    const same = entries.findIndex(
      ({ term }, i) => prevIndex + i >= log.base.index && term !== log.termAt(prevIndex + 1 + i),
    );
    if (same >= 0) {
      log.overwriteAsync(prevIndex + same, entries.slice(same));
      this.configure();
    }
    this.commitTo(Math.min(commit, prevIndex + entries.length));
    return prevIndex + entries.length;
  }

  /** Returns the snapshot's index once the node has that state. */
  chunk({ type, base, offset, data }: wire.Chunk): number | undefined {
    if (base.index <= this.commit) return base.index;
    if (this.partial?.index !== base.index) this.partial = { index: base.index, state: '' };
    const { partial } = this;
    const ok = offset === partial.state.length;
    if (ok) partial.state += data;
    else this.partial = undefined;
    if (ok && type === 'InstallSnapshot') return this.install({ ...base, state: partial.state });
    this.send(this.leader, { type: 'ChunkReply', ok, offset, length: data.length });
    return undefined;
  }

  install(base: Snapshot): number {
    const keepsLog = this.log.termAt(base.index) === base.term;
    this.log.compact(base, keepsLog ? this.log.after(base.index) : []);
    this.machine.restore(base.state);
    this.commit = base.index;
    this.io.installedSnapshot(base.index);
    this.configure();
    return base.index;
  }

  chunkReply(from: string, peer: Peer, { ok, offset, length }: wire.ChunkReply): void {
    if (peer.sending?.offset !== offset) return;
    peer.heard = this.ticks;
    Object.assign(peer.sending, ok ? { offset: offset + length, due: 0 } : { offset: 0 });
    this.replicate(from, peer);
  }

  appended(from: string, peer: Peer, { success, index, round }: wire.Appended): void {
    if (round === undefined) return;
    [peer.heard, peer.round] = [this.ticks, Math.max(peer.round, round)];
    if (success && peer.sending && index >= peer.sending.base.index) {
      delete peer.sending;
      peer.next = Math.max(peer.next, index + 1);
    }
    if (success && index > peer.match) {
      [peer.match, peer.next] = [index, Math.max(peer.next, index + 1)];
      if (peer.next <= this.log.last) this.replicate(from, peer);
    } else if (!success && round > peer.retried) {
      peer.retried = this.round;
      peer.next = Math.max(peer.match, Math.min(index, this.log.last)) + 1;
      this.replicate(from, peer);
    }
    this.advance();
  }
}

export default serve<wire.Message, Stored>((io, start) => new Raft(io, start));
