/** Kills nodes and corrupts their files: bit rot, a misdirected write, truncation, or deletion. */

import { z } from 'zod';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { Firing, Observed, Plan, ShippedFault } from './fault.ts';
import { erase } from './membership.ts';
import { watchDamage } from './observe/disks.ts';
import { isOrAre, possessive } from './words.ts';
import { type DiskDamage, type Node, Unavailable } from './world/world.ts';

const schema = z.strictObject({
  kind: z.literal('damage'),
  mode: z
    .enum(['bit-rot', 'misdirected', 'truncated', 'wiped'])
    .default('bit-rot')
    .describe(
      'What happens to the file; see docs/disks.md#corruption. Generated schedules use only the first two, because no algorithm tolerates the silent loss of durable state.',
    ),
  sectors: z
    .number()
    .int()
    .min(1)
    .max(1000)
    .optional()
    .describe('For `bit-rot`: the number of corrupted sectors. Default: 1.'),
  bytes: z
    .number()
    .int()
    .min(1)
    .optional()
    .describe('For `truncated`: the bytes that are cut off the end. Default: 4096.'),
  files: z
    .string()
    .min(1)
    .max(1000)
    .optional()
    .describe(
      'For external programs: a glob pattern for the files to choose from, such as `*.wal` or `journal/*`. If omitted, all files.',
    ),
});
type Damage = z.infer<typeof schema>;

function damageOf({ mode, sectors = 1, bytes = 4096 }: Damage, seed: number): DiskDamage {
  if (mode === 'bit-rot') return { kind: mode, sectors, seed };
  if (mode === 'misdirected') return { kind: mode, seed };
  return mode === 'truncated' ? { kind: mode, bytes } : { kind: mode };
}

/** The corrupted files, for reports. */
function filesHit(done: readonly unknown[]): Pick<Observed & { kind: 'installed' }, 'drawn'> {
  const files = done.flatMap(
    (text) => /^(.+): /s.exec(typeof text === 'string' ? text : '')?.[1] ?? [],
  );
  return files.length === 0 ? {} : { drawn: { files: [...new Set(files)].join(', ') } };
}

/** A stepped node that was removed may return empty. Its disk refuses that for a member. */
const isReplacement = ({ mode }: Damage, { world, targets }: Firing): boolean =>
  mode === 'wiped' &&
  world.disks.choosesFiles !== true &&
  world.operator?.erase !== undefined &&
  targets.every((node) => !world.nodes.includes(node));

export const damage: ShippedFault<Damage> = {
  kind: 'damage',
  onlyByName: true,
  summary:
    'kills nodes and corrupts their files before the restart: bit rot, misdirected writes, ...',
  schema,
  part: 'files',
  group: 'disks',
  storageEffect: () => 'erases',
  sentence(subject, { mode, files }) {
    const how = mode === undefined ? '' : ` (${mode}${files === undefined ? '' : ` in ${files}`})`;
    return `${possessive('disk', subject)} ${isOrAre(subject)} corrupted${how}`;
  },
  plans(nodes) {
    const plan = (mode: Damage['mode'], target: string, weight: number): Plan<Damage> => ({
      parameters: { kind: 'damage', mode },
      target,
      weight,
    });
    return [
      plan('bit-rot', 'leader', 4),
      plan('misdirected', 'one', 1),
      ...(nodes.length > 1 ? [plan('bit-rot', 'follower', 2)] : []),
    ];
  },
  harms: (_, { targets }) => targets.map((node) => ({ kind: 'down', node })),
  async inject(parameters, firing) {
    const { owner, targets, world, others, random } = firing;
    if (parameters.files !== undefined && world.disks.choosesFiles !== true) {
      return {
        kind: 'skipped',
        reason: '`files` is for external programs: a built-in node has only its log',
      };
    }
    if (isReplacement(parameters, firing)) return erase(firing);
    const { eligible, reasons } = eligibleTargets(targets, others, ['down']);
    const seed = random.below(2 ** 31);
    const only = parameters.files === undefined ? {} : { files: parameters.files };
    const change = { ...damageOf(parameters, seed), ...only };
    const damaged: Record<Node, unknown> = {};
    const refused: string[] = [];
    // Sequentially: each corruption decides whether the next is allowed, and a node must not be
    // killed needlessly.
    for (const node of eligible) {
      const refusal = world.disks.refusal(node, change);
      if (refusal !== undefined) {
        refused.push(refusal);
        continue;
      }
      await world.processes.kill(owner, node);
      try {
        damaged[node] = await world.disks.damage(node, change);
      } catch (error) {
        if (!(error instanceof Unavailable)) throw error;
        refused.push(error.message);
      }
    }
    const hit = Object.keys(damaged);
    const passed = { eligible: hit, reasons: [...reasons, ...refused] };
    if (hit.length > 0) {
      return {
        kind: 'installed',
        observe: watchDamage(world, hit),
        detail: { damaged, ...passedOver(passed) },
        ...onlyHit(passed),
        ...filesHit(Object.values(damaged)),
      };
    }
    await world.processes.release(owner);
    return { kind: 'skipped', reason: passed.reasons.join('; ') };
  },
  heal: (_, { owner, world }) => world.processes.release(owner),
};
