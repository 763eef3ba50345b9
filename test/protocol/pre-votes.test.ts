/**
 * The log that a pre-vote states is checked, but the pre-vote changes no term and casts no vote.
 */

import assert from 'node:assert/strict';
import { eventProblems } from '#src/system-kind/events/schema';
import { contrastFor } from './support/scripted-cluster.ts';
import { paired, raft } from './support/scripted-raft.ts';

const log = { lastIndex: 'length - 1', lastTerm: 'lastTerm' };
const mappings = {
  'its own type': { preVote: { type: 'poll', term: 'term', ...log } },
  'a flag': { preVote: { type: 'ask', when: { 'trial?': true }, term: 'term', ...log } },
  'only its name': {},
};

for (const [name, messages] of Object.entries(mappings)) {
  /** `terms` are those of the entries in the log. */
  function create() {
    const cluster = raft({ messages });
    const poll = (node, term, terms) =>
      cluster.send(node, 'n3', Object(messages).preVote?.type ?? 'PreVoteRequest', {
        term,
        trial: true,
        length: terms.length + 1,
        lastTerm: Number(terms.at(-1) ?? 0),
      });
    return { ...cluster, poll };
  }

  describe(`a pre-vote with ${name}`, () => {
    const durable = contrastFor('acknowledged-durable', create);

    for (const term of [1, 2]) {
      contrastFor('candidate-log', create)(
        `states only an entry that was received, with term ${term}`,
        ({ n1, poll }, isBug) => {
          n1(isBug ? 'n3' : 'n2', '11', 1);
          poll('n2', term, '11');
        },
      );
    }

    durable('may leave late, but not after a restart', ({ n1, poll, recorder }, isBug) => {
      if (!isBug) recorder.started('n2');
      n1('n2', '11', 1)();
      if (isBug) recorder.started('n2');
      poll('n2', 2, '1');
    });

    durable('covers the acknowledgements of an earlier term', ({ n1, poll }, isBug) => {
      n1('n2', '11', 1)();
      poll('n2', 3, isBug ? '1' : '11');
    });

    durable('shows entries that a recovery has revived', (cluster, isBug) => {
      const { n1, elect, poll, recorder } = cluster;
      n1('n2', '111', 1)(true, true);
      elect('n3', 2, '1', ['n1'])('n2', '12', 1)();
      recorder.started('n2');
      poll('n2', 3, isBug ? '111' : '12');
    });

    contrastFor('election-quorum', create)('elects nobody', ({ elect, poll }, isBug) => {
      poll('n2', 2, '1')({ granted: true });
      elect('n2', 2, '1', isBug ? [] : ['n3'])('n1', '12', 1);
    });

    it('is no vote of its sender, and leaves its term', () => {
      const { n1, elect, poll, result, events } = create();
      const { length } = events;
      poll('n2', 9, '1');
      poll('n2', 2, '1');
      assert.equal(events.length, length);
      n1('n2', '11', 1)();
      elect('n1', 2, '11', ['n2']);
      assert.deepEqual(result().anomalies ?? [], []);
    });
  });
}

describe('the mapping of a pre-vote', () => {
  it('needs a log position and the real request, but no term', () => {
    const problemsOf = (messages) => eventProblems({ messages }).join('\n');
    assert.equal(problemsOf({ ...paired, preVote: { type: 'poll', ...log } }), '');
    assert.match(
      problemsOf({ preVote: { type: 'poll', lastIndex: 'index' } }),
      /lacks `lastTerm`\n.*needs the real request, `requestVote`/,
    );
  });
});
