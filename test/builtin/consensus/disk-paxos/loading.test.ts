/** Snapshot transfer between disks and a processor, with concurrent crashes and compactions. */

import assert from 'node:assert/strict';
import type { AlgorithmConfig, Input, NodeId } from '#src/builtin/consensus/algorithm';
import { DiskNode } from '#study/algorithms/disk-paxos/disk-node';
import type { DiskPaxosMessage, DiskPaxosRecord } from '#study/algorithms/disk-paxos/messages';
import { diskPaxosOptions } from '#study/algorithms/disk-paxos/options';
import { createProcessor } from '#study/algorithms/disk-paxos/processor';

type Message = DiskPaxosMessage<string>;

const disks = ['n3', 'n4', 'n5'];
const config: AlgorithmConfig = {
  self: 'n1',
  members: ['n1', 'n2', ...disks],
  timing: { heartbeatMs: 30, electionTimeoutMs: 150 },
  limits: {
    maxBatchEntries: 8,
    maxInflight: 8,
    maxUncommitted: 8,
    maxPendingReads: 8,
    pieceSize: 10,
  },
  trace: false,
};

/** Two chosen slots, written by n2. */
const blocks: DiskPaxosRecord<string> = {
  owner: 'n2',
  life: 1,
  number: 1,
  ballot: 6,
  chosen: 2,
  blocks: [1, 2].map((slot) => ({ slot, term: 6, command: `${slot}` })),
};
const snapshot: DiskPaxosRecord<string> = { snapshot: { slot: 2, term: 6, state: 'after 2' } };

/** Processor n1, and disks that reply immediately. */
class World {
  nowMs = 0;
  readonly disks = new Map<NodeId, DiskNode>();
  /** Filters the messages from n1: false drops one. */
  passes: (to: NodeId, message: Message) => boolean = () => true;
  readonly n1 = createProcessor<string>({
    config,
    options: diskPaxosOptions({}),
    disks,
    random: { below: () => 0 },
    nowMs: 0,
    incarnation: 1,
  });

  start(disk: NodeId, records: readonly DiskPaxosRecord<string>[]): void {
    this.disks.set(disk, new DiskNode({ ...config, self: disk }, records, disks));
  }

  put(first: Input<Message, string>): void {
    const inputs = [first];
    for (const input of inputs) {
      assert.ok(inputs.length < 200, 'n1 asks again and again, and no time goes by');
      for (const effect of this.n1.step(input)) {
        if (effect.kind !== 'send' || !this.passes(effect.to, effect.message)) continue;
        inputs.push(...this.#answers(effect.to, effect.message));
      }
    }
  }

  #answers(from: NodeId, message: Message): Input<Message, string>[] {
    const disk = this.disks.get(from);
    disk?.receive('n1', message);
    return (disk?.take() ?? []).flatMap((effect) =>
      effect.kind === 'send'
        ? [{ kind: 'message', nowMs: this.nowMs, from, message: effect.message as Message }]
        : [],
    );
  }

  run(ms: number): void {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.nowMs += 10;
      this.put({ kind: 'tick', nowMs: this.nowMs });
    }
  }
}

describe('a processor of Disk Paxos that needs a snapshot', () => {
  it('recovers when the disk restarts before the snapshot was durable', () => {
    const world = new World();
    world.start('n3', [snapshot]);
    world.start('n5', [blocks]);
    world.passes = (to, { kind }) => {
      if (to === 'n3' && kind === 'load') world.start('n3', [blocks]);
      return true;
    };
    world.run(3000);
    assert.equal(world.n1.status().role, 'leader');
  });

  it('does not flood the other disks with requests during the transfer', () => {
    const world = new World();
    for (const disk of disks) world.start(disk, [snapshot]);
    world.passes = (_, { kind }) => kind !== 'load';
    world.run(100);
  });

  it('sends it to a disk whose log needs compaction', () => {
    const world = new World();
    world.start('n3', [snapshot]);
    world.start('n4', [blocks]);
    world.disks.get('n4')?.compact();
    let saves = 0;
    world.passes = (to, { kind }) => {
      if (to === 'n4' && kind === 'save') saves += 1;
      return true;
    };
    world.run(3000);
    assert.equal(world.n1.status().role, 'leader');
    assert.equal(world.n1.isSnapshotDue?.(), false);
    assert.ok(saves > 0);
  });

  it('completes a transfer to a slow disk although newer snapshots are taken', () => {
    const world = new World();
    for (const disk of disks) world.start(disk, []);
    world.run(1000);
    let slowMs = 0;
    let saved = 0;
    world.passes = (to, message) => {
      if (to !== 'n5') return true;
      if (message.kind === 'save' && message.chunk.last) saved += 1;
      if (world.nowMs < slowMs) return false;
      slowMs = world.nowMs + 10;
      return true;
    };
    const state = Array.from({ length: 20 }, (_, i) => `item ${i}`);
    for (let request = 1; request <= 50; request += 1) {
      world.put({ kind: 'propose', nowMs: world.nowMs, request, command: 'x' });
      world.disks.get('n3')?.compact();
      // Compaction is a step of its own.
      world.disks.get('n3')?.take();
      world.run(100);
      if (world.n1.isSnapshotDue?.() !== true) continue;
      const index = world.n1.status().commitIndex;
      world.put({ kind: 'compact', nowMs: world.nowMs, index, state });
    }
    assert.ok(saved > 0);
  });
});
