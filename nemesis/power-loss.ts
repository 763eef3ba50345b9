/** Power loss: the node stops at once and loses its unsynced writes. */

import { z } from 'zod';
import { onEach } from './act.ts';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { Plan, ShippedFault } from './fault.ts';
import { watchPowerLoss } from './observe/disks.ts';
import { does } from './words.ts';

const schema = z.strictObject({
  kind: z.literal('power-loss'),
  unsynced: z
    .enum(['lost', 'torn'])
    .default('lost')
    .describe(
      '`lost`: no unsynced write survives. `torn`: some sectors of unsynced writes survive. See docs/disks.md.',
    ),
  since: z
    .enum(['workload', 'start'])
    .optional()
    .describe(
      'For external programs: how far back the loss reaches. `workload` (default): writes from cluster formation are durable, as on a cluster that has run for a minute. `start` applies to every power loss of the run.',
    ),
});
type PowerLoss = z.infer<typeof schema>;

/**
 * Whether what the nodes wrote before the workload is made durable, so that a power loss cannot
 * undo it.
 */
export const sparesSetUp = (
  schedule: readonly { readonly fault: Readonly<Record<string, unknown>> }[],
): boolean =>
  !schedule.some(({ fault }) => fault['kind'] === 'power-loss' && fault['since'] === 'start');

export const powerLoss: ShippedFault<PowerLoss> = {
  kind: 'power-loss',
  summary: 'simulates power loss: unsynced writes are lost or torn; nodes restart on heal',
  schema,
  part: 'files',
  group: 'disks',
  storageEffect: () => 'delays',
  stopsNodes: true,
  isGrave: true,
  sentence(subject, { unsynced }) {
    const without = `${subject.who} ${does(subject, 'loses', 'lose')} power`;
    return unsynced === undefined
      ? without
      : `${without}; data that was not fsynced is ${unsynced}`;
  },
  plans(nodes) {
    const plan = (
      unsynced: PowerLoss['unsynced'],
      target: string,
      weight: number,
    ): Plan<PowerLoss> => ({
      parameters: { kind: 'power-loss', unsynced },
      target,
      weight,
    });
    return [
      plan('lost', 'leader', 6),
      plan('torn', 'leader', 4),
      plan('lost', 'all', 2),
      plan('torn', 'all', 1),
      plan('lost', 'majority', 2),
      ...(nodes.length > 1 ? [plan('lost', 'follower', 2), plan('torn', 'follower', 1)] : []),
      ...(nodes.length > 2 ? [plan('lost', 'minority', 2)] : []),
    ];
  },
  harms: (_, { targets }) => targets.map((node) => ({ kind: 'down', node })),
  async inject({ unsynced }, { owner, targets, world, others }) {
    const { eligible, ...rest } = eligibleTargets(targets, others, ['down']);
    if (eligible.length === 0) return { kind: 'skipped', reason: rest.reasons.join('; ') };
    const lost = await onEach(eligible, (node) => world.processes.kill(owner, node, unsynced));
    const detail = { unsynced, lost, ...passedOver(rest) };
    return {
      kind: 'installed',
      detail,
      observe: watchPowerLoss(world, eligible),
      ...onlyHit({ eligible, ...rest }),
    };
  },
  heal: (_, { owner, world }) => world.processes.release(owner),
};
