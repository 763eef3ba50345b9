/** A Raft cluster whose elections and appends a test writes. */

import { scriptedCluster } from './scripted-cluster.ts';

const term = 'term';
export const paired = {
  requestVote: { type: 'ask', term, lastIndex: 'length - 1', lastTerm: 'lastTerm' },
  vote: { when: { granted: true } },
  appendEntries: [
    {
      type: 'append',
      term,
      prevIndex: 'prev',
      prevTerm: 'prevTerm',
      commit: 'commit',
      entries: 'entries',
      entryTerm: term,
    },
    { type: 'beat', term, followerCommit: 'commit' },
  ],
  appended: [
    { when: { ok: true }, term },
    { type: 'ack', term, index: 'index' },
  ],
  rejected: [
    { when: { ok: false }, term },
    { type: 'nack', term, prevIndex: 'prev', lastIndex: 'last' },
  ],
  installSnapshot: { type: 'snapshot', term, lastIndex: 'index' },
};

/** A log is the string of its entries' terms. */
export function raft({ size = 3, messages = {}, isFounded = true, prefix = '', ...settings } = {}) {
  const cluster = scriptedCluster({ messages: { ...paired, ...messages }, ...settings }, size);
  const { nodes, send, post } = cluster;
  const request = (term, log) => ({
    term,
    length: log.length + 1,
    lastTerm: Number(log.at(-1) ?? 0),
  });
  const ask = (node, voter, term, log) => send(node, voter, `${prefix}ask`, request(term, log));
  /** Returns a function that sends the entries after `prev`, and that returns one to respond. */
  function elect(node, term, log, voters, asked = nodes) {
    for (const peer of asked.filter((one) => one !== node)) {
      if (voters.includes(peer)) ask(node, peer, term, log)({ granted: true });
      else post(node, peer, `${prefix}ask`, request(term, log));
    }
    return (to, terms, prev, commit = 0) => {
      const entries = Array.from(terms.slice(prev), (one) => ({ term: Number(one) }));
      const prevTerm = Number(terms[prev - 1] ?? 0);
      const respond = send(node, to, `${prefix}append`, { term, prev, prevTerm, entries, commit });
      return (ok = true, isLost = false) => respond({ term, ok }, isLost);
    };
  }
  const n1 = isFounded ? elect('n1', 1, '', nodes.slice(1, 1 + size / 2)) : undefined;
  for (const peer of nodes.slice(1)) n1?.(peer, '1', 0)();
  return { ...cluster, ask, elect, n1 };
}

/** n1 leads again with an entry of term 1 that it never sent, and replicates it to `peers`. */
export function commitOldEntry({ elect }, log = '11', peers = ['n3']) {
  const n1 = elect('n1', 2, '11', ['n3']);
  for (const peer of peers) n1(peer, log, 1)();
  n1('n3', log, log.length, 2);
}
