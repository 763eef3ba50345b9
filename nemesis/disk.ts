/** Disk faults: I/O errors, a full disk, or slow syncs. */

import { z } from 'zod';
import { onEach, untilAborted } from './act.ts';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { During, Firing, Plan, ShippedFault } from './fault.ts';
import { watchDiskCalls } from './observe/disks.ts';
import { does, isOrAre, possessive } from './words.ts';
import type { DiskEffects, Node } from './world/world.ts';

const schema = z.strictObject({
  kind: z.literal('disk'),
  mode: z
    .enum(['error', 'slow'])
    .default('error')
    .describe('`error`: writes and syncs fail with `code`. `slow`: every sync takes `fsyncMs`.'),
  code: z
    .enum(['EIO', 'ENOSPC'])
    .optional()
    .describe('For `error`: the error code; see docs/disks.md#errors. Default: `EIO`.'),
  once: z
    .boolean()
    .optional()
    .describe('For `error`: fail only the next call. By default, every call fails until the heal.'),
  only: z
    .literal('fsync')
    .optional()
    .describe('For `error`: writes reach the page cache, and only syncs fail.'),
  fsyncMs: z
    .number()
    .min(1)
    .max(60_000)
    .optional()
    .describe('For `slow`: the duration of each sync, in ms. Default: 200.'),
});
type Disk = z.infer<typeof schema>;

const defaults = { code: 'EIO', once: false, fsyncMs: 200 } as const;

/**
 * Reports at the heal how many calls failed or were delayed, including by other faults on the same
 * disks. Undefined if the world does not count them. A node that needs a restart to recover from
 * its errors is killed here, and started by the heal.
 */
async function counted(
  nodes: readonly Node[],
  { world, owner }: Firing,
): Promise<During | undefined> {
  const { disks, needsRestart } = world;
  const look = (node: Node): Promise<DiskEffects | undefined> =>
    disks.effects?.(node) ?? Promise.resolve(undefined);
  const before = new Map<Node, DiskEffects>();
  for (const node of nodes) {
    const seen = await look(node);
    if (seen !== undefined) before.set(node, seen);
  }
  if (before.size === 0) return undefined;
  return async (_clock, signal) => {
    await untilAborted(signal);
    // No call may fail after the node has reported that it is healthy.
    if (needsRestart !== undefined) await disks.release(owner);
    const effects = await onEach([...before.keys()], async (node) => {
      const now = await look(node);
      const { failed = 0, delayed = 0 } = before.get(node) ?? {};
      const counts = now && { failed: now.failed - failed, delayed: now.delayed - delayed };
      if (needsRestart === undefined || !counts?.failed || !(await needsRestart(node)))
        return counts;
      await world.processes.kill(owner, node);
      return { ...counts, restarted: true };
    });
    return { effects };
  };
}

export const disk: ShippedFault<Disk> = {
  kind: 'disk',
  summary: 'injects disk errors (EIO, ENOSPC) or latency; a node that exits restarts on heal',
  schema,
  part: 'disk',
  group: 'disks',
  storageEffect: ({ mode }) => (mode === 'slow' ? 'delays' : 'erases'),
  quantity: { unit: 'ms', of: (fsyncMs) => ({ kind: 'disk', mode: 'slow', fsyncMs }) },
  sentence(subject, { mode, code = defaults.code, fsyncMs = defaults.fsyncMs }) {
    const disks = possessive('disk', subject);
    if (mode === undefined) return `${disks} ${does(subject, 'fails or is', 'fail or are')} slow`;
    return mode === 'slow'
      ? `${disks} ${isOrAre(subject)} slow (${fsyncMs} ms for an fsync)`
      : `${disks} ${does(subject, 'fails', 'fail')} (${code})`;
  },
  plans(nodes) {
    const plan = (parameters: Omit<Disk, 'kind'>, target: string, weight: number): Plan<Disk> => ({
      parameters: { kind: 'disk', ...parameters },
      target,
      weight,
    });
    return [
      plan({ mode: 'error', code: 'EIO', once: true }, 'leader', 2),
      plan({ mode: 'error', code: 'EIO' }, 'leader', 2),
      plan({ mode: 'error', code: 'ENOSPC' }, 'leader', 1),
      plan({ mode: 'slow', fsyncMs: 50 }, 'leader', 2),
      plan({ mode: 'slow', fsyncMs: 300 }, 'leader', 1),
      plan({ mode: 'slow', fsyncMs: 100 }, 'majority', 1),
      ...(nodes.length > 1
        ? [plan({ mode: 'error', code: 'EIO', once: true }, 'follower', 2)]
        : []),
      ...(nodes.length > 2 ? [plan({ mode: 'error', code: 'EIO' }, 'minority', 1)] : []),
    ];
  },
  // A node must exit after a failed write, because it can no longer guarantee durability.
  harms: ({ mode }, { targets }) =>
    mode === 'error' ? targets.map((node) => ({ kind: 'down', node })) : [],
  async inject(
    { mode, code = defaults.code, once = defaults.once, only, fsyncMs = defaults.fsyncMs },
    firing,
  ) {
    const { owner, targets, world, others } = firing;
    const { eligible, ...rest } = eligibleTargets(targets, others, ['down']);
    if (eligible.length === 0) return { kind: 'skipped', reason: rest.reasons.join('; ') };
    const trouble =
      mode === 'slow'
        ? ({ kind: 'slow', fsyncMs } as const)
        : ({ kind: 'error', code, once, ...(only && { only }) } as const);
    const observe = watchDiskCalls(world, eligible, trouble);
    const effects = await counted(eligible, firing);
    const seen = await onEach(eligible, (node) => world.disks.trouble(owner, node, trouble));
    const detail = { trouble, seen, ...passedOver(rest) };
    return {
      kind: 'installed',
      detail,
      observe,
      ...onlyHit({ eligible, ...rest }),
      ...(effects === undefined ? {} : { during: effects }),
    };
  },
  async heal(_, { owner, world }) {
    await world.disks.release(owner);
    if (world.needsRestart !== undefined) await world.processes.release(owner);
  },
};
