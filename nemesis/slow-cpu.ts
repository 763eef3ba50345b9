/**
 * CPU starvation: pauses and resumes nodes in turn, so that they run for only a fraction of the
 * time.
 */

import { z } from 'zod';
import { onEach, sleepFor } from './act.ts';
import { eligibleTargets, onlyHit, passedOver } from './eligible-targets.ts';
import type { Firing, ShippedFault } from './fault.ts';
import { signalled } from './observe/processes.ts';
import { does, percent } from './words.ts';

const schema = z.strictObject({
  kind: z.literal('slow-cpu'),
  share: z
    .number()
    .min(0.01)
    .max(0.95)
    .default(0.3)
    .describe('The fraction of the time in which a node runs.'),
  periodMs: z
    .number()
    .min(20)
    .max(10_000)
    .default(150)
    .describe('The length of one pause and one run together, in ms.'),
});
type SlowCpu = z.infer<typeof schema>;

export const slowCpu: ShippedFault<SlowCpu> = {
  kind: 'slow-cpu',
  summary: 'throttles nodes to a fraction of CPU time (alternating SIGSTOP and SIGCONT)',
  schema,
  part: 'processor',
  group: 'processes',
  storageEffect: () => 'delays',
  state: 'slow',
  texture: 'upright',
  quantity: { unit: 'share', of: (share) => ({ kind: 'slow-cpu', share, periodMs: 150 }) },
  sentence: (subject, { share }) =>
    `${subject.who} ${does(subject, 'runs', 'run')} for ${share === undefined ? 'a part' : percent(share)} of the time only`,
  plans(nodes) {
    const plan = (share: number, target: string, weight: number, copies = 1) => ({
      parameters: schema.parse({ kind: 'slow-cpu', share }),
      target,
      weight,
      copies,
    });
    return [
      plan(0.3, 'leader', 4, 2),
      plan(0.1, 'leader', 2),
      plan(0.5, 'all', 1),
      ...(nodes.length > 1 ? [plan(0.2, 'follower', 1)] : []),
      ...(nodes.length > 2 ? [plan(0.3, 'majority', 1)] : []),
    ];
  },
  async inject({ share, periodMs }, firing) {
    const { owner, targets, world, others } = firing;
    const { eligible, ...rest } = eligibleTargets(targets, others, ['down', 'paused']);
    if (eligible.length === 0) return { kind: 'skipped', reason: rest.reasons.join('; ') };
    const stop = () => onEach(eligible, (node) => world.processes.pause(owner, node));
    // Another fault may have made the node exit since the last pause, which is not an error.
    const stopAgain = () =>
      onEach(eligible, (node) =>
        Promise.resolve(world.processes.pause(owner, node)).then(
          () => true,
          () => false,
        ),
      );
    let stops = 1;
    let missed = 0;
    return {
      kind: 'installed',
      observe: signalled(world, eligible, () => ({ pauses: stops * eligible.length - missed })),
      detail: { share, stopped: await stop(), ...passedOver(rest) },
      ...onlyHit({ eligible, ...rest }),
      during: async (clock, signal) => {
        while (await sleepFor(clock, periodMs * (1 - share), signal)) {
          await world.processes.release(owner);
          if (!(await sleepFor(clock, periodMs * share, signal))) break;
          const stopped = Object.values(await stopAgain());
          missed += stopped.filter((one) => one === false).length;
          stops += 1;
        }
        return { stops, ...(missed === 0 ? {} : { missed }) };
      },
    };
  },
  heal: (_: SlowCpu, { owner, world }: Firing) => world.processes.release(owner),
};
