/**
 * A simulated swarm test is limited by its cost. The smallest has one sequence; a larger one has
 * more, or slower ones.
 */

import { pick } from '#packages/core/random/random';
import { affordableRate, scaleOf, unservedSeconds } from './cost.ts';
import type { Focus } from './focus.ts';
import { planOf } from './plan.ts';
import { type Profile, spreadOver } from './profile.ts';
import { endOf } from './sequence.ts';
import { consecutive } from './swarm-schedule.ts';

/** In a test of scale 1, sequences start within this many election timeouts. */
const startWindow = 3;

/** The window grows with this power of the scale. The rest of the cost buys a higher rate. */
const windowGrowth = 0.75;

/**
 * `timeScale` multiplies the election timeout. Sequences are cut short `overrun` timeouts after the
 * window. Races need concurrent requests, so their tests are short and may cost `extraScale` more.
 */
const paces = {
  open: { clients: [3, 5], timeScale: 1, overrun: 14, extraScale: 0 },
  closed: { clients: [5, 9], timeScale: 0.5, overrun: 4, extraScale: 0.5 },
};

/** Pays for the writes that leave a node behind a snapshot. */
const volumeScale = 1;

const paceOf = ({ pace }: Focus) => paces[pace === 'closed' ? 'closed' : 'open'];

/**
 * The profile of simulated programs, whose tests last as long as their faults need unless the user
 * fixes the time.
 */
export const simulatedProfile: Profile = {
  fixedSeconds: ({ time }) => time,
  seesDisks: () => true,
  load: (_, nodes, focus, random) => ({
    rate: 1,
    clients: spreadOver(nodes, pick(random, paceOf(focus).clients)),
  }),
  plan({ seed, nodes }, subject, space, focus, random) {
    const scale = planOf(subject, 'sim', seed).costMax === undefined ? scaleOf(seed) : 1;
    const pace = paceOf(focus);
    // Slower sequences let a node fall further behind, and let periodic tasks run.
    const stretch = subject.time === undefined && random.below(2) === 0 ? Math.sqrt(scale) : 1;
    const t = Math.ceil(space.t * stretch * pace.timeScale);
    const fixedMs = subject.time && Math.floor(subject.time * 1000);
    const untilMs = fixedMs ?? Math.ceil((startWindow * t * scale ** windowGrowth) / stretch);
    const endMs = fixedMs ?? untilMs + pace.overrun * t;
    const schedule = consecutive(random, { ...space, t }, focus, untilMs, endMs);
    // Some tests end with their last fault, so that the final reads come before any further write.
    const afterMs = pick(random, [1, 1, t, 2 * t]);
    const time = subject.time ?? Math.ceil(Math.max(untilMs, endOf(schedule) + afterMs)) / 1000;
    const allowed = scale + (focus.limits === 'lowest' ? volumeScale : pace.extraScale);
    const rate = subject.rate ?? affordableRate(allowed, nodes, time - unservedSeconds(schedule));
    return { schedule, time, rate };
  },
};
