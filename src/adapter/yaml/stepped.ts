/** The YAML adapter of a stepped node. */

import { z } from 'zod';
import { allowed, fieldsOf } from '#packages/core/shape';
import { logPatternFields } from '../../system-kind/events/log-rules.ts';
import { type ClientNetwork, clientNetworks } from '../../system-kind/step-loop.ts';
import { huntData, systemData } from '../problems.ts';
import type { System } from '../system.ts';

const operations = [
  'read',
  'write',
  'cas',
  'delete',
  'add',
  'append',
  'decide',
  'transfer',
  'membership',
  'learners',
  'rejoin',
  'single-voter',
] as const;

export interface Stepped {
  readonly command?: string | readonly (string | number)[];
  readonly module?: string;
  readonly tickMs?: number;
  readonly fifo?: boolean;
  readonly source?: boolean;
  readonly client?: boolean | { readonly network?: ClientNetwork };
  readonly fixedLearners?: number;
  readonly operations?: readonly (typeof operations)[number][];
}

/** The fields of other adapters that do not concern processes, ports or files. */
const sharedFields = [
  'name',
  'summary',
  'build',
  'world',
  'known',
  'repros',
  'options',
  'electionTimeoutMs',
  'events',
  'excludeFaults',
  'tolerates',
  'leaderless',
  'stableLeader',
  'maxValueSize',
  'workloads',
  'defaults',
  'flags',
] as const;

export interface SteppedAdapter extends Pick<System, (typeof sharedFields)[number] | 'logs'> {
  readonly stepped: Stepped;
  readonly hunt?: object;
  readonly consistencyModel?: string;
}

/** A Maelstrom node has them too. */
export const nodeAdapterFields: Readonly<Record<string, z.ZodType>> = {
  ...Object.fromEntries(sharedFields.map((name) => [name, systemData[name]])),
  hunt: huntData,
  logs: fieldsOf(logPatternFields),
  consistencyModel: allowed(z.string(), 'the name of a model'),
};

export const steppedSchema = fieldsOf(
  {
    ...nodeAdapterFields,
    stepped: fieldsOf({
      command: systemData.decoder,
      module: allowed(z.string().regex(/\.[cm]?[jt]s$/), 'a TypeScript or JavaScript file'),
      tickMs: allowed(z.number().min(10).max(60_000), 'a number from 10 to 60000'),
      fifo: allowed(z.boolean(), 'true or false'),
      source: allowed(z.boolean(), 'true or false'),
      client: allowed(
        z.union([z.boolean(), z.strictObject({ network: z.enum(clientNetworks).optional() })]),
        `true, false, or a \`network\` out of ${clientNetworks.join(', ')}`,
      ),
      fixedLearners: allowed(z.int().min(0).max(10), 'an integer from 0 to 10'),
      operations: allowed(z.array(z.enum(operations)), `a list out of ${operations.join(', ')}`),
    })
      .refine(
        ({ command, module }) => (command === undefined) !== (module === undefined),
        'either `command` or `module`',
      )
      .refine(
        ({ operations: given }) =>
          !Array.isArray(given) ||
          given.includes('membership') ||
          !given.some((one) => ['learners', 'rejoin', 'single-voter'].includes(one)),
        '`membership` beside `learners`, `rejoin` or `single-voter`',
      )
      .refine(
        ({ operations: given, fixedLearners }) =>
          !fixedLearners || !Array.isArray(given) || !given.includes('membership'),
        'either `fixedLearners` or the operation `membership`',
      ),
  },
  ['name', 'stepped'],
);
