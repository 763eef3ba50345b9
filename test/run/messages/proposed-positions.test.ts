/** The proposal compares a field with the run before it trusts its name. */

import assert from 'node:assert/strict';
import { matchesOf } from '#src/run/messages/propose/matches';
import { proposalFor } from '#src/run/messages/propose/propose';
import { sampleOf } from '#src/run/messages/propose/samples';
import { proposalChecks } from '#src/run/validate/message-check';

/** Each pair is a request of n1 and the response of n2. */
function propose(pairs, isPaired = true) {
  const writes = pairs.flatMap((pair) =>
    pair.map((body, i) => ({
      from: `n${1 + i}`,
      to: `n${2 - i}`,
      bytes: Buffer.from(JSON.stringify(body)),
      ...(isPaired && { connection: 1, isResponse: i === 1 }),
    })),
  );
  const proposal = proposalFor(writes, {});
  return { ...Object(proposal.mappings), text: proposalChecks(proposal)[0].details.join('\n') };
}

/** Two terms with three entries each. The functions get an index that counts from 1. */
function raft({
  candidate = (last): object => ({ lastLogIndex: last }),
  previous = (index, term): object => ({ prevLogIndex: index, prevLogTerm: term }),
  ack = (_last): object => ({}),
} = {}) {
  return [1, 2].flatMap((term) => [
    [
      { type: 'RequestVote', term, lastLogTerm: term - 1, ...candidate(3 * term - 3) },
      { type: 'VoteReply', term, granted: true },
    ],
    ...[3, 2, 1]
      .map((back) => 3 * term - back)
      .map((prev) => [
        {
          type: 'Append',
          term,
          ...previous(prev, Math.ceil(prev / 3)),
          entries: [{ term, command: prev }],
        },
        { type: 'AppendReply', term, success: true, ...ack(prev + 1) },
      ]),
  ]);
}

describe('proposed positions in a log', () => {
  it('do not count a response that its handler has voided', () => {
    const { appended } = propose(raft({ ack: () => ({ valid: true }) }));
    assert.deepEqual(appended.when, { success: true, valid: true });
  });

  it('take a numeric state for the status of a response', () => {
    const { appended } = propose(raft({ ack: () => ({ success: undefined, state: 0 }) }));
    assert.deepEqual(appended.when, { state: 0 });
  });

  it('do not apply to an append that doubles as a snapshot', () => {
    const previous = (prevLogIndex) => ({ prevLogIndex, hasSnapshot: false });
    const { appendEntries, text } = propose(raft({ previous }));
    assert.deepEqual([appendEntries.term, appendEntries.entries], ['term', undefined]);
    assert.match(text, /with hasSnapshot, it is a snapshot/);
  });

  it("tell a candidate's last index from a length, and omit one that has another base", () => {
    const of = (stated) => propose(raft({ candidate: (last) => ({ lastLogIndex: stated(last) }) }));
    assert.deepEqual(of((last) => last).requestVote, {
      type: 'RequestVote',
      term: 'term',
      lastIndex: 'lastLogIndex',
      lastTerm: 'lastLogTerm',
    });
    assert.equal(of((last) => last + 1).requestVote.lastIndex, 'lastLogIndex - 1');
    const { requestVote, text } = of((last) => last + 2);
    assert.equal(requestVote.lastIndex, undefined);
    assert.match(text, /^omitted requestVote.lastIndex: n1 campaigned with lastLogIndex=5/m);
    assert.match(text, /^unchecked, since events.messages lacks requestVote.lastIndex: \w/m);
  });

  it('tell a match index from the next and the previous one', () => {
    for (const isPaired of [true, false]) {
      const of = (offset) =>
        propose(raft({ ack: (last) => ({ match: last + offset }) }), isPaired).appended.index;
      assert.deepEqual([0, 1, -1].map(of), ['match', 'match - 1', undefined]);
    }
    assert.equal(propose(raft({ ack: (lastIndex) => ({ lastIndex }) })).appended.index, undefined);
  });

  it('are found by the name of a wrapper with the field `id`', () => {
    const ack = (id) => ({ match_idx: { id }, last_log_idx: { id } });
    assert.equal(propose(raft({ ack }), false).appended.index, 'match_idx.id');
  });

  it('take a next index only if there is no request, since it may be the end of the log', () => {
    const of = (isPaired) =>
      propose(raft({ ack: (last) => ({ NextIndex: last + 1 }) }), isPaired).appended.index;
    assert.deepEqual([true, false].map(of), [undefined, 'NextIndex - 1']);
  });

  it('take the index of a response without a flag only if its type says success', () => {
    const of = (type) =>
      propose(raft({ ack: (index) => ({ type, index, success: undefined }) }), false).appended
        .index;
    assert.deepEqual(['Appended', 'AppendReply'].map(of), ['index', undefined]);
  });

  it('include rejections that the run lacks, and snapshots that fit the log', () => {
    const of = (lastIncludedIndex) =>
      propose([
        ...raft(),
        [{ type: 'InstallSnapshot', term: 2, lastIncludedIndex, lastIncludedTerm: 1 }],
      ]);
    assert.deepEqual(of(3).rejected, {
      type: 'AppendReply',
      when: { success: false },
      term: 'term',
    });
    assert.equal(of(3).installSnapshot.lastIndex, 'lastIncludedIndex');
    assert.equal(of(4).installSnapshot, undefined);
  });

  it('read a previous entry that is nested, and absent before index 0', () => {
    const pairs = raft({
      previous: (index, term) => (index > 0 ? { before: { index: index - 1, term } } : {}),
    });
    const { appendEntries } = propose(pairs);
    assert.deepEqual(
      [appendEntries.prevIndex, appendEntries.prevTerm],
      ['before.index ?? -1', 'before.term?'],
    );
    const first = sampleOf({ from: 'n1', to: 'n2', label: 'Append', fields: pairs[1][0] }, 0);
    assert.equal(matchesOf('appendEntries', appendEntries, [first])[0].content.lastIndex, 0);
    assert.match(propose(raft({ previous: () => ({}) })).text, /^omitted appendEntries.entries/m);
  });

  it('include the slots of a Paxos whose `Accept` responds to `Propose`', () => {
    const pairs = [1, 2].flatMap((ballot) => [
      [
        { type: 'Prepare', ballot },
        { type: 'Promise', ballot },
      ],
      [
        { type: 'Propose', ballot, slot: 1, value: 'x' },
        { type: 'Accept', ballot, slot: 1 },
      ],
    ]);
    const { accept, accepted } = propose(pairs, false);
    assert.deepEqual([accept?.type, accepted?.type, accepted?.slot], ['Propose', 'Accept', 'slot']);
  });

  it('include the parts of a ballot, even if one has the name of a ballot', () => {
    const pairs = [1, 2].flatMap((n) => {
      const rnd = { n, pid: 1 };
      return [
        [
          { type: 'Prepare', ballot: rnd },
          { type: 'Promise', ballot: rnd },
        ],
        [
          { type: 'Accept', rnd, slot: 1, value: 'x' },
          { type: 'Accepted', rnd, slot: 1 },
        ],
      ];
    });
    assert.deepEqual(propose(pairs, false).accepted?.ballot, ['rnd.n', 'rnd.pid']);
  });

  it('include what a promise reports, unless nobody proposed it', () => {
    const of = (report, place: object = { slot: 1 }) =>
      propose(
        [1, 2].flatMap((ballot) => [
          [
            { type: 'Prepare', ballot, ...place },
            { ok: true, ...report(ballot) },
          ],
          [{ type: 'Accept', ballot, slot: 1, value: 'x' }, { ok: true }],
        ]),
      ).promise;
    assert.equal(of((n) => ({ acceptedN: n - 1 })).acceptedBallot, 'acceptedN');
    assert.equal(of((n) => ({ acceptedN: n })).acceptedBallot, undefined);
    const nested = of((n) => ({ seen: n, acceptedProposal: { number: n - 1, value: 'x' } }));
    assert.equal(nested.acceptedBallot, 'acceptedProposal.number');
    assert.deepEqual(
      of((n) => ({ log: n > 1 ? [{ slot: 1, ballot: 1 }] : [] }), {}),
      { when: { ok: true }, entries: 'log', entryIndex: 'slot', entryBallot: 'ballot' },
    );
  });
});
