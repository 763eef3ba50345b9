/** The options of the system `maelstrom`. */

import { z } from 'zod';
import type { Events, PresetName } from '../system-kind/events/events.ts';
import type { LogPatterns } from '../system-kind/events/log-rules.ts';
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

export interface DeclaredEvents {
  readonly events?: Events | PresetName;
  readonly logs?: LogPatterns;
  /** Names their source in messages. */
  readonly file?: string;
}

/** What a cluster runs with: the options, or their equivalent in an adapter. */
export interface Settings extends Omit<z.infer<typeof optionsSchema>, 'events'> {
  readonly events?: string | DeclaredEvents;
  readonly adapter?: {
    readonly file: string;
    readonly cwd: string;
    /** The values of its `options`, which nodes get in `init`. */
    readonly nodeOptions: object | undefined;
  };
}

export const electionTimeoutOf = ({ electionTimeoutMs = 1000 }: Settings): number =>
  electionTimeoutMs;

/** The part of a cluster's options that is the same in both worlds. */
export function clusterOptions(options: Settings) {
  const { durable = false, latency: meanMs, latencyDistribution: distribution } = options;
  const usual = durable ? usualDisorder : 0;
  const { duplicates = usual, reordered = usual } = options;
  const nodeOptions = options.adapter?.nodeOptions;
  return { durable, duplicates, reordered, nodeOptions, latency: { meanMs, distribution } };
}
