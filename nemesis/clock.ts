/** Clock skew: a jump, a drift, or repeated jumps. */

import { z } from 'zod';
import { onEach, sleepFor } from './act.ts';
import { onlyHit, passedOver } from './eligible-targets.ts';
import type { During, Firing, Plan, ShippedFault, Subject } from './fault.ts';
import { watchClocks } from './observe/clocks.ts';
import { does, possessive } from './words.ts';
import { type Node, Unavailable } from './world/world.ts';

const modes = ['jump', 'drift', 'strobe'] as const;

const schema = z.strictObject({
  kind: z.literal('clock'),
  mode: z
    .enum(modes)
    .default('jump')
    .describe(
      '`jump`: once, by `offsetMs`. `drift`: runs at `rate` until healed. `strobe`: jumps forward and back once per `periodMs`.',
    ),
  offsetMs: z
    .number()
    .min(-3_600_000)
    .max(3_600_000)
    .optional()
    .describe(
      'For `jump` and `strobe`: the size of the jump. A negative offset moves the clock back. Default: 500.',
    ),
  rate: z
    .number()
    .min(0.01)
    .max(100)
    .optional()
    .describe("For `drift`: seconds of the node's clock per true second. Default: 2."),
  periodMs: z
    .number()
    .min(1)
    .max(60_000)
    .optional()
    .describe('For `strobe`: the time from one jump forward to the next, in ms. Default: 100.'),
});
type Clock = z.infer<typeof schema>;

const defaults = { offsetMs: 500, rate: 2, periodMs: 100 } as const;

function plans(nodes: readonly string[]): readonly Plan<Clock>[] {
  const plan = (parameters: Omit<Clock, 'kind'>, target: string, weight: number): Plan<Clock> => ({
    parameters: { kind: 'clock', ...parameters },
    target,
    weight,
  });
  return [
    plan({ mode: 'jump', offsetMs: 500 }, 'leader', 2),
    plan({ mode: 'jump', offsetMs: -500 }, 'leader', 2),
    plan({ mode: 'drift', rate: 0.2 }, 'leader', 3),
    plan({ mode: 'drift', rate: 4 }, 'leader', 1),
    plan({ mode: 'drift', rate: 3 }, 'all', 1),
    plan({ mode: 'strobe', offsetMs: 300 }, 'leader', 1),
    ...(nodes.length > 1
      ? [
          plan({ mode: 'drift', rate: 5 }, 'follower', 2),
          plan({ mode: 'drift', rate: 3 }, 'followers', 2),
          plan({ mode: 'jump', offsetMs: 1000 }, 'followers', 1),
        ]
      : []),
  ];
}

/** `the clock of n1 jumps back by 500 ms`. */
function sentence(subject: Subject, parameters: Partial<Clock>): string {
  const { mode, offsetMs = defaults.offsetMs, rate = defaults.rate } = parameters;
  const clocks = possessive('clock', subject);
  const jump = does(subject, 'jumps', 'jump');
  const ms = `${Math.abs(offsetMs)} ms`;
  if (mode === undefined) return `${clocks} ${does(subject, 'is', 'are')} skewed`;
  switch (mode) {
    case 'jump':
      return `${clocks} ${jump} ${offsetMs < 0 ? 'back' : 'ahead'} by ${ms}`;
    case 'drift':
      return `${clocks} ${does(subject, 'runs at', 'run at')} ${rate} times the normal rate`;
    case 'strobe':
      return `${clocks} ${jump} back and forth by ${ms}`;
  }
}

/** Jumps back and forward in turn until the signal is aborted. */
async function strobe(
  { offsetMs = defaults.offsetMs, periodMs = defaults.periodMs }: Clock,
  { owner, targets, world }: Firing,
  ...[clock, signal]: Parameters<During>
): Promise<unknown> {
  let jumps = 1;
  while (await sleepFor(clock, periodMs / 2, signal)) {
    const by = jumps % 2 === 0 ? offsetMs : -offsetMs;
    await onEach(targets, (node) => world.clocks.adjust(owner, node, { offsetMs: by }));
    jumps += 1;
  }
  return { jumps };
}

export const clock: ShippedFault<Clock> = {
  kind: 'clock',
  summary: 'skews node clocks (jump, drift or strobe), which affects timers and leases',
  schema,
  part: 'clock',
  group: 'clocks',
  storageEffect: () => 'delays',
  quantity: { unit: 'times', of: (rate) => ({ kind: 'clock', mode: 'drift', rate }) },
  sentence,
  plans,
  async inject(parameters, firing) {
    const { owner, targets, world } = firing;
    const { mode, offsetMs = defaults.offsetMs, rate = defaults.rate } = parameters;
    const change = mode === 'drift' ? { rate } : { offsetMs };
    // An offset cannot be undone, so a target that is unavailable must not turn the others' changes
    // into a skip.
    const unavailable = new Map<Node, string>();
    const readings = await onEach(targets, (node) =>
      world.clocks.adjust(owner, node, change).catch((error: unknown) => {
        if (!(error instanceof Unavailable)) throw error;
        unavailable.set(node, error.message);
      }),
    );
    const eligible = targets.filter((node) => !unavailable.has(node));
    const reasons = [...new Set(targets.flatMap((node) => unavailable.get(node) ?? []))];
    if (eligible.length === 0) throw new Unavailable(reasons.join('; '));
    const measured = Object.fromEntries(eligible.map((node) => [node, readings[node]]));
    return {
      kind: 'installed',
      observe: watchClocks(world, eligible, mode === 'drift' ? 'any' : 'wall'),
      detail: { mode, ...change, measured, ...passedOver({ reasons }) },
      ...onlyHit({ eligible, reasons }),
      ...(mode === 'strobe'
        ? {
            during: (at, signal) =>
              strobe(parameters, { ...firing, targets: eligible }, at, signal),
          }
        : {}),
    };
  },
  heal: (_, { owner, world }) => world.clocks.release(owner),
};
