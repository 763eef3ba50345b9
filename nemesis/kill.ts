/**
 * Crashes nodes with SIGKILL, or shuts them down with SIGTERM. They restart from disk on heal, or
 * repeatedly before it.
 */

import { z } from 'zod';
import { onEach, sleepFor } from './act.ts';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { During, Firing, Plan, ShippedFault } from './fault.ts';
import { signalled } from './observe/processes.ts';
import { isOrAre } from './words.ts';
import { isCompleted } from './world/shutdown.ts';
import { Unavailable } from './world/world.ts';

const patterns = ['once', 'rolling', 'loop'] as const;
type Pattern = (typeof patterns)[number];

const defaults = { pattern: 'once', downMs: 200, upMs: 400 } as const;

const schema = z.strictObject({
  kind: z.literal('kill'),
  pattern: z
    .enum(patterns)
    .optional()
    .describe(
      '`once` (default): kills all targets, which stay down until the heal. `rolling`: kills one target at a time, restarting each before the next. `loop`: kills and restarts all targets repeatedly.',
    ),
  downMs: z
    .number()
    .min(0)
    .max(60_000)
    .optional()
    .describe('For `rolling` and `loop`: how long a node stays down, in ms. Default: 200.'),
  upMs: z
    .number()
    .min(0)
    .max(60_000)
    .optional()
    .describe(
      "For `rolling` and `loop`: the time from a restarted node's readiness to the next kill, in ms. Default: 400.",
    ),
  graceMs: z
    .number()
    .positive()
    .max(60_000)
    .optional()
    .describe(
      'Sends SIGTERM first, and SIGKILL only if the node still runs after this many ms. `for` and `downMs` count from its exit. See docs/fault-support.md#graceful-shutdown.',
    ),
});
type Kill = z.infer<typeof schema>;

function plans(nodes: readonly string[]): readonly Plan<Kill>[] {
  const plan = (pattern: Pattern, target: string, weight: number, copies = 1) => ({
    parameters: { kind: 'kill' as const, ...(pattern === 'once' ? {} : { pattern }) },
    target,
    weight,
    copies,
  });
  return [
    plan('once', 'leader', 6, 3),
    plan('loop', 'leader', 1),
    plan('rolling', 'all', 1),
    plan('once', 'majority', 1),
    plan('once', 'all', 1),
    ...(nodes.length > 1 ? [plan('once', 'follower', 2)] : []),
    ...(nodes.length > 2 ? [plan('once', 'minority', 2)] : []),
  ];
}

function stop({ graceMs }: Kill, { owner, world }: Firing, nodes: readonly string[]) {
  if (graceMs === undefined) return onEach(nodes, (node) => world.processes.kill(owner, node));
  const { terminate } = world.processes;
  if (terminate === undefined) throw new Unavailable('these nodes cannot be restarted');
  return onEach(nodes, (node) => terminate(owner, node, graceMs));
}

/**
 * Restarts the killed nodes and kills the next group, until the signal is aborted. Returns the
 * number of rounds.
 */
async function keepKilling(
  parameters: Kill,
  firing: Firing,
  nodes: readonly string[],
  ...[clock, signal]: Parameters<During>
): Promise<number> {
  const { downMs = defaults.downMs, upMs = defaults.upMs, pattern } = parameters;
  const groups = pattern === 'rolling' ? nodes.map((node) => [node]) : [nodes];
  let kills = 1;
  while (await sleepFor(clock, downMs, signal)) {
    await firing.world.processes.release(firing.owner);
    if (!(await sleepFor(clock, upMs, signal))) break;
    const group = groups[kills % groups.length] ?? [];
    await stop(parameters, firing, group);
    kills += 1;
  }
  return kills;
}

export const kill: ShippedFault<Kill> = {
  kind: 'kill',
  summary:
    'kills nodes (SIGKILL, or SIGTERM first): once, rolling or in a loop; they restart from their disk',
  schema,
  group: 'processes',
  storageEffect: () => 'delays',
  isGrave: true,
  state: 'killed',
  stopsNodes: true,
  texture: 'cross',
  sentence(subject, { pattern, graceMs }) {
    const killed = `${subject.who} ${isOrAre(subject)} ${graceMs === undefined ? 'killed' : 'sent SIGTERM'}`;
    if (pattern === 'rolling') return `${killed}${subject.isOne ? '' : ', one at a time'}`;
    return pattern === 'loop' ? `${killed} repeatedly` : killed;
  },
  plans,
  harms: (_, { targets }) => targets.map((node) => ({ kind: 'down', node })),
  async inject(parameters, firing) {
    const { targets, world, others } = firing;
    const { eligible, ...rest } = eligibleTargets(targets, others, ['down']);
    if (eligible.length === 0) return { kind: 'skipped', reason: rest.reasons.join('; ') };
    const { pattern = defaults.pattern } = parameters;
    const first = pattern === 'rolling' ? eligible.slice(0, 1) : eligible;
    const killed = await stop(parameters, firing, first);
    const counted = parameters.graceMs === undefined ? 'nodes killed' : 'nodes sent SIGTERM';
    const completed = Object.values(killed).filter(isCompleted).length;
    const shutdowns = parameters.graceMs !== undefined &&
      pattern === 'once' && { 'shutdowns completed': completed };
    let kills = 1;
    const during: During = async (clock, signal) => {
      kills = await keepKilling(parameters, firing, eligible, clock, signal);
      return { kills };
    };
    return {
      kind: 'installed',
      observe: signalled(world, eligible, () => ({
        [counted]: kills * first.length,
        ...shutdowns,
      })),
      detail: { killed, ...passedOver(rest) },
      ...onlyHit({ eligible, ...rest }),
      ...(pattern === 'once' ? {} : { during }),
    };
  },
  heal: (_, { owner, world }) => world.processes.release(owner),
};
