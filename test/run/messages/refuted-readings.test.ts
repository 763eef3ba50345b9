/** A run refutes a reading only by what the nodes do with the messages. */

import assert from 'node:assert/strict';
import { logSourcesOf } from '#src/adapter/events';
import { refutationsIn } from '#src/run/messages/infer/refute';
import { proposalFor } from '#src/run/messages/propose/propose';
import { inferredMappings, inferredSchema, sourcesWith } from '#src/system-kind/messages/inferred';
import { plain, proposalOf, raft, type Sent, writesOf } from './streams.ts';

const { mappings: messages } = proposalOf(raft());
const mapped = inferredMappings({ messages });

describe('a match index that covers more than its append', () => {
  const append = (prev, count): Sent => {
    const entries = Array.from({ length: count }, (_, i) => ({ term: 2, index: prev + 1 + i }));
    return ['n1', 'n2', plain.append({ term: 2, prev, prevTerm: 1, commit: 0, entries })];
  };
  const response = (more = {}): Sent => [
    'n2',
    'n1',
    { type: 'Appended', term: 2, success: true, index: 7, upTo: 4, match: 7, ...more },
  ];
  /** Each message arrives after `delay` further ones were sent. */
  function refuted(
    later: Sent[],
    { delay = 0, first = append(4, 0), alternatives = ['index', 'upTo'], under = mapped } = {},
  ) {
    const writes = writesOf([first, response(), ...later]).map((one, i) => ({
      ...one,
      deliveredAfter: i + 1 + delay,
    }));
    return refutationsIn(under, proposalFor(writes, {}), alternatives).map(({ is }) => is.index);
  }

  it('is replaced by the next reading, if the leader still sends those entries', () => {
    assert.deepEqual(refuted([append(4, 1)]), ['upTo']);
  });

  it('is dropped if the run refutes every reading', () => {
    assert.deepEqual(refuted([append(4, 1)], { alternatives: ['match'] }), [undefined]);
  });

  it('stands if the leader continues after it', () => {
    assert.deepEqual(refuted([append(4, 1), append(7, 1)]), []);
  });

  it('stands if the leader sends only heartbeats', () => {
    assert.deepEqual(refuted([append(4, 0)]), []);
  });

  it('stands if the leader only repeats what it had sent', () => {
    assert.deepEqual(refuted([append(4, 3)], { first: append(4, 3) }), []);
  });

  it('stands if the response was still in flight', () => {
    assert.deepEqual(refuted([append(4, 1)], { delay: 1 }), []);
  });

  it('stands if another response may have lowered it', () => {
    for (const other of [{ success: false }, { index: 4 }])
      assert.deepEqual(refuted([response(other), append(4, 1)]), []);
  });

  it('stands if its name says what it is', () => {
    const appended = { ...Object(messages.appended), index: 'match' };
    const under = inferredMappings({ messages: { ...messages, appended } });
    assert.deepEqual(refuted([append(4, 1)], { under }), []);
  });
});

describe('a flag that the trial runs did not show', () => {
  /** Only the leader of the last term sends each request twice, and `isMarked` selects one. */
  function refuted(isMarked) {
    const marked = (spell) => (facts) =>
      facts.isPre && facts.term < 3
        ? undefined
        : { ...spell(facts), ...(isMarked(facts) && { trial: true }) };
    const sent = raft({ ask: marked(plain.ask), vote: marked(plain.vote) }, { hasPreVotes: true });
    return refutationsIn(mapped, proposalOf(sent.filter(([, , body]) => body)), []);
  }
  const found = () => refuted(({ isPre }) => isPre);

  it('marks pre-votes, if such requests precede the real ones and elect nobody', () => {
    assert.deepEqual(
      found().map(({ is }) => is.when),
      [{ 'trial?': false }, { granted: true, 'trial?': false }],
    );
  });

  it('marks none, if such a request has elected a leader', () => {
    assert.deepEqual(
      refuted(({ term }) => term === 3),
      [],
    );
  });

  it('corrects an unconfirmed mapping, but not a confirmed one', () => {
    const inferred = inferredSchema.parse({ refuted: found() });
    const conditions = [true, false].map(
      (unconfirmed) =>
        sourcesWith(logSourcesOf({ events: { messages, unconfirmed } }), inferred).mapped[0].mapping
          .when,
    );
    assert.deepEqual(conditions, [{ 'trial?': false }, undefined]);
  });
});
