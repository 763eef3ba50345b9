/** Each preset lets the rules find a false acknowledgement, a lost entry and a false candidacy. */

import assert from 'node:assert/strict';
import { unprovenRules } from '#src/run/messages/propose/proof';
import { recordingOf } from '#src/run/messages/propose/recording';
import { proofChecks } from '#src/run/validate/message-check';
import { mappedIn } from '#src/system-kind/messages/mapping';
import { contrastFor, scriptedCluster } from './support/scripted-cluster.ts';

/** As JSON without the fields that are not set. All entries have term 1. */
function raftpb(send) {
  const step = (from, to, fields) =>
    send(from, to, 'Step', { raft: { from: Number(from[1]), to: Number(to[1]), ...fields } });
  return {
    campaign(from, to, term, index) {
      step(from, to, { type: 5, term, index, logTerm: Math.min(index, 1) });
      step(to, from, { type: 6, term });
    },
    preVote: (from, index) => step(from, 'n1', { type: 17, term: 2, index, logTerm: 1 }),
    append(to, index, rejectHint?) {
      const log = { index, logTerm: Math.min(index, 1), entries: [{ term: 1 }], commit: index };
      step('n1', to, { type: 3, term: 1, ...log });
      const outcome = rejectHint ? { reject: true, index, rejectHint } : { index: index + 1 };
      step(to, 'n1', { type: 4, term: 1, ...outcome });
    },
  };
}

const hashicorp = (send) => ({
  campaign(from, to, Term, LastLogIndex) {
    const request = { Term, LastLogIndex, LastLogTerm: Math.min(LastLogIndex, 1) };
    send(from, to, 'RequestVote', request)({ Granted: true });
  },
  preVote: (from, LastLogIndex) =>
    send(from, 'n1', 'RequestPreVote', { Term: 2, LastLogIndex, LastLogTerm: 1 }),
  append(to, index, LastLog = 0) {
    const respond = send('n1', to, 'AppendEntries', {
      Term: 1,
      PrevLogEntry: index,
      PrevLogTerm: Math.min(index, 1),
      LeaderCommitIndex: index,
      Entries: [{ Index: index + 1, Term: 1, Data: 'a' }],
    });
    respond({ Term: 1, Success: LastLog === 0, LastLog });
  },
});

/** n1 leads, n2 has two entries, and n3 has one. */
function founded(spelling, send) {
  const { campaign, preVote, append } = spelling(send);
  for (const to of ['n2', 'n3']) campaign('n1', to, 1, 0);
  for (const to of ['n2', 'n3']) append(to, 0);
  append('n2', 1);
  return { campaign, preVote, append };
}

const spellings = { etcd: raftpb, 'raft-rs': raftpb, 'hashicorp-raft': hashicorp };

for (const [messages, spelling] of Object.entries(spellings)) {
  describe(`the preset ${messages}`, () => {
    const create = () => {
      const cluster = scriptedCluster({ messages });
      return { ...cluster, ...founded(spelling, cluster.send) };
    };
    contrastFor('acknowledged-match', create)(
      'finds a false acknowledgement',
      ({ append }, isBug) => append(isBug ? 'n3' : 'n2', 2),
    );
    contrastFor('acknowledged-durable', create)('finds a lost entry', ({ append }, isBug) =>
      append(isBug ? 'n2' : 'n3', 2, 1),
    );
    contrastFor('candidate-log', create)('finds a false candidacy', ({ campaign }, isBug) =>
      campaign(isBug ? 'n3' : 'n2', 'n1', 2, 2),
    );
    contrastFor('candidate-log', create)('finds a false pre-vote', ({ preVote }, isBug) =>
      preVote(isBug ? 'n3' : 'n2', 2),
    );
  });
}

describe('the proof of a preset', () => {
  it('edits the messages within their envelope, and names what the run lacked', () => {
    const writes = [];
    const { campaign } = founded(raftpb, (from, to, type, fields) =>
      writes.push({ from, to, bytes: Buffer.from(JSON.stringify({ type, ...fields })) }),
    );
    campaign('n2', 'n3', 2, 2);
    const unproven = unprovenRules(
      mappedIn({ messages: 'etcd' }),
      recordingOf(writes, {}).messages,
    );
    const rules = { 'candidate-log': {}, 'up-to-date-vote': {}, 'commit-own-term': {} };
    assert.deepEqual(
      proofChecks(Object({ rules }), unproven).map(({ name }) => name),
      [
        'these rules catch a violation in edited messages: candidate-log, up-to-date-vote',
        'mapped, but not shown to catch a violation: commit-own-term; this run lacked a commit by a second leader',
      ],
    );
  });
});
