/** Proposals for serde's tuple variants behind a wrapper whose node IDs look like terms. */

import assert from 'node:assert/strict';
import { duellingPaxos, propose, raft, type Sent } from './streams.ts';

/** How each wraps a variant, and the path of that variant's tuple. */
const wrappers: Record<
  string,
  [wrap: (from: number, to: number, body: object) => object, pathOf: (variant: string) => string]
> = {
  'a struct with the sender': [(from, _, msg) => ({ from, msg }), () => 'msg'],
  'a struct with both ends': [(from, to, msg) => ({ from, to, msg }), () => 'msg'],
  'a struct with other names': [
    (sender, receiver, data) => ({ sender, receiver, data }),
    (variant) => `data.${variant}`,
  ],
  'a tuple': [(from, _, body) => [from, body], (variant) => `1.${variant}`],
  'another variant': [(from, to, body) => ({ Peer: [from, to, body] }), (name) => `2.${name}`],
};

/** Node k leads term k. */
const raftTuples = raft({
  ask: ({ term, last, lastTerm }) => ({ RequestVote: [last, lastTerm, term] }),
  vote: ({ term }) => ({ Vote: [term, true] }),
  append: ({ term, prev, prevTerm, entries }) => ({
    Append: [term, prev, prevTerm, entries.map((one) => [one.term, `c${one.index}`])],
  }),
  appended: ({ term, ok, prev, entries }) => ({
    Appended: [term, ok, ok ? prev + entries.length : 0],
  }),
});

/** Each proposer has one ballot. */
const paxosTuples = duellingPaxos(
  (phase, { ballot: [round, node], slot, value }) => {
    const ballot = 10 * round + node;
    return [
      { Prepare: [ballot, slot] },
      { Promise: [ballot, slot] },
      { Accept: [ballot, slot, value] },
      { Accepted: [ballot, slot] },
    ][phase];
  },
  { perSlot: true, rounds: [1, 2].map((node) => [1, node]) },
);

for (const [name, [wrap, pathOf]] of Object.entries(wrappers)) {
  describe(`a proposal for tuple variants within ${name}`, () => {
    const proposeWrapped = (all: readonly Sent[]) =>
      propose(
        all.map(([from, to, body]) => [from, to, wrap(Number(from[1]), Number(to[1]), body)]),
      );

    it('takes no address for a term', () => {
      const { requestVote, vote, appendEntries } = proposeWrapped(raftTuples);
      assert.deepEqual(
        [requestVote?.term, vote?.term, appendEntries?.term],
        [`${pathOf('RequestVote')}.2`, `${pathOf('Vote')}.0`, `${pathOf('Append')}.0`],
      );
    });

    it('takes no address or slot for a ballot', () => {
      const { prepare, accept } = proposeWrapped(paxosTuples);
      assert.deepEqual(
        [prepare?.ballot, accept?.ballot, accept?.slot],
        [`${pathOf('Prepare')}.0`, `${pathOf('Accept')}.0`, `${pathOf('Accept')}.1`],
      );
    });
  });
}
