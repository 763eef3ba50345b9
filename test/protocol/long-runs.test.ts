/** The model of Raft forgets old messages, and still tells a bug from a correct follower. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { HeldEntries } from '#checkers/protocol/raft/held-entries';
import { HighWater } from '#checkers/protocol/raft/progress';
import { messagesKept } from '#checkers/protocol/raft/state';
import { mappedIn } from '#src/system-kind/messages/mapping';
import { MessageReader } from '#src/system-kind/messages/reader';
import { paired } from './support/scripted-raft.ts';

/** n1 replicates one entry after another to n2, and n3 gets only the first. */
function afterEntries(count: number) {
  const [violated, groups] = [[], new Set()];
  const reader = new MessageReader(
    mappedIn({ messages: paired }),
    (_, { violation }) => violation && violated.push(violation.rule),
    { onMatch: ({ group }) => groups.add(group) },
  );
  const send = (from, to, label, fields, more = {}) => {
    const receipt = reader.read({ from, to, label, fields, ...more });
    receipt.arrive('now');
    return receipt;
  };
  const append = (to, prev, length = 1) => {
    const entries = Array(length).fill({ term: 1 });
    send('n1', to, 'append', { term: 1, prev, prevTerm: Math.min(prev, 1), entries, commit: 0 });
  };
  const ack = (from, index) => send(from, 'n1', 'ack', { term: 1, index });
  for (const voter of ['n2', 'n3']) {
    const request = send('n1', voter, 'ask', { term: 1, length: 1, lastTerm: 0 });
    send(voter, 'n1', 'reply', { granted: true }, { request });
  }
  append('n3', 0);
  ack('n3', 1);
  for (let index = 1; index <= count; index += 1) {
    append('n2', index - 1);
    ack('n2', index);
  }
  const [{ raft }] = groups;
  return { send, append, ack, violated, raft };
}

describe('the model of a long run of Raft', () => {
  it('forgets old messages, and checks the new ones as before', () => {
    const count = messagesKept + 100;
    const { send, append, ack, violated, raft } = afterEntries(count);
    const { acknowledged } = raft.leadership('n1', '1').followers.get('n2');
    assert.equal(acknowledged.lastUntil(messagesKept - 10), undefined);
    assert.equal(acknowledged.lastUntil(messagesKept + 10).index, messagesKept / 2 + 2);
    const appends = raft.replica('n2').appends.get('n1');
    assert.deepEqual([appends.after(5), appends.after(count - 1).lastIndex], [undefined, count]);
    // A follower may acknowledge an old entry again, or reject an append of one.
    ack('n2', 3);
    append('n2', 5);
    send('n2', 'n1', 'nack', { term: 1, prev: 5, last: count });
    append('n3', 1, 50);
    ack('n3', 51);
    assert.deepEqual(violated, []);
    ack('n3', 52);
    append('n2', count);
    send('n2', 'n1', 'nack', { term: 1, prev: count, last: 7 });
    assert.deepEqual(violated, ['acknowledged-match', 'acknowledged-durable']);
  });

  it('names no later message for a forgotten index than the true one, and keeps the last mark', () => {
    const marks = new HighWater();
    for (let number = 1; number <= 9; number += 1) marks.raise(10 * number, { number });
    marks.forgetUntil(3);
    marks.forgetUntil(6);
    const reaching = [5, 50, 51, 90, 91].map((index) => marks.firstReaching(index)?.number);
    assert.deepEqual(reaching, [1, 1, 6, 9, undefined]);
    assert.deepEqual([marks.lastUntil(5), marks.lastUntil(6).index], [undefined, 60]);
    marks.forgetUntil(100);
    assert.equal(marks.index, 90);
  });

  it('holds the same entries in ranges as a list of them would', async () => {
    const entry = fc.tuple(fc.nat(12), fc.nat(2));
    const property = fc.property(fc.array(entry, { maxLength: 40 }), (entries) => {
      const [held, list] = [new HeldEntries(), []];
      for (const [index, term] of entries) {
        assert.equal(held.add(index, term), !list.some(([i, t]) => i === index && t === term));
        list.push([index, term]);
      }
      for (let index = -1; index <= 13; index += 1) {
        for (const term of [undefined, 1, 2]) {
          const has = list.some(([i, t]) => i === index && (t === 0 || t === (term ?? t)));
          assert.equal(held.has(index, term), has);
        }
      }
    });
    await fc.assert(property);
  });
});
