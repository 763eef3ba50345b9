/** Partitions nodes from their clients. The links between nodes stay up. */

import { z } from 'zod';
import { pick } from '#packages/core/random/random';
import type { ShippedFault } from './fault.ts';
import { watchClients } from './observe/network.ts';
import { inStyle, isOrAre } from './words.ts';
import type { CutStyle } from './world/world.ts';

const styles: readonly CutStyle[] = ['hold', 'drop', 'refuse'];

const schema = z.strictObject({
  kind: z.literal('client-cut'),
  style: z
    .enum(['hold', 'drop', 'refuse'])
    .default('drop')
    .describe('As for a partition. It applies to both requests and responses.'),
});

export const clientCut: ShippedFault<z.infer<typeof schema>> = {
  kind: 'client-cut',
  summary: 'partitions clients from nodes that remain connected to their peers',
  schema,
  group: 'cuts',
  storageEffect: () => 'none',
  state: 'no clients',
  texture: 'diagonal',
  sentence: (subject, { style }) =>
    `${subject.who} ${isOrAre(subject)} isolated from clients${inStyle(style)}`,
  plans(nodes, random) {
    const plan = (target: string, weight: number, copies = 1) => ({
      parameters: { kind: 'client-cut' as const, style: pick(random, styles) },
      target,
      weight,
      copies,
    });
    return [
      plan('leader', 4, 2),
      ...(nodes.length > 1 ? [plan('followers', 2), plan('one', 1)] : []),
      ...(nodes.length > 2 ? [plan('majority', 1)] : []),
    ];
  },
  async inject({ style }, { owner, targets, world }) {
    const observe = watchClients(world, targets);
    const seen = await world.clients.cut(owner, targets, style);
    return {
      kind: 'installed',
      observe,
      detail: { style, cut: targets, ...(seen ? { seen } : {}) },
    };
  },
  heal: (_, { owner, world }) => world.clients.heal(owner),
};
