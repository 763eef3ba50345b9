/**
 * Rolling upgrade: restarts nodes one at a time with another program or other options, so that old
 * and new versions must interoperate.
 */

import { z } from 'zod';
import type { Counts } from '#packages/core/observation';
import { sleepFor } from './act.ts';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { During, Firing, ShippedFault } from './fault.ts';
import { operatorOf } from './membership.ts';
import { signalled } from './observe/processes.ts';
import { isOrAre } from './words.ts';
import type { Node } from './world/world.ts';

const schema = z.strictObject({
  kind: z.literal('upgrade'),
  options: z
    .record(z.string(), z.unknown())
    .optional()
    .describe(
      'The new system options, such as `{"preVote": false}`. By default the system chooses them, and a node that was already upgraded returns to its original ones. See docs/faults.md#upgrades.',
    ),
  upMs: z
    .number()
    .min(0)
    .max(60_000)
    .optional()
    .describe(
      "The time from a restarted node's readiness to the next restart, in ms. Default: 300.",
    ),
});
type Upgrade = z.infer<typeof schema>;

/** The evidence of a rollback, in place of the changed options. */
export const firstOptions = 'its first options';

/** `restarted`: by node, its changed options or `firstOptions`. */
export function upgradeCounts(restarted: Readonly<Record<Node, unknown>>): Counts {
  const all = Object.values(restarted);
  const back = all.filter((one) => one === firstOptions).length;
  return { 'nodes upgraded': all.length, ...(back > 0 && { 'nodes rolled back': back }) };
}

/** Resolves with the changed options once the node is ready. */
async function restart({ owner, world }: Firing, node: Node, options: Upgrade['options']) {
  const changed = await operatorOf(world).reconfigure(node, options);
  await world.processes.kill(owner, node);
  await world.processes.release(owner);
  return changed;
}

async function restartRest(
  firing: Firing,
  { options, upMs = 300 }: Upgrade,
  nodes: readonly Node[],
  ...[clock, signal]: Parameters<During>
): Promise<Record<Node, unknown>> {
  const restarted: Record<Node, unknown> = {};
  for (const node of nodes) {
    if (!(await sleepFor(clock, upMs, signal))) break;
    restarted[node] = await restart(firing, node, options);
  }
  return restarted;
}

export const upgrade: ShippedFault<Upgrade> = {
  kind: 'upgrade',
  summary: 'rolling upgrade: restarts nodes one by one with another build or other options',
  schema,
  group: 'operations',
  storageEffect: () => 'delays-all',
  onRequest: true,
  state: 'upgraded',
  sentence: (subject) =>
    `${subject.who} ${isOrAre(subject)} upgraded${subject.isOne ? '' : ', one by one'}`,
  plans: () => [
    { parameters: { kind: 'upgrade' }, target: 'leader', weight: 2 },
    { parameters: { kind: 'upgrade' }, target: 'all', weight: 2 },
  ],
  harms: (_, { targets }) => targets.map((node) => ({ kind: 'down', node })),
  async inject(parameters, firing) {
    const { eligible, ...rest } = eligibleTargets(firing.targets, firing.others, [
      'down',
      'paused',
    ]);
    const [first, ...later] = eligible;
    if (first === undefined) return { kind: 'skipped', reason: rest.reasons.join('; ') };
    const restarted = { [first]: await restart(firing, first, parameters.options) };
    let all = restarted;
    return {
      kind: 'installed',
      observe: signalled(firing.world, eligible, () => upgradeCounts(all)),
      detail: { restarted, ...passedOver(rest) },
      ...onlyHit({ eligible, ...rest }),
      async during(clock, signal) {
        const others = await restartRest(firing, parameters, later, clock, signal);
        all = { ...restarted, ...others };
        return { restarted: others };
      },
    };
  },
  heal: (_, { owner, world }) => world.processes.release(owner),
};
