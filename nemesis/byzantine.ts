/**
 * Makes nodes Byzantine towards peers and clients. The algorithm defines the behaviours ("lies");
 * one that tolerates none defines none.
 */

import { z } from 'zod';
import { observed } from '#packages/core/observation';
import { type Random, shuffle } from '#packages/core/random/random';
import { onEach, untilAborted } from './act.ts';
import { passedOver } from './eligible-targets.ts';
import type { During, Firing, Observe, Plan, ShippedFault } from './fault.ts';
import { does } from './words.ts';
import { type Node, Unavailable, type World } from './world/world.ts';

const schema = z.strictObject({
  kind: z.literal('byzantine'),
  lies: z
    .string()
    .min(1)
    .optional()
    .describe(
      'The behaviours, such as `silence,replays`; see docs/algorithms.md#byzantine-behaviour. If omitted, a random subset.',
    ),
});
type Byzantine = z.infer<typeof schema>;

function liesIn({ lies }: World): NonNullable<World['lies']> {
  if (lies !== undefined) return lies;
  throw new Unavailable('this system does not support Byzantine faults');
}

/** Chooses one behaviour, a few, or all. */
function drawn(kinds: readonly string[], random: Random): readonly string[] {
  const count = [1, 1, 2, 3, kinds.length][random.below(5)] ?? 1;
  return shuffle(random, kinds).slice(0, count);
}

function chosenFrom(kinds: readonly string[], names: string): readonly string[] {
  const wanted = names.split(',').map((name) => name.trim());
  const unknown = wanted.find((lie) => !kinds.includes(lie));
  if (unknown === undefined) return wanted;
  throw new Unavailable(
    `this system has no Byzantine behaviour ${unknown}; allowed: ${kinds.join(', ')}`,
  );
}

/**
 * Counts how often each behaviour occurred during the fault. One that never occurred is no
 * evidence.
 */
async function counted(
  nodes: readonly Node[],
  world: World,
): Promise<{ during: During; observe: Observe }> {
  const lies = liesIn(world);
  const before = await onEach(nodes, (node) => lies.told(node));
  const cause = 'none of these Byzantine behaviours was triggered';
  let total = 0;
  const during: During = async (_clock, signal) => {
    await untilAborted(signal);
    const told = await onEach(nodes, async (node) => {
      const now = Object.entries(await lies.told(node));
      const old = before[node] as Readonly<Record<string, number>>;
      const since = now.map(([lie, count]) => [lie, count - (old[lie] ?? 0)] as const);
      for (const [, count] of since) total += Math.max(0, count);
      return Object.fromEntries(since.filter(([, count]) => count > 0));
    });
    return total > 0 ? { told } : { told, noEffect: cause };
  };
  const remedy = 'target the leader, or let the fault last longer';
  return { during, observe: () => observed({ 'Byzantine actions': total }, { cause, remedy }) };
}

async function inject(
  { lies: wanted }: Byzantine,
  firing: Firing,
): ReturnType<ShippedFault['inject']> {
  const { owner, targets, world, random } = firing;
  const lies = liesIn(world);
  const chosen = wanted === undefined ? drawn(lies.kinds, random) : chosenFrom(lies.kinds, wanted);
  const hit: Node[] = [];
  const reasons: string[] = [];
  // Targets beyond the fault threshold are replaced by nodes that were Byzantine before, so a run
  // keeps the same few.
  for (const node of [...targets, ...lies.liars]) {
    if (hit.includes(node) || hit.length === targets.length) continue;
    const refusal = lies.refusal(node);
    if (refusal === undefined) {
      await lies.tell(owner, node, chosen);
      hit.push(node);
    } else reasons.push(refusal);
  }
  if (hit.length === 0) return { kind: 'skipped', reason: reasons.join('; ') };
  return {
    kind: 'installed',
    detail: { lies: chosen, ...passedOver({ reasons }) },
    drawn: { lies: chosen.join(', ') },
    ...(await counted(hit, world)),
    ...(reasons.length > 0 ? { hit } : {}),
  };
}

/**
 * The last plan exceeds the fault threshold: if a system admits that many Byzantine nodes, they
 * collude.
 */
const plans = (nodes: readonly Node[]): readonly Plan<Byzantine>[] => [
  { parameters: { kind: 'byzantine' }, target: 'leader', weight: 3 },
  // It may be the next leader.
  { parameters: { kind: 'byzantine' }, target: 'follower', weight: 2 },
  {
    parameters: { kind: 'byzantine' },
    target: nodes.slice(0, Math.ceil(nodes.length / 3)).join(','),
    weight: 1,
  },
];

export const byzantine: ShippedFault<Byzantine> = {
  kind: 'byzantine',
  summary: 'makes as many nodes Byzantine as the algorithm tolerates',
  schema,
  group: 'operations',
  storageEffect: () => 'erases',
  isGrave: true,
  onRequest: true,
  state: 'lying',
  sentence: (subject, { lies }) =>
    `${subject.who} ${does(subject, 'lies', 'lie')}${lies === undefined ? '' : ` (${lies})`}`,
  plans,
  inject,
  heal: async (_, { owner, world }) => world.lies?.release(owner),
};
