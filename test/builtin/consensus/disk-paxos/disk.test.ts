/** The disk node of Disk Paxos: storage, replies and recovery. */

import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { defaultLimits, defaultTiming } from '#src/builtin/consensus/algorithm';
import { createReplica } from '#src/builtin/consensus/create-replica';
import type { ReplicaEffect } from '#src/builtin/consensus/replica';
import { Disk } from '#study/algorithms/disk-paxos/disk';
import type { DiskPaxosMessage, DiskPaxosRecord } from '#study/algorithms/disk-paxos/messages';

const members = ['n1', 'n2', 'n3', 'n4', 'n5'];

const nodeOf = (self: string, durable: readonly unknown[] = []) =>
  createReplica({
    algorithm: 'disk-paxos',
    config: { self, members, timing: defaultTiming, limits: defaultLimits, trace: false },
    options: {},
    durable,
    random: { below: () => 0 },
    nowMs: 0,
    incarnation: 1,
  });

const messagesIn = (effects: readonly ReplicaEffect[]) =>
  effects.flatMap((effect) =>
    effect.kind === 'send' && effect.message.kind === 'algorithm'
      ? [effect.message.message as DiskPaxosMessage<string>]
      : [],
  );

const write = (number: number, ballot: number, command: string, life = 1) =>
  ({
    kind: 'write',
    life,
    number,
    ballot,
    chosen: 0,
    blocks: [{ slot: 1, term: ballot, command }],
  }) as const;

describe('a disk of Disk Paxos', () => {
  it('stores blocks of any ballot, and ignores only writes that their owner has superseded', () => {
    const disk = nodeOf('n3');
    const ask = (from: string, message: DiskPaxosMessage<string>) =>
      messagesIn(
        disk.step({ kind: 'peer', nowMs: 0, from, message: { kind: 'algorithm', message } }),
      );
    assert.equal(ask('n1', write(2, 10, 'new'))[0]?.kind, 'written');
    assert.deepEqual(ask('n1', write(1, 5, 'old')), []);
    // A duplicate is acknowledged again, since the reply may have been lost. A new incarnation
    // restarts its request numbers.
    assert.equal(ask('n1', write(2, 10, 'new'))[0]?.kind, 'written');
    assert.equal(ask('n2', write(1, 3, 'lower'))[0]?.kind, 'written');
    const [answer] = ask('n2', { kind: 'read', life: 1, number: 2, after: 0, count: 9 });
    assert.ok(answer?.kind === 'blocks');
    assert.deepEqual(
      answer.blocks.map(({ command }) => command),
      ['new', 'lower'],
    );
    assert.equal(ask('n1', write(1, 15, 'newest', 2))[0]?.kind, 'written');
  });

  it('acknowledges a write only once it is durable', () => {
    const message = { kind: 'algorithm', message: write(1, 5, 'x') } as const;
    const effects = nodeOf('n3').step({ kind: 'peer', nowMs: 0, from: 'n1', message });
    const persist = effects.find(({ kind }) => kind === 'persist');
    const send = effects.find(({ kind }) => kind === 'send');
    assert.ok(persist?.kind === 'persist' && send?.kind === 'send');
    assert.equal(send.afterDurable, persist.sequence);
  });

  it('rejects client requests, and names the processors', () => {
    const body = { kind: 'query', query: { f: 'read', key: 'x' } } as const;
    const [reply] = nodeOf('n4').step({ kind: 'client', nowMs: 0, request: 1, body });
    assert.ok(reply?.kind === 'reply' && reply.response.kind === 'error');
    assert.match(String(reply.response.detail), /n4 is a disk .* ask n1, n2/);
  });

  it('recovers the same blocks from a compacted log', async () => {
    const record = fc.record({
      owner: fc.constantFrom('n1', 'n2'),
      slots: fc.array(fc.integer({ min: 1, max: 9 }), { maxLength: 4 }),
    });
    await fc.assert(
      fc.property(fc.array(record), fc.integer({ min: 1, max: 5 }), (writes, blocksMax) => {
        const records = writes.map(
          ({ owner, slots }, i): DiskPaxosRecord<string> => ({
            owner,
            life: 1,
            number: i,
            ballot: i,
            chosen: 0,
            blocks: slots.map((slot) => ({ slot, term: i, command: `${i}` })),
          }),
        );
        const disk = new Disk<string>(records);
        const again = new Disk<string>(disk.records(blocksMax));
        const everything = { after: 0, count: 100 };
        assert.deepEqual(again.read(everything), disk.read(everything));
        assert.deepEqual(again.areas, disk.areas);
        assert.ok(
          disk
            .records(blocksMax)
            .every((record) => 'blocks' in record && record.blocks.length <= blocksMax),
        );
      }),
    );
  });

  it('replaces the blocks that a snapshot covers, and recovers the snapshot', () => {
    const written = (owner: string): DiskPaxosRecord<string> => ({
      owner,
      life: 1,
      number: 1,
      ballot: 1,
      chosen: 0,
      blocks: [1, 2, 3].map((slot) => ({ slot, term: 1, command: `${slot}` })),
    });
    const disk = new Disk<string>([written('n1'), written('n2')]);
    disk.keep({ slot: 2, term: 1, state: 'after 2' });
    for (const one of [disk, new Disk<string>(disk.records(9))]) {
      assert.deepEqual(one.snapshot, { slot: 2, term: 1, state: 'after 2' });
      assert.deepEqual(
        one.read({ after: 0, count: 9 }).map(({ slot }) => slot),
        [3, 3],
      );
    }
  });

  it('rejects the log records of another algorithm', () => {
    assert.throws(() => nodeOf('n3', [{ kind: 'promise', ballot: 3 }]), /not a record of a disk/);
  });
});
