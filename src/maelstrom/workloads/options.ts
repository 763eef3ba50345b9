/** The options of all Maelstrom workloads. */

import { z } from 'zod';
import type { ShippedChecker } from '#checkers/checker';
import { fractionOption } from '#workloads/key-options';
import { availability } from '../checkers/availability.ts';
import { net, type ResponseFields } from '../checkers/net.ts';

export const sharedOptions = z.strictObject({
  availability: fractionOption(0, 'fraction of operations that must succeed'),
});
export type SharedOptions = z.infer<typeof sharedOptions>;

export const withRest = sharedOptions.extend({
  rest: z
    .number()
    .min(0)
    .max(3600)
    .default(10)
    .describe('seconds between the last fault and the final reads'),
});

export const sharedCheckers = (
  { availability: least }: SharedOptions,
  fields: ResponseFields,
): readonly ShippedChecker[] => [availability(least), net(fields)];
