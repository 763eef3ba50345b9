import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { faultWords } from '#reports/trace/fault-words';
import { hasMessageChain } from '#reports/verdict/message-chain';
import { algorithmNamed } from '#src/builtin/consensus/algorithms';
import { messageEvents } from '#src/builtin/harness/timeline';

describe('the messages on a timeline', () => {
  const event = (kind, id, ms, more = {}) => ({
    kind,
    id,
    from: 'n1',
    to: 'n2',
    timeNs: ms * 1e6,
    ...more,
  });

  it('are delivered, duplicated or lost', () => {
    const events = [
      event('sent', 1, 1, { message: 'append', term: 3 }),
      event('sent', 2, 2, { message: 'heartbeat' }),
      event('delivered', 1, 3),
      event('lost', 2, 4, { why: 'cut' }),
      event('delivered', 1, 5),
    ];
    assert.deepEqual(
      messageEvents(events, algorithmNamed('raft')).map(({ timeMs, endMs, text, isRoutine }) => [
        timeMs,
        endMs,
        text,
        isRoutine,
      ]),
      [
        [1, 3, 'append, term 3', undefined],
        [2, undefined, 'heartbeat, lost: cut', true],
        [1, 5, 'append, term 3, duplicate', undefined],
      ],
    );
  });

  const message = fc
    .tuple(
      fc.nat(3),
      fc.integer({ min: 1, max: 3 }),
      fc.nat(20),
      fc.integer({ min: 1, max: 6 }),
      fc.boolean(),
    )
    .map(([from, by, timeMs, forMs, isLost]) => ({
      kind: 'message',
      node: `n${from + 1}`,
      to: `n${((from + by) % 4) + 1}`,
      timeMs,
      ...(!isLost && { endMs: timeMs + forMs }),
    }));

  const reaches = (from, atMs, messages) =>
    from === 'n2' ||
    messages.some(
      ({ node, to, timeMs, endMs = Infinity }) =>
        node === from && timeMs >= atMs && endMs <= 18 && reaches(to, endMs, messages),
    );

  it('form a chain exactly if a brute-force search finds one', async () => {
    await fc.assert(
      fc.property(fc.array(message, { maxLength: 16, size: 'max' }), (messages) => {
        const found = hasMessageChain(
          { node: 'n1', timeMs: 3 },
          { node: 'n2', timeMs: 18 },
          messages,
        );
        assert.equal(found, reaches('n1', 3, messages));
      }),
    );
  });
});

describe('the description of a fault', () => {
  const words = (fault, resolved = ['n3']) =>
    faultWords({ entry: { fault, target: 'leader' }, resolved, leader: 'n3' });

  it('names its targets and its effect, also for an unknown kind', () => {
    assert.equal(words({ kind: 'pause' }), 'the leader (n3) is paused');
    assert.equal(
      words({ kind: 'power-loss', unsynced: 'torn' }, ['n1', 'n2']),
      'n1 and n2 lose power; data that was not fsynced is torn',
    );
    assert.match(
      words({ kind: 'partition', shape: 'isolate', direction: 'in', style: 'drop' }),
      /messages to the leader \(n3\) are blocked \(messages are lost\)/,
    );
    assert.match(words({ kind: 'cosmic-ray' }), /cosmic-ray on the leader \(n3\)/);
  });
});
