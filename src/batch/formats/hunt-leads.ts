/** The leads of a hunt that reached no harm, with one row for each rule. */

import { z } from 'zod';

export const leadsSchema = z.array(
  z.strictObject({
    signature: z.string(),
    /** The tests that it left inconclusive, and the first of their seeds. */
    tests: z.number().int(),
    seed: z.number().int(),
    /** How often the search continued from it, over all those tests. */
    continuations: z.number().int(),
    /** The step in that seed, how it was read, and the lines that confirm or dismiss it. */
    explanation: z.string(),
  }),
);
export type Leads = z.infer<typeof leadsSchema>;

export function sumOfLeads(a: Leads = [], b: Leads = []): Leads {
  return [...Map.groupBy([...a, ...b], ({ signature }) => signature).values()].map((same) =>
    same.reduce((one, other) => ({
      ...(one.seed <= other.seed ? one : other),
      tests: one.tests + other.tests,
      continuations: one.continuations + other.continuations,
    })),
  );
}
