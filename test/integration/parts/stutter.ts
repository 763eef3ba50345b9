/** A fixture fault that briefly pauses nodes. */

import { z } from 'zod';
import type { ShippedFault } from '#nemesis/fault';

const schema = z.strictObject({ kind: z.literal('stutter') });

export const stutter: ShippedFault<z.infer<typeof schema>> = {
  kind: 'stutter',
  summary: 'lets nodes lose their words',
  schema,
  state: 'stuttering',
  texture: 'cross',
  sentence: ({ who }) => `${who} loses its words`,
  plans: () => [{ parameters: { kind: 'stutter' }, target: 'one', weight: 1 }],
  async inject(_, { owner, targets, world }) {
    await Promise.all(targets.map((node) => world.processes.pause(owner, node)));
    return {
      kind: 'installed',
      detail: targets,
      observe: () => ({ kind: 'observed', counts: { stutters: targets.length } }),
    };
  },
  heal: (_, { owner, world }) => world.processes.release(owner),
};
