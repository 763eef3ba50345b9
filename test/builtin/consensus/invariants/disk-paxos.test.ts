/** Each Disk Paxos invariant on a violating trace, and on a similar but correct one. */

import assert from 'node:assert/strict';
import { createInvariants, type Traced } from '#src/builtin/consensus/invariants/index';
import type { ConsensusTrace } from '#src/builtin/consensus/trace';
import type { Area } from '#study/algorithms/disk-paxos/messages';

const disks = ['n3', 'n4', 'n5'];
const members = ['n1', 'n2', ...disks];

type Block = readonly [slot: number, ballot: number, hash: number];

/** Builds the trace of two processors and three disks. Commands are represented by hashes. */
class Script {
  readonly events: Traced[] = [];
  readonly #incarnations = new Map<string, number>();
  #number = 0;
  #sequence = 0;

  constructor() {
    for (const node of members) this.start(node);
  }

  emit(node: string, event: ConsensusTrace): this {
    const seq = this.events.length + 1;
    const incarnation = this.#incarnations.get(node) ?? 0;
    this.events.push({ ...event, node, seq, timeNs: seq, incarnation });
    return this;
  }

  start(node: string, areas: readonly Area[] = []): this {
    this.#incarnations.set(node, (this.#incarnations.get(node) ?? 0) + 1);
    return this.emit(node, { ev: 'diskPaxosStarted', term: 0, disks, areas });
  }

  /** The disk receives the blocks, which are not yet durable. */
  write(disk: string, owner: string, term: number, blocks: readonly Block[] = []): this {
    this.#number += 1;
    this.#sequence += 1;
    const [number, sequence] = [this.#number, this.#sequence];
    return this.emit(disk, {
      ev: 'blocksWritten',
      term,
      owner,
      life: 1,
      number,
      sequence,
      blocks,
    });
  }

  /** Acknowledges the latest write. */
  acknowledge(disk: string, owner: string, term: number, afterDurable = this.#sequence): this {
    const number = this.#number;
    return this.emit(disk, {
      ev: 'writeAcknowledged',
      term,
      owner,
      life: 1,
      number,
      afterDurable,
    });
  }

  durable(disk: string): this {
    return this.emit(disk, { ev: 'blocksDurable', term: 0, sequence: this.#sequence });
  }

  read(disk: string, by: string, term: number): this {
    this.#number += 1;
    return this.emit(disk, { ev: 'blocksRead', term, by, life: 1, number: this.#number });
  }

  /** The correct sequence on one disk: write, sync, then read. */
  pass(disk: string, owner: string, term: number, blocks: readonly Block[] = []): this {
    return this.write(disk, owner, term, blocks).durable(disk).read(disk, owner, term);
  }

  prepared(node: string, term: number, quorum: readonly string[]): this {
    return this.emit(node, { ev: 'prepared', term, quorum });
  }

  /** `counted` is the leader's quorum of disks. */
  choose(node: string, term: number, index: number, counted: readonly string[]): this {
    const matches = Object.fromEntries(disks.map((d) => [d, counted.includes(d) ? index : 0]));
    const about = { term, index, lastIndex: index, role: 'leader', matches } as const;
    return this.emit(node, { ev: 'commit', ...about });
  }

  violated(): readonly string[] {
    const invariants = createInvariants({ algorithm: 'disk-paxos', members });
    for (const event of this.events) invariants.observe(event);
    return invariants.violations.map(({ invariant }) => invariant);
  }
}

/** n1 has chosen command 7 for slot 1, in ballot 5, with n3 and n4. */
const chosen = (): Script =>
  new Script()
    .pass('n3', 'n1', 5)
    .pass('n4', 'n1', 5)
    .prepared('n1', 5, ['n3', 'n4'])
    .pass('n3', 'n1', 5, [[1, 5, 7]])
    .pass('n4', 'n1', 5, [[1, 5, 7]])
    .choose('n1', 5, 1, ['n3', 'n4']);

describe('invariants of Disk Paxos', () => {
  it('a correct trace with a second processor and a disk restart violates none', () => {
    const script = chosen()
      .pass('n4', 'n2', 6)
      .pass('n5', 'n2', 6)
      .prepared('n2', 6, ['n4', 'n5'])
      .start('n4', [
        { owner: 'n1', life: 1, number: 9, ballot: 5, chosen: 0 },
        { owner: 'n2', life: 1, number: 12, ballot: 6, chosen: 0 },
      ])
      .pass('n4', 'n2', 6, [[1, 6, 7]])
      .pass('n5', 'n2', 6, [[1, 6, 7]])
      .choose('n2', 6, 1, ['n4', 'n5']);
    assert.deepEqual(script.violated(), []);
  });

  it('I9: a disk acknowledges blocks before they are durable, or loses them in a restart', () => {
    const early = new Script().write('n3', 'n1', 5).acknowledge('n3', 'n1', 5, 0);
    assert.deepEqual(early.violated(), ['I9']);
    assert.deepEqual(new Script().write('n3', 'n1', 5).acknowledge('n3', 'n1', 5).violated(), []);
    assert.deepEqual(chosen().start('n3').violated(), ['I9']);
    // Unsynced blocks may be lost.
    assert.deepEqual(new Script().write('n3', 'n1', 5).start('n3').violated(), []);
  });

  it('I17: a read that no majority of disks confirmed after it began', () => {
    const read = { request: 1, readIndex: 1, applied: 0 } as const;
    const event = { ev: 'readConfirmed', term: 5, ...read, readIndex: 0, round: 90 } as const;
    assert.deepEqual(chosen().emit('n1', event).violated(), ['I17']);
    assert.deepEqual(
      chosen()
        .emit('n1', { ...event, round: 1 })
        .violated(),
      [],
    );
  });

  it('I23: phase 1 completes with a minority of disks', () => {
    const script = new Script().pass('n3', 'n1', 5).prepared('n1', 5, ['n3']);
    assert.deepEqual(script.violated(), ['I23']);
  });

  it('I24: the applied command differs from the chosen one', () => {
    const about = { term: 5, chain: 1, result: 1, outcome: 'ok', repeated: false } as const;
    const script = chosen().emit('n1', { ev: 'apply', index: 1, hash: 8, ...about });
    assert.deepEqual(script.violated(), ['I24']);
  });

  it('I25: a higher ballot proposes a command other than the chosen one', () => {
    assert.deepEqual(
      chosen()
        .write('n5', 'n2', 6, [[1, 6, 8]])
        .violated(),
      ['I25'],
    );
    // A lower ballot may hold a different command.
    assert.deepEqual(
      chosen()
        .write('n5', 'n2', 4, [[1, 4, 8]])
        .violated(),
      [],
    );
  });

  it('I27: one ballot has two commands, or two processors', () => {
    assert.deepEqual(
      chosen()
        .write('n5', 'n1', 5, [[1, 5, 8]])
        .violated(),
      ['I27'],
    );
    assert.deepEqual(chosen().write('n5', 'n2', 5).violated(), ['I27']);
  });

  it('I43: a ballot decreases, or an old write overwrites a newer one', () => {
    assert.deepEqual(chosen().write('n3', 'n1', 4).violated(), ['I43']);
    const old = {
      ev: 'blocksWritten',
      term: 5,
      owner: 'n1',
      life: 1,
      number: 1,
      blocks: [],
    } as const;
    assert.deepEqual(
      chosen()
        .emit('n3', { ...old, sequence: 99 })
        .violated(),
      ['I43'],
    );
    // A delayed write may replace a newer one that a power loss discarded.
    const found = { owner: 'n1', life: 1, number: 1, ballot: 5, chosen: 0 };
    const late = new Script()
      .write('n3', 'n1', 5)
      .durable('n3')
      .write('n3', 'n1', 9, [[1, 9, 8]])
      .start('n3', [found])
      .write('n3', 'n1', 6, [[1, 6, 7]]);
    assert.deepEqual(late.violated(), []);
  });

  it('I44: a quorum includes a disk that was read before the write was durable, or had a higher ballot', () => {
    const begun = new Script().pass('n3', 'n1', 5).pass('n4', 'n1', 5);
    begun
      .pass('n3', 'n1', 5, [[1, 5, 7]])
      .write('n4', 'n1', 5, [[1, 5, 7]])
      .read('n4', 'n1', 5)
      .durable('n4')
      .choose('n1', 5, 1, ['n3', 'n4']);
    assert.deepEqual(begun.violated(), ['I44']);
    const late = new Script()
      .pass('n3', 'n1', 5, [[1, 5, 7]])
      .write('n4', 'n2', 6)
      .pass('n4', 'n1', 5, [[1, 5, 7]])
      .choose('n1', 5, 1, ['n3', 'n4']);
    assert.deepEqual(late.violated(), ['I44']);
  });
});
