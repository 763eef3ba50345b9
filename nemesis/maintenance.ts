/**
 * The system's own maintenance operations, such as compaction. They rewrite files under load, which
 * makes a crash during one dangerous.
 */

import { z } from 'zod';
import { pick, shuffle } from '#packages/core/random/random';
import { sleepFor } from './act.ts';
import { eligibleTargets } from './eligible-targets.ts';
import type { During, Firing, ShippedFault } from './fault.ts';
import { confirmed } from './observe/requests.ts';
import { does } from './words.ts';
import { type Maintenance, type Node, Unavailable, Unconfirmed } from './world/world.ts';

const schema = z.strictObject({
  kind: z.literal('maintenance'),
  operation: z
    .string()
    .min(1)
    .optional()
    .describe(
      "One of the system's operations; see docs/fault-support.md#maintenance. Default: a random one that the targets can perform.",
    ),
  everyMs: z
    .number()
    .min(1)
    .max(60_000)
    .optional()
    .describe(
      'Repeats it until the heal, with this pause in ms. With a short pause, a crash of the node most likely interrupts it.',
    ),
});
type Parameters = z.infer<typeof schema>;

/** The pause after a failed operation, in ms: the node is probably down. */
const retryMs = 100;

function candidates(maintenance: Maintenance, { operation }: Parameters, { random }: Firing) {
  const { operations } = maintenance;
  if (operation === undefined) return shuffle(random, operations);
  if (operations.includes(operation)) return [operation];
  throw new Unavailable(
    `there is no maintenance operation ${JSON.stringify(operation)}; allowed: ${operations.join(', ')}`,
  );
}

/**
 * Repeats the operation on each node until the heal, also across its restarts. Counts how it ended.
 */
const repeated =
  (
    maintenance: Maintenance,
    operation: string,
    nodes: readonly Node[],
    everyMs: number,
    counts: { completed: number; unconfirmed: number },
  ): During =>
  async (clock, signal) => {
    const loops = nodes.map(async (node) => {
      for (let pauseMs = everyMs; await sleepFor(clock, pauseMs, signal);) {
        const { kind } = await maintenance.run(node, operation, signal);
        if (kind === 'confirmed') counts.completed += 1;
        else if (!signal.aborted) counts.unconfirmed += 1;
        pauseMs = kind === 'confirmed' ? everyMs : Math.max(everyMs, retryMs);
      }
    });
    await Promise.all(loops);
    return counts;
  };

export const maintenance: ShippedFault<Parameters> = {
  kind: 'maintenance',
  summary: "runs the system's maintenance, such as compaction or vacuum, once or repeatedly",
  schema,
  group: 'operations',
  storageEffect: () => 'delays-all',
  onRequest: true,
  state: 'maintained',
  sentence: (subject, { operation, everyMs }) =>
    `${subject.who} ${does(subject, 'runs', 'run')} maintenance${operation === undefined ? '' : ` (${operation})`}${everyMs === undefined ? '' : ' repeatedly'}`,
  plans(nodes, random) {
    const once = { kind: 'maintenance' } as const;
    const often = { ...once, everyMs: pick(random, [10, 100, 500]) };
    return [
      { parameters: once, target: 'leader', weight: 3 },
      { parameters: often, target: 'leader', weight: 3 },
      { parameters: once, target: 'all', weight: 1 },
      ...(nodes.length > 1 ? [{ parameters: often, target: 'follower', weight: 2 }] : []),
    ];
  },
  async inject(parameters, firing) {
    const system = firing.world.operator?.maintenance;
    if (system === undefined) throw new Unavailable('the system has no maintenance operations');
    const { eligible, reasons } = eligibleTargets(firing.targets, firing.others, [
      'down',
      'paused',
    ]);
    if (eligible.length === 0) return { kind: 'skipped', reason: reasons.join('; ') };
    const failures = [...reasons];
    for (const operation of candidates(system, parameters, firing)) {
      const evidence: Record<Node, string> = {};
      const runs = eligible.map(async (node) => {
        const outcome = await system.run(node, operation);
        if (outcome.kind === 'confirmed') evidence[node] = outcome.evidence;
        else failures.push(`${operation} on ${node}: ${outcome.why}`);
      });
      await Promise.all(runs);
      const hit = eligible.filter((node) => node in evidence);
      if (hit.length === 0) continue;
      const { everyMs } = parameters;
      const later = { completed: 0, unconfirmed: 0 };
      return {
        kind: 'installed',
        detail: { operation, evidence },
        observe: confirmed('operations confirmed', () => hit.length + later.completed),
        drawn: { operation },
        ...(hit.length < firing.targets.length && { hit }),
        ...(everyMs !== undefined && { during: repeated(system, operation, hit, everyMs, later) }),
      };
    }
    throw new Unconfirmed(failures.join('; '));
  },
  heal: () => Promise.resolve(),
};
