/** A node that acts as a disk: it serves the processors' requests and persists their writes. */

import type { AlgorithmConfig, NodeId } from '../../../src/builtin/consensus/algorithm.ts';
import { hashJson } from '../../../src/builtin/consensus/hash.ts';
import { Outbox } from '../../../src/builtin/consensus/outbox.ts';
import type {
  Replica,
  ReplicaEffect,
  ReplicaInput,
  ReplicaSetup,
} from '../../../src/builtin/consensus/replica.ts';
import {
  SnapshotReceiver,
  SnapshotSender,
} from '../../../src/builtin/consensus/snapshot-transfer.ts';
import type { TraceSink } from '../../../src/builtin/consensus/trace.ts';
import { Disk, isOlder } from './disk.ts';
import type {
  DiskPaxosMessage,
  DiskPaxosRecord,
  MessageOf,
  Snapshot,
  Stamp,
  Written,
} from './messages.ts';
import { diskPaxosRoles } from './roles.ts';

type Out = Outbox<DiskPaxosMessage<unknown>, DiskPaxosRecord<unknown>, never>;

export class DiskNode {
  readonly #config: AlgorithmConfig;
  readonly #disk: Disk<unknown>;
  readonly #out: Out = new Outbox();
  readonly #trace: TraceSink;
  /** By processor: its latest `save` request and the snapshot chunks received so far. */
  readonly #saving = new Map<NodeId, { stamp: Stamp; readonly gatherer: SnapshotReceiver }>();
  /** Outgoing snapshot transfers, by processor. */
  readonly #loading = new Map<NodeId, SnapshotSender>();
  /** The write that makes the snapshot durable. */
  #savedSequence = 0;
  /** The last compaction left blocks that a snapshot could replace. */
  #isFull = false;

  constructor(config: AlgorithmConfig, durable: readonly unknown[], disks: readonly NodeId[]) {
    this.#config = config;
    this.#disk = new Disk(durable);
    this.#trace =
      config.trace === false ? undefined : (event) => this.#out.put({ kind: 'trace', event });
    this.#trace?.({ ev: 'diskPaxosStarted', term: 0, disks, areas: this.#disk.areas });
  }

  get last(): number {
    return this.#disk.last;
  }

  get isQuiet(): boolean {
    return this.#out.isEmpty;
  }

  receive(from: NodeId, message: DiskPaxosMessage<unknown>): void {
    if (message.kind === 'write') this.#onWrite(from, message);
    else if (message.kind === 'read') this.#onRead(from, message);
    else if (message.kind === 'alive') this.#disk.notice(from, message);
    else if (message.kind === 'save') this.#onSave(from, message);
    else if (message.kind === 'load') this.#onLoad(from, message);
  }

  /** Everything persisted up to this sequence is on disk. */
  durable(sequence: number): void {
    this.#trace?.({ ev: 'blocksDurable', term: 0, sequence });
  }

  /**
   * Drops overwritten blocks from the log. If blocks remain, `isFull` prompts the leader for a
   * snapshot.
   */
  compact(): void {
    const records = this.#records();
    if (records.length > 0) this.#out.supersede('compacted', records);
    this.#isFull = this.#disk.last > this.#disk.saved;
  }

  #records(): readonly DiskPaxosRecord<unknown>[] {
    return this.#disk.records(this.#config.limits.maxBatchEntries);
  }

  take(): ReturnType<Out['take']> {
    return this.#out.take();
  }

  #onWrite(owner: NodeId, message: MessageOf<'write', unknown>): void {
    const { kind: _, ...write } = message;
    const before = this.#disk.areaOf(owner);
    if (before !== undefined && isOlder(write, before)) return;
    const { life, number, ballot: term } = write;
    // A duplicate is not written again, but is acknowledged again in case the response was lost.
    if (before === undefined || isOlder(before, write)) {
      const record = { owner, ...write };
      const sequence = this.#out.persist(record);
      this.#disk.write(record, sequence);
      this.#traceWritten(record, sequence);
    }
    const afterDurable = this.#disk.sequenceOf(owner);
    this.#trace?.({ ev: 'writeAcknowledged', term, owner, life, number, afterDurable });
    this.#out.send(owner, { kind: 'written', life, number }, afterDurable);
  }

  #traceWritten(record: Written<unknown>, sequence: number): void {
    const { owner, life, number, ballot: term, blocks } = record;
    this.#trace?.({
      ev: 'blocksWritten',
      term,
      owner,
      life,
      number,
      sequence,
      blocks: blocks.map(({ slot, term: ballot, command }) => [slot, ballot, hashJson(command)]),
    });
  }

  /** Blocks that are not durable yet are sent too: no processor counts on them. */
  #onRead(from: NodeId, message: MessageOf<'read', unknown>): void {
    const { life, number } = message;
    const { areas, last, saved } = this.#disk;
    const isFull = this.#isFull;
    const blocks = this.#disk.read(message);
    const term = this.#disk.areaOf(from)?.ballot ?? 0;
    this.#trace?.({ ev: 'blocksRead', term, by: from, life, number });
    const about = { areas, blocks, last, saved, isFull };
    this.#out.send(from, { kind: 'blocks', life, number, ...about }, 0);
  }

  #onSave(owner: NodeId, { life, number, chunk }: MessageOf<'save', unknown>): void {
    const stamp = { life, number };
    const saving = this.#saving.get(owner) ?? { stamp, gatherer: new SnapshotReceiver() };
    if (isOlder(stamp, saving.stamp)) return;
    saving.stamp = stamp;
    this.#saving.set(owner, saving);
    if (chunk.index > this.#disk.saved) {
      const gathered = saving.gatherer.take(owner, chunk);
      if ('wanted' in gathered) {
        this.#out.send(owner, { kind: 'saved', life, number, wanted: gathered.wanted }, 0);
        return;
      }
      this.#installSnapshot(gathered.value as Snapshot);
    }
    this.#out.send(owner, { kind: 'saved', life, number }, this.#savedSequence);
  }

  #installSnapshot(snapshot: Snapshot): void {
    this.#disk.keep(snapshot);
    this.#savedSequence = this.#out.supersede('installed', this.#records());
    this.#isFull = false;
    for (const { gatherer } of this.#saving.values()) gatherer.discardThrough(snapshot.slot);
    this.#loading.clear();
  }

  #onLoad(from: NodeId, { life, number, chunk: place }: MessageOf<'load', unknown>): void {
    const { snapshot } = this.#disk;
    if (snapshot === undefined) return;
    const { slot } = snapshot;
    const sender =
      this.#loading.get(from) ?? new SnapshotSender(slot, snapshot, this.#config.limits.pieceSize);
    this.#loading.set(from, sender);
    const next = place?.index === slot ? sender.chunk(place.number) : undefined;
    const chunk = next ?? sender.chunk(0);
    if (chunk !== undefined) this.#out.send(from, { kind: 'chunk', life, number, chunk }, 0);
  }
}

/**
 * Throws RangeError on an unusable configuration and BrokenInvariant on records that are not a
 * disk's.
 */
export function createDiskReplica({ config, durable, options }: ReplicaSetup): Replica {
  const { servers, voters } = diskPaxosRoles(config.members, options);
  const node = new DiskNode(config, durable, voters);
  const handle = (input: ReplicaInput): readonly ReplicaEffect[] => {
    if (input.kind === 'client') {
      const { request } = input;
      const detail = `${config.self} is a disk and serves no clients; ask ${servers.join(', ')}`;
      return [{ kind: 'reply', request, response: { kind: 'error', code: 'bad-command', detail } }];
    }
    if (input.kind === 'durable') node.durable(input.sequence);
    if (input.kind === 'compact') node.compact();
    if (input.kind === 'peer' && input.message.kind === 'algorithm') {
      node.receive(input.from, input.message.message as DiskPaxosMessage<unknown>);
    }
    return node.take().flatMap((effect): readonly ReplicaEffect[] => {
      if (effect.kind === 'persist' || effect.kind === 'trace') return [effect];
      if (effect.kind !== 'send') return [];
      return [{ ...effect, message: { kind: 'algorithm', message: effect.message } }];
    });
  };
  return {
    step: handle,
    status: () => ({
      role: 'follower',
      term: 0,
      leader: undefined,
      commitIndex: 0,
      lastIndex: node.last,
    }),
    quietUntilMs: () => (node.isQuiet ? Number.POSITIVE_INFINITY : 0),
  };
}
