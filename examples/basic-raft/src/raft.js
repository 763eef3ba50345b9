/**
 * Leader election and log replication, after figure 2 of the Raft paper. Dissent's guide "Test
 * your Raft" has a node for it. It has a bug for you to find.
 */

import { EventEmitter } from 'node:events';
import { Storage } from './storage.js';
import { linkTo, listen } from './transport.js';

const electionTimeoutMs = 500;
const heartbeatMs = 150;
const maxBatch = 64;

/**
 * Emits `commit` with each command, also again after a restart, and `role` with a role and term.
 */
export class Raft extends EventEmitter {
  #id;
  #storage;
  /** By ID. */
  #peers;
  #role = 'follower';
  #votes = new Set();
  #commitIndex = 0;
  #timer;

  /**
   * @param {{ id: number, dir: string, host: string, port: number, peers: object[] }} options
   * Each peer has its `id`, `host` and `port`.
   */
  constructor({ id, dir, host, port, peers }) {
    super();
    this.#id = id;
    this.#storage = new Storage(dir);
    this.#peers = new Map(peers.map((peer) => [peer.id, { send: linkTo(peer) }]));
    listen({ host, port }, (message) => this.#receive(message));
    this.#awaitLeader();
  }

  /** Returns false if this node is not the leader. Otherwise the command may be committed. */
  propose(command) {
    if (this.#role !== 'leader') return false;
    const { term, log } = this.#storage;
    this.#storage.saveEntries(log.length, [{ term, command }]);
    this.#replicate();
    this.#advanceCommit();
    return true;
  }

  #send(to, type, fields) {
    this.#peers.get(to).send({ type, from: this.#id, term: this.#storage.term, ...fields });
  }

  #receive(message) {
    const { type, from, term } = message;
    if (term > this.#storage.term) {
      this.#storage.saveVote(term, null);
      if (this.#role === 'leader') this.#awaitLeader();
      this.#become('follower');
    }
    const isCurrent = term === this.#storage.term;
    if (type === 'RequestVote') this.#onRequestVote(message, isCurrent);
    if (type === 'AppendEntries') this.#onAppendEntries(message, isCurrent);
    if (type === 'Vote' && isCurrent && message.granted) this.#countVote(from);
    if (type === 'Appended' && isCurrent && this.#role === 'leader') this.#onAppended(message);
  }

  #become(role) {
    this.#role = role;
    this.emit('role', role, this.#storage.term);
  }

  #isQuorum(count) {
    return 2 * count > this.#peers.size + 1;
  }

  #awaitLeader() {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#campaign(), electionTimeoutMs * (1 + Math.random()));
  }

  #campaign() {
    const { term, log } = this.#storage;
    this.#storage.saveVote(term + 1, this.#id);
    this.#become('candidate');
    this.#awaitLeader();
    const last = { lastLogIndex: log.length - 1, lastLogTerm: log.at(-1).term };
    for (const id of this.#peers.keys()) this.#send(id, 'RequestVote', last);
    this.#votes.clear();
    this.#countVote(this.#id);
  }

  #onRequestVote({ from, term, lastLogIndex, lastLogTerm }, isCurrent) {
    const { votedFor, log } = this.#storage;
    const isUpToDate = (lastLogTerm - log.at(-1).term || lastLogIndex - (log.length - 1)) >= 0;
    const granted = isCurrent && (votedFor ?? from) === from && isUpToDate;
    if (granted) {
      this.#storage.saveVote(term, from);
      this.#awaitLeader();
    }
    this.#send(from, 'Vote', { granted });
  }

  #countVote(voter) {
    if (this.#role !== 'candidate' || !this.#isQuorum(this.#votes.add(voter).size)) return;
    this.#become('leader');
    for (const peer of this.#peers.values())
      Object.assign(peer, { nextIndex: this.#storage.log.length, matchIndex: 0 });
    this.#replicate();
  }

  /** Sends each follower its next entries. A message without entries is a heartbeat. */
  #replicate() {
    const { log } = this.#storage;
    for (const [id, peer] of this.#peers) {
      const prevLogIndex = peer.nextIndex - 1;
      const entries = log.slice(peer.nextIndex, peer.nextIndex + maxBatch);
      peer.nextIndex += entries.length;
      const previous = { prevLogIndex, prevLogTerm: log[prevLogIndex].term };
      this.#send(id, 'AppendEntries', { ...previous, entries, leaderCommit: this.#commitIndex });
    }
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#replicate(), heartbeatMs);
  }

  #onAppendEntries({ from, prevLogIndex, prevLogTerm, entries, leaderCommit }, isCurrent) {
    const { log } = this.#storage;
    if (isCurrent) {
      this.#become('follower');
      this.#awaitLeader();
    }
    // Committed entries are certain to match the leader's, so it can resume after them.
    if (!isCurrent || log[prevLogIndex]?.term !== prevLogTerm)
      return this.#send(from, 'Appended', { success: false, matchIndex: this.#commitIndex });
    // A delayed message must not remove the entries that came after it.
    const first = entries.findIndex(({ term }, i) => log[prevLogIndex + 1 + i]?.term !== term);
    if (first >= 0) this.#storage.saveEntries(prevLogIndex + 1 + first, entries.slice(first));
    const matchIndex = prevLogIndex + entries.length;
    this.#send(from, 'Appended', { success: true, matchIndex });
    this.#commit(Math.min(leaderCommit, matchIndex));
  }

  #onAppended({ from, success, matchIndex }) {
    const peer = this.#peers.get(from);
    if (success) peer.matchIndex = Math.max(peer.matchIndex, matchIndex);
    else peer.nextIndex = Math.min(matchIndex + 1, this.#storage.log.length);
    this.#advanceCommit();
  }

  #advanceCommit() {
    const { term, log } = this.#storage;
    const matched = [log.length - 1, ...this.#peers.values().map((peer) => peer.matchIndex)];
    const index = matched.sort((a, b) => b - a).find((_, i) => this.#isQuorum(i + 1));
    // An entry of an earlier term can be overwritten even if a quorum has it (figure 8).
    if (log[index].term === term) this.#commit(index);
  }

  #commit(index) {
    while (this.#commitIndex < index)
      this.emit('commit', this.#storage.log[++this.#commitIndex].command);
  }
}
