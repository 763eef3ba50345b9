import assert from 'node:assert/strict';
import { logSourcesOf } from '#src/adapter/events';
import { Payload } from '#src/adapter/stepped/payload';
import { roleReaderFor } from '#src/adapter/stepped/sent-roles';
import { extended } from '#src/run/messages/infer/merge';
import { inferredSchema, sourcesWith } from '#src/system-kind/messages/inferred';
import { outlineOf } from '#src/system-kind/messages/outline';

const requestVote = { type: 'RequestVote', term: 'term' };
const appendEntries = { type: 'Append', term: 'term', commit: 'commit' };
const vote = { type: 'Vote', term: 'term', when: { granted: true } };
const known = { messages: { requestVote, appendEntries } };
const later = (mappings, more = {}) => ({ mappings, traffic: {}, assumesTieOrder: false, ...more });

describe('an inferred mapping', () => {
  it('gains messages and fields, and loses none', () => {
    const position = { lastIndex: 'last', lastTerm: 'lastTerm' };
    const { messages } = extended(
      known,
      later({ requestVote: { ...requestVote, ...position }, vote }),
    );
    assert.deepEqual(messages, {
      requestVote: { ...requestVote, ...position },
      vote,
      appendEntries,
    });
  });

  it('learns that a field may be omitted, and does not forget it', () => {
    const omitting = { appendEntries: { ...appendEntries, commit: 'commit?' } };
    const tolerant = extended(known, later(omitting));
    assert.deepEqual(tolerant.messages.appendEntries, omitting.appendEntries);
    assert.equal(extended(tolerant, later({ appendEntries })), undefined);
  });

  for (const [what, other] of Object.entries({
    'another field': later({ vote, appendEntries: { ...appendEntries, commit: 'prev' } }),
    'another condition': later({ vote, requestVote: { ...requestVote, when: { urgent: false } } }),
    'another pairing': later(
      { requestVote, vote },
      { traffic: { pairing: { request: 'a', response: 'b' } } },
    ),
    'no common message': later({ prepare: { type: 'Prepare', ballot: 'b' } }),
    'a group in only some messages': later({ requestVote: { ...requestVote, group: 'shard' } }),
    'nothing new': later({ requestVote }),
  })) {
    it(`stays as it is after a run with ${what}`, () =>
      assert.equal(extended(known, other), undefined));
  }

  it('gains the values of a decree, but none for a register', () => {
    const prepare = { type: 'Prepare', group: 'key', ballot: 'b' };
    const accept = { type: 'Accept', group: 'key', ballot: 'b' };
    const decide = { type: 'Learn', group: 'key', value: 'v' };
    const promise = { ...prepare, type: 'Promise' };
    const valued = { ...accept, value: 'v' };
    const register = { messages: { prepare, promise, accept } };
    assert.equal(extended(register, later({ prepare, accept: valued })), undefined);
    assert.equal(extended(register, later({ prepare, accept: valued, decide })), undefined);
    const decree = { messages: { prepare, promise, accept: valued } };
    assert.deepEqual(extended(decree, later({ accept: valued, decide })).messages.decide, decide);
  });

  it('takes the order of a tie only while that is assumed', () => {
    const prepare = (node) => ({
      prepare: { type: 'Prepare', ballot: ['round', node] },
      promise: { type: 'Promise', ballot: ['round', node] },
    });
    const learnt = extended(
      { messages: prepare('node'), assumesTieOrder: true },
      later(prepare('node desc')),
    );
    assert.deepEqual(learnt, { messages: prepare('node desc') });
    assert.equal(extended(learnt, later(prepare('node'))), undefined);
  });

  it('yields to a written mapping, a preset and `none`', () => {
    for (const messages of [{ requestVote }, 'etcd', 'none'] as const) {
      const sources = logSourcesOf({ events: { messages } });
      assert.equal(sourcesWith(sources, known), sources);
    }
  });

  it("follows the adapter's other settings", () => {
    const sources = logSourcesOf({
      events: { stateless: ['Gossip'], skipRules: ['commit-quorum'] },
    });
    const { mapped, skipRules } = sourcesWith(sources, { ...known, stateless: ['Ping'] });
    assert.deepEqual(
      [mapped[0].traffic.stateless, skipRules],
      [['Ping', 'Gossip'], ['commit-quorum']],
    );
  });

  it('is refused in a stored test if it is not valid', () => {
    assert.ok(inferredSchema.safeParse(known).success);
    assert.ok(!inferredSchema.safeParse({ messages: { vote: { type: 'Vote' } } }).success);
  });
});

describe('the outline of a message', () => {
  const promise = (fields) => outlineOf('Promise', { ballot: 3, ...fields });

  it('depends on which fields are filled', () => {
    const all = [
      { accepted: 0 },
      { accepted: 2 },
      { accepted: [{ slot: 1 }] },
      { accepted: [{ slot: 1, value: 'a' }] },
    ];
    assert.equal(new Set(all.map(promise)).size, all.length);
    assert.equal(promise({ accepted: [] }), promise({ accepted: null }));
  });

  it('ignores values, and the keys of a map', () => {
    assert.equal(
      promise({ log: { 1: { v: 'a' } } }),
      promise({ ballot: 9, log: { 7: { v: 'b' }, 8: { v: 'c' } } }),
    );
  });
});

describe('the roles of nodes that report none', () => {
  const preVote = { ...requestVote, when: { pre: true }, lastIndex: 'last', lastTerm: 'last' };
  const inferred = {
    messages: { requestVote, preVote, vote, appendEntries },
    roles: true,
  } as const;
  const read = roleReaderFor(logSourcesOf({}), inferred);
  const roleAfter = (role, term, body) => {
    const effect = read('n1', { role, term }, new Payload(JSON.stringify(body), body));
    return effect && `${effect.role} ${effect.term}`;
  };

  it('follow their messages', () => {
    assert.equal(roleAfter('follower', 1, { type: 'RequestVote', term: 2 }), 'candidate 2');
    assert.equal(roleAfter('candidate', 2, { type: 'Append', term: 2, commit: 0 }), 'leader 2');
    assert.equal(roleAfter('leader', 2, { type: 'Vote', term: 3, granted: true }), 'follower 3');
  });

  it('ignore late messages and pre-votes', () => {
    assert.equal(roleAfter('leader', 2, { type: 'RequestVote', term: 2 }), undefined);
    assert.equal(roleAfter('follower', 3, { type: 'Append', term: 2, commit: 0 }), undefined);
    assert.equal(
      roleAfter('follower', 1, { type: 'RequestVote', term: 2, pre: true, last: 0 }),
      undefined,
    );
  });
});
