/** Following a leader and learning what is decided. */

import assert from 'node:assert/strict';
import { Bench, ballot, electionTimeoutMs, heartbeatMs, proposals } from '../support/paxos-node.ts';

describe('paxos follower', () => {
  it('commits an accepted value only if its ballot is that of the leader announcing the decision', () => {
    const bench = new Bench().p2a('n2', 1, proposals(1, 'a', 'b', 'c'));
    bench.heartbeat('n2', 1, 3);
    assert.deepEqual(bench.committed(), ['a', 'b']);
    bench.heartbeat('n3', 2, 4);
    assert.deepEqual(
      bench.committed(),
      ['a', 'b'],
      'accepted in 1/n2: 2/n3 may have decided another command',
    );
    assert.equal(bench.message('learn', 'n3').fromSlot, 3);
    bench.learned('n3', 3, ['C'], { round: 2 });
    assert.deepEqual(bench.committed(), ['a', 'b', 'C']);
  });

  it('learns decisions piggybacked on a p2a', () => {
    const bench = new Bench().p2a('n2', 1, proposals(1, 'a'), 1).p2a('n2', 1, proposals(2, 'b'), 2);
    assert.deepEqual(bench.committed(), ['a']);
    assert.equal(bench.sent('learn').length, 0);
  });

  it('persists decisions only together with other records', () => {
    const bench = new Bench().p2a('n2', 1, proposals(1, 'a'), 1).heartbeat('n2', 1, 2);
    assert.deepEqual(
      bench.written.map(({ kind }) => kind),
      ['accept'],
    );
    bench.p2a('n2', 1, proposals(2, 'b'), 2);
    assert.deepEqual(
      bench.written.map(({ kind }) => kind),
      ['accept', 'accept', 'decided'],
    );
    assert.equal(bench.lastSequence, 2);
  });

  it("follows the highest ballot, and preempts a stale leader's heartbeat or p2a", () => {
    const bench = new Bench().heartbeat('n3', 5);
    assert.deepEqual([bench.status().leader, bench.status().term], ['n3', 5]);
    bench.clear().heartbeat('n2', 4).p2a('n2', 4, proposals(1, 'a'), 1);
    assert.deepEqual(
      bench.sent('preempted').map(({ to, message }) => [to, message.ballot]),
      [
        ['n2', ballot(5, 'n3')],
        ['n2', ballot(5, 'n3')],
      ],
    );
    assert.deepEqual(
      [bench.status().leader, bench.sent('p2b').length, bench.sent('heartbeatReply').length],
      ['n3', 0, 0],
    );
    bench.heartbeat('n2', 7);
    assert.equal(bench.status().leader, 'n2');
  });

  it('resets its election timer on a heartbeat', () => {
    const bench = new Bench();
    for (let i = 0; i < 10; i += 1) bench.tick(heartbeatMs * 4).heartbeat('n2', 1);
    assert.equal(bench.tick(electionTimeoutMs - 1).sent('canvass').length, 0);
    assert.equal(bench.tick(1).sent('canvass').length, 2);
    assert.equal(bench.status().leader, undefined);
  });

  it('replies to unknown nodes, which may be new members', () => {
    const bench = new Bench().heartbeat('n9', 1004).p1a('n8', 1005);
    assert.equal(bench.sent('heartbeatReply').at(-1)?.to, 'n9');
    assert.equal(bench.sent('p1b').at(-1)?.to, 'n8');
  });
});

describe('paxos catch-up', () => {
  it('rate-limits its requests for missed decisions', () => {
    const bench = new Bench()
      .heartbeat('n2', 1, 9)
      .heartbeat('n2', 1, 9)
      .p2a('n2', 1, proposals(9, 'x'), 9);
    assert.equal(bench.sent('learn').length, 1);
    bench.tick(heartbeatMs / 2).heartbeat('n2', 1, 9);
    assert.equal(bench.sent('learn').length, 2);
  });

  it('requests more only after a batch marked `more`', () => {
    const bench = new Bench({ limits: { maxBatchEntries: 2 } }).heartbeat('n2', 1, 7);
    assert.equal(bench.sent('learn').length, 1);
    bench.learned('n2', 1, ['a', 'b']);
    assert.equal(bench.sent('learn').length, 1);
    bench.learned('n2', 3, ['c', 'd'], { more: true });
    assert.equal(bench.message('learn').fromSlot, 5);
    bench.learned('n2', 5, ['e']);
    assert.deepEqual(bench.committed(), ['a', 'b', 'c', 'd', 'e']);
    assert.equal(bench.sent('learn').length, 2);
  });

  it('responds only once to a burst of identical requests', () => {
    const bench = new Bench().learned('n2', 1, ['a', 'b']).clear();
    const ask = () => bench.receive('n3', { kind: 'learn', fromSlot: 1 }).sent('learned').length;
    assert.deepEqual([ask(), ask(), ask()], [1, 1, 1]);
    assert.equal(bench.tick(heartbeatMs / 2) && ask(), 2, 'the answer may be lost');
  });

  it('responds with several batches at once, and marks whether more remain', () => {
    const commands = Array.from({ length: 70 }, (_, i) => `c${i + 1}`);
    const bench = new Bench({ limits: { maxBatchEntries: 30 } }).learned('n2', 1, commands);
    const sentBatches = (): unknown[] =>
      bench
        .sent('learned')
        .map(({ message }) => message)
        .map(({ decisions, more }) => [decisions[0]?.slot, decisions.length, more]);
    bench.clear().receive('n3', { kind: 'learn', fromSlot: 2 });
    assert.deepEqual(sentBatches(), [[2, 64, true]]);
    bench.clear().receive('n3', { kind: 'learn', fromSlot: 66 });
    assert.deepEqual(sentBatches(), [[66, 5, false]]);
    bench.clear().receive('n3', { kind: 'learn', fromSlot: 71 });
    assert.deepEqual(sentBatches(), []);
  });

  it('ignores duplicate decisions, and those beyond a gap', () => {
    const bench = new Bench()
      .learned('n2', 1, ['a', 'b'])
      .learned('n3', 2, ['b', 'c'])
      .learned('n3', 5, ['e']);
    assert.deepEqual(bench.committed(), ['a', 'b', 'c']);
    const learnt = bench.written.flatMap((record) =>
      record.kind === 'learned' ? record.decisions.map(({ slot }) => slot) : [],
    );
    assert.deepEqual(learnt, [1, 2, 3]);
  });

  it('a leader ignores decisions for slots it proposes in, lest followers commit its own value', () => {
    const bench = new Bench({ size: 5 }).lead().propose(1, 'mine').sync();
    bench.learned('n4', 1, ['theirs'], { round: 9 }).tick(heartbeatMs);
    assert.deepEqual([bench.committed(), bench.message('heartbeat').decided], [[], 1]);
  });
});
