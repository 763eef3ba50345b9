/** A real cluster starts slowly, so its swarm tests are long and have many faults. */

import { pick } from '#packages/core/random/random';
import { systems } from '../../../systems/index.ts';
import { type Profile, spreadOver } from './profile.ts';
import { logUniform } from './sequence.ts';
import { consecutive } from './swarm-schedule.ts';

const defaultRate = 150;

/** At this rate, a lagging node catches up from its peers' logs instead of a snapshot. */
const lowRate = { min: 3, max: 12 };

/** In a closed loop the clients are the load, and servers batch only concurrent requests. */
const clients = { open: [5, 10, 15], closed: [10, 15, 20] };

/** The profile of real clusters, whose tests have a fixed duration. */
export const realProfile: Profile = {
  fixedSeconds: (_, { time }) => time,
  // Only the fault-injecting file system reports them.
  seesDisks: (kinds) => kinds.includes('disk') || kinds.includes('power-loss'),
  load(subject, nodes, focus, random) {
    const { rate: usual = defaultRate } = systems.get(subject.system)?.defaults ?? {};
    const paces = {
      low: { rate: logUniform(random, lowRate.min, lowRate.max) },
      steady: { rate: logUniform(random, usual / 2, 3 * usual) },
      closed: subject.rate === undefined ? { closedLoop: true } : {},
    };
    const pace = paces[focus.pace ?? pick(random, ['low', 'steady', 'closed'] as const)];
    const counts = clients['closedLoop' in pace ? 'closed' : 'open'];
    return { ...pace, clients: spreadOver(nodes, pick(random, counts)) };
  },
  plan: ({ time }, _, space, focus, random) => ({
    schedule: consecutive(random, space, focus, Math.floor(time * 1000)),
  }),
};
