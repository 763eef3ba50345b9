/** The options of the system `maelstrom`. */

import { z } from 'zod';
import { toleranceSchema } from '../system-kind/tolerance.ts';
import { distributions } from './latency.ts';

const usualDisorder = 0.02;
const fraction = z.number().min(0).max(1).exactOptional();

export const optionsSchema = z.strictObject({
  bin: z
    .string()
    .min(1, 'name the program: --bin ./node')
    .describe('the program, relative to the working directory'),
  args: z.array(z.string()).default([]).describe('arguments for every node'),
  latency: z.coerce
    .number()
    .min(0)
    .max(60_000)
    .default(0)
    .describe('mean latency between nodes, and between nodes and services, in ms'),
  latencyDistribution: z
    .enum(distributions)
    .default('constant')
    .describe('distribution of that latency'),
  durable: z
    .boolean()
    .exactOptional()
    .describe('give each node a data directory, and restart nodes'),
  duplicates: fraction.describe(
    `fraction of messages between nodes that arrive twice; ${usualDisorder} with \`durable\``,
  ),
  reordered: fraction.describe(
    `fraction of them that arrive up to 3 s late; ${usualDisorder} with \`durable\``,
  ),
  events: z
    .string()
    .min(1)
    .exactOptional()
    .describe('a YAML file with the patterns of protocol events, or a preset'),
  electionTimeoutMs: z
    .number()
    .min(1)
    .max(60_000)
    .exactOptional()
    .describe('the minimum election timeout of the nodes; a hunt measures it if omitted'),
  tolerates: toleranceSchema
    .exactOptional()
    .describe('the outages that the nodes must serve through, as in an adapter'),
  logStderr: z
    .boolean()
    .default(false)
    .describe('print the stderr of the nodes, which is always logged'),
  logNetSend: z.boolean().default(false).describe('print every message sent'),
  logNetRecv: z.boolean().default(false).describe('print every message received'),
});
export type Options = z.infer<typeof optionsSchema>;

export const electionTimeoutOf = ({ electionTimeoutMs = 1000 }: Options): number =>
  electionTimeoutMs;

/** The part of a cluster's options that is the same in both worlds. */
export function clusterOptions(options: Options) {
  const { durable = false, latency: meanMs, latencyDistribution: distribution } = options;
  const usual = durable ? usualDisorder : 0;
  const { duplicates = usual, reordered = usual } = options;
  return { durable, duplicates, reordered, latency: { meanMs, distribution } };
}
