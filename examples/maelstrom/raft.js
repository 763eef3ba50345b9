#!/usr/bin/env node
/** Workload lin-kv: a small Raft without snapshots, as a durable node. See dissent.yaml. */

import fs from 'node:fs';
import { node, on, send } from './node.js';

const electionTimeoutMs = 300;
const folder = process.env.DISSENT_DATA_DIR;

let [term, votedFor, role, commit] = [0, null, 'follower', 0];
let [votes, next, match, timer] = [new Set(), {}, {}, undefined];
const log = [{ term: 0 }];
const store = new Map();
/** By log entry: the function that responds to its client. */
const waiting = new WeakMap();

/** Drops a torn tail, and rewrites the rest, which may have reached only the page cache. */
function recover(path) {
  let intact = '';
  for (const line of fs.existsSync(path) ? fs.readFileSync(path, 'utf8').split('\n') : []) {
    try {
      const record = JSON.parse(line);
      ({ term, votedFor } = record);
      log.splice(record.from, Infinity, ...record.entries);
      intact += `${line}\n`;
    } catch {
      break;
    }
  }
  const file = fs.openSync(`${path}.next`, 'w');
  fs.writeFileSync(file, intact);
  fs.fsyncSync(file);
  fs.renameSync(`${path}.next`, path);
  fs.fsyncSync(fs.openSync(folder, 'r'));
  return file;
}

const wal = recover(`${folder}/wal`);

/** Replaces the log from an index on, and stores it with the term and the vote. */
function persist(entries = [], from = log.length) {
  log.splice(from, Infinity, ...entries);
  try {
    fs.writeFileSync(wal, `${JSON.stringify({ term, votedFor, from, entries })}\n`);
    fs.fsyncSync(wal);
  } catch (error) {
    console.error(error.message);
    process.exit(1);
  }
}

const isMajority = (count) => 2 * count > node.others.length + 1;

function become(name) {
  role = name;
  console.error(`${role} in term ${term}`);
}

function resetTimer() {
  clearTimeout(timer);
  timer = setTimeout(campaign, electionTimeoutMs * (1 + Math.random()));
}

function campaign() {
  resetTimer();
  if (role === 'leader' || node.id === '') return;
  [term, votedFor, votes] = [term + 1, node.id, new Set()];
  persist();
  become('candidate');
  const last = { lastLogIndex: log.length - 1, lastLogTerm: log.at(-1).term };
  for (const peer of node.others) send(peer, { type: 'request_vote', term, ...last });
  countVote(node.id);
}

function countVote(voter) {
  if (!isMajority(votes.add(voter).size)) return;
  become('leader');
  for (const peer of node.others) [next[peer], match[peer]] = [log.length, 0];
  propose({ term });
}

function propose(entry) {
  persist([entry]);
  node.others.forEach(replicate);
  commitIfReplicated(log.length - 1);
}

function replicate(peer) {
  const previous = { prevLogIndex: next[peer] - 1, prevLogTerm: log[next[peer] - 1].term };
  const entries = log.slice(next[peer]);
  send(peer, { type: 'append_entries', term, ...previous, entries, leaderCommit: commit });
  next[peer] = log.length;
}

function commitIfReplicated(index) {
  const copies = 1 + node.others.filter((peer) => match[peer] >= index).length;
  if (log[index].term === term && isMajority(copies)) applyUpTo(index);
}

function execute({ type, key, value, from, to }) {
  if (type !== 'write' && !store.has(key)) return { type: 'error', code: 20 };
  if (type === 'read') return { type: 'read_ok', value: store.get(key) };
  if (type === 'cas' && store.get(key) !== from) return { type: 'error', code: 22 };
  store.set(key, value ?? to);
  return { type: `${type}_ok` };
}

function applyUpTo(index) {
  while (commit < index) {
    const entry = log[++commit];
    const response = entry.command && execute(entry.command);
    waiting.get(entry)?.(response);
  }
}

/** Adopts a higher term first. `handle` is told whether the message is of the current term. */
const onPeer = (type, handle) =>
  on(type, (body, peer) => {
    if (body.term > term) {
      [term, votedFor] = [body.term, null];
      persist();
      become('follower');
    }
    handle(body, peer, body.term === term);
  });

onPeer('request_vote', ({ lastLogIndex, lastLogTerm }, peer, isCurrent) => {
  const isUpToDate = (lastLogTerm - log.at(-1).term || lastLogIndex - log.length + 1) >= 0;
  const granted = isCurrent && isUpToDate && (votedFor ?? peer) === peer;
  if (granted) {
    votedFor = peer;
    persist();
    resetTimer();
  }
  send(peer, { type: 'vote', term, granted });
});

onPeer('vote', ({ granted }, peer, isCurrent) => {
  if (isCurrent && granted && role === 'candidate') countVote(peer);
});

onPeer(
  'append_entries',
  ({ prevLogIndex, prevLogTerm, entries, leaderCommit }, peer, isCurrent) => {
    if (isCurrent && role !== 'follower') become('follower');
    if (isCurrent) resetTimer();
    const success = isCurrent && log[prevLogIndex]?.term === prevLogTerm;
    const matchIndex = success ? prevLogIndex + entries.length : commit;
    if (success) {
      const first = entries.findIndex((entry, i) => log[prevLogIndex + 1 + i]?.term !== entry.term);
      if (first >= 0) persist(entries.slice(first), prevLogIndex + 1 + first);
      applyUpTo(Math.min(leaderCommit, matchIndex));
    }
    send(peer, { type: 'append_response', term, success, matchIndex });
  },
);

onPeer('append_response', ({ success, matchIndex }, peer, isCurrent) => {
  if (!isCurrent || role !== 'leader') return;
  if (success) match[peer] = Math.max(match[peer], matchIndex);
  else next[peer] = Math.max(match[peer], matchIndex) + 1;
  commitIfReplicated(match[peer]);
});

function serve(command) {
  if (role !== 'leader') return { type: 'error', code: 11, text: 'not the leader' };
  const entry = { term, command };
  return new Promise((respond) => {
    waiting.set(entry, respond);
    propose(entry);
  });
}

for (const type of ['read', 'write', 'cas']) on(type, serve);
setInterval(() => role === 'leader' && node.others.forEach(replicate), electionTimeoutMs / 4);
resetTimer();
