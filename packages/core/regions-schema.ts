/** Validates regions. It is apart from `regions.ts`, so that reports do not bundle zod. */

import { z } from 'zod';
import { type Regions, regionNames, statedRtt } from './regions.ts';

const limits = { regions: 64, rttMs: 10_000, placements: 1000 } as const;

const name = z.string();
const placement = z.array(name).min(1).max(limits.placements);
const ms = z.number().min(0).max(limits.rttMs);

const fields = z.strictObject({
  nodes: placement,
  clients: placement.optional(),
  rttMs: z.record(name, z.record(name, ms)),
  jitterMs: ms.optional(),
});

function problemIn(regions: Regions): string | undefined {
  const names = regionNames(regions);
  if (names.length > limits.regions) return `there are more than ${limits.regions} regions`;
  // As in the targets of faults.
  const odd = names.find((one) => !/^[a-z][a-z0-9-]{0,39}$/.test(one));
  if (odd !== undefined) {
    return `the name ${JSON.stringify(odd.slice(0, 60))} must have up to 40 lower-case letters, digits and dashes, and begin with a letter`;
  }
  for (const a of new Set(regions.nodes)) {
    for (const b of names) {
      const [there, back] = [statedRtt(regions, a, b), statedRtt(regions, b, a)];
      if (a !== b && (there ?? back) === undefined)
        return `rttMs lacks the round-trip time between ${a} and ${b}`;
      if ((there ?? back) !== (back ?? there))
        return `rttMs has two round-trip times between ${a} and ${b}: ${there} and ${back}`;
    }
  }
  return undefined;
}

export const regionsSchema = fields.superRefine((regions, context) => {
  const message = problemIn(regions);
  if (message !== undefined) context.addIssue({ code: 'custom', message });
});
