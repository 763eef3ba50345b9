/**
 * Pauses nodes with SIGSTOP until the heal, like a long garbage collection or a suspended virtual
 * machine.
 */

import { z } from 'zod';
import { onEach } from './act.ts';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { ShippedFault } from './fault.ts';
import { signalled } from './observe/processes.ts';
import { isOrAre } from './words.ts';

const schema = z.strictObject({ kind: z.literal('pause') });

export const pause: ShippedFault<z.infer<typeof schema>> = {
  kind: 'pause',
  summary: 'pauses nodes (SIGSTOP) and resumes them on heal',
  schema,
  group: 'processes',
  storageEffect: () => 'delays',
  isGrave: true,
  state: 'paused',
  stopsNodes: true,
  texture: 'upright',
  sentence: (subject) => `${subject.who} ${isOrAre(subject)} paused`,
  plans(nodes) {
    const plan = (target: string, weight: number, copies = 1) => ({
      parameters: { kind: 'pause' as const },
      target,
      weight,
      copies,
    });
    return [
      plan('leader', 6, 3),
      plan('majority', 1),
      ...(nodes.length > 1 ? [plan('follower', 2)] : []),
      ...(nodes.length > 2 ? [plan('minority', 2)] : []),
    ];
  },
  harms: (_, { targets }) => targets.map((node) => ({ kind: 'paused', node })),
  async inject(_, { owner, targets, world, others }) {
    const { eligible, ...rest } = eligibleTargets(targets, others, ['down', 'paused']);
    if (eligible.length === 0) return { kind: 'skipped', reason: rest.reasons.join('; ') };
    const paused = await onEach(eligible, (node) => world.processes.pause(owner, node));
    const detail = { paused, ...passedOver(rest) };
    const observe = signalled(world, eligible, () => ({ 'nodes paused': eligible.length }));
    return { kind: 'installed', detail, observe, ...onlyHit({ eligible, ...rest }) };
  },
  heal: (_, { owner, world }) => world.processes.release(owner),
};
