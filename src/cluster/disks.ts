/**
 * Disk faults on real nodes: errors, latency, power loss and corruption. Each fault owns its
 * effects.
 */

import { Claims } from '#nemesis/world/claims';
import type { DamagedNodes } from '#nemesis/world/damaged-nodes';
import type { DiskReading } from '#nemesis/world/meters';
import { all, serial } from '#nemesis/world/serial';
import {
  type DiskDamage,
  type DiskEffects,
  type DiskTrouble,
  type Node,
  Unavailable,
  type Unsynced,
  type World,
} from '#nemesis/world/world';
import { type Random, stream } from '#packages/core/random/random';
import type { DiskOperation } from '#packages/faulty-folder/commands';
import type { CallGap } from '#packages/faulty-folder/model/calls';
import type { NodeCommand } from './machine.ts';
import type { ExpectedExit } from './node-process.ts';
import type { PowerOff } from './owned-processes.ts';

/** `id` identifies a fault, so that a one-time error is not injected twice. */
export type NumberedDiskFault = DiskTrouble & { readonly id: string };

/** The disk of one node. Callers serialize their updates. */
export interface NodeDisk {
  /** Whether an injected error is still active. */
  readonly isFailing: boolean;
  /** See `World['disks']`. */
  readonly choosesFiles?: boolean;
  /** Called before every start of the process. */
  starting?(): Promise<void>;
  /** Called when that process is ready. */
  ready?(command: NodeCommand): Promise<void>;
  /** See `Meters`. */
  read(): Promise<DiskReading | undefined>;
  strayFiles?(): Promise<readonly string[] | undefined>;
  /** Makes everything written so far durable. */
  settle?(): Promise<void>;
  /**
   * Replaces the active faults, and resolves with evidence of them; undefined if the node is down
   * and gets them at its start.
   */
  setTroubles(troubles: readonly NumberedDiskFault[]): Promise<unknown>;
  /** Stops executing and acknowledging I/O. Undefined if the node had already exited. */
  powerOff(): Promise<DiscardUnsynced | undefined>;
  /** The calls that faults have affected; undefined if the disk does not count them. */
  effects(): Promise<DiskEffects | undefined>;
  /** See `World['disks']`. */
  watch?(operation: DiskOperation, listener: () => void): () => void;
  watchCalls?(listener: (gap: CallGap) => void, stop?: CallGap): (() => void) | undefined;
  /** Why `damage` would find nothing to corrupt, as far as that is known while the node runs. */
  refusal?(damage: DiskDamage): string | undefined;
  /** The node must be down. Resolves with a description of the corruption. */
  damage(damage: DiskDamage, random: Random): Promise<string>;
  /** Whether a disk fault explains an unexpected exit. `lines`: the tail of the node's log. */
  expectedExit(
    code: number | null,
    lines: readonly string[],
    isDamaged: boolean,
  ): Promise<ExpectedExit | undefined>;
}

/**
 * Applies a power loss to the files once the process has exited, and resolves with what it
 * discarded.
 */
export type DiscardUnsynced = (
  unsynced: Exclude<Unsynced, 'kept'>,
  random: Random,
) => Promise<string>;

/** A node as disk faults see it. */
export interface DiskNode {
  readonly disk: NodeDisk;
  /** `pid`: undefined while there is no process. */
  readonly child: { readonly pid: number | undefined };
  /** Restarts a node that exited after an injected error, unless another fault keeps it down. */
  restart(): Promise<void>;
}

export type DiskNodes = ReadonlyMap<Node, DiskNode>;

export interface Disks {
  readonly world: World['disks'];
  readonly powerOff: PowerOff;
}

/** `reason`: why disk faults are unavailable if `nodes` is empty. */
export function disksOf(
  nodes: DiskNodes,
  seed: number,
  reason: string,
  damaged: DamagedNodes,
): Disks {
  const nodeOf = (name: Node): DiskNode => {
    const node = nodes.get(name);
    if (node === undefined)
      throw new Unavailable(nodes.size > 0 ? `no such node: ${name}` : reason);
    return node;
  };
  const serially = serial();
  return {
    world: {
      ...ioFaultsOf(nodeOf),
      effects: (name) => nodeOf(name).disk.effects(),
      watch(operation, listener) {
        const stops = [...nodes].map(([name, { disk }]) =>
          disk.watch?.(operation, () => listener(name)),
        );
        return () => {
          for (const stop of stops) stop?.();
        };
      },
      watchCalls: (name, listener, stop) => nodes.get(name)?.disk.watchCalls?.(listener, stop),
      choosesFiles: [...nodes.values()].every(({ disk }) => disk.choosesFiles === true),
      settle: () => all([...nodes.values()].map(async ({ disk }) => disk.settle?.())),
      refusal: (name, damage) =>
        nodes.size === 0
          ? reason
          : (damaged.refusal(name) ?? (damage && nodeOf(name).disk.refusal?.(damage))),
      damage: (name, damage) =>
        serially(name, () => damageFiles(name, nodeOf(name), damage, { damaged, seed })),
    },
    powerOff: powerOffOf(nodeOf, seed),
  };
}

function ioFaultsOf(nodeOf: (name: Node) => DiskNode): Pick<World['disks'], 'trouble' | 'release'> {
  const claims = new Claims<NumberedDiskFault>();
  const serially = serial();
  let count = 0;
  const numbered = (trouble: DiskTrouble): NumberedDiskFault => {
    count += 1;
    return { ...trouble, id: String(count) };
  };
  return {
    async trouble(owner, name, trouble) {
      const { disk } = nodeOf(name);
      claims.add(owner, name, numbered(trouble));
      const evidence = await serially(name, () => disk.setTroubles(claims.on(name)));
      return evidence ?? 'not running: from its start on';
    },
    release: (owner) =>
      all(
        claims.withdraw(owner).map((name) =>
          serially(name, async () => {
            const node = nodeOf(name);
            await node.disk.setTroubles(claims.on(name));
            if (!node.disk.isFailing) await node.restart();
            claims.finish(owner, name);
          }),
        ),
      ),
  };
}

function powerOffOf(nodeOf: (name: Node) => DiskNode, seed: number): PowerOff {
  let count = 0;
  return async (name, unsynced) => {
    const discardUnsynced = await nodeOf(name).disk.powerOff();
    if (discardUnsynced === undefined) return () => Promise.resolve('had ended before');
    count += 1;
    const random = stream(seed, `torn/${name}/${count}`);
    return () => discardUnsynced(unsynced, random);
  };
}

async function damageFiles(
  name: Node,
  { child, disk }: DiskNode,
  damage: DiskDamage,
  { damaged, seed }: { readonly damaged: DamagedNodes; readonly seed: number },
): Promise<string> {
  if (child.pid !== undefined) {
    throw new RangeError(`cannot damage the disk of ${name} while it runs: kill it first`);
  }
  const refusal = damaged.refusal(name);
  if (refusal !== undefined) throw new Unavailable(refusal);
  const isFirst = !damaged.has(name);
  // Before the first await, because concurrent faults count the corrupted nodes.
  damaged.add(name);
  try {
    const random = stream('seed' in damage ? damage.seed : seed, `damage/${name}`);
    return await disk.damage(damage, random);
  } catch (error) {
    if (isFirst && error instanceof Unavailable) damaged.delete(name);
    throw error;
  }
}
