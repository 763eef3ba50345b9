/** The YAML adapter of a stepped node. */

import { z } from 'zod';
import { allowed, fieldsOf } from '#packages/core/shape';
import { logPatternFields } from '../../system-kind/events/log-rules.ts';
import { type ClientNetwork, clientNetworks } from '../../system-kind/step-loop.ts';
import { huntData, systemData } from '../problems.ts';
import type { Options, System } from '../system.ts';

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
  'replace',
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
  'implemented',
  'maxValueSize',
  'workloads',
  'defaults',
  'flags',
] as const;

export interface SteppedAdapter extends Pick<System, (typeof sharedFields)[number] | 'logs'> {
  readonly stepped: Stepped;
  /** The options of an upgraded node, and its `command` or `module` if that is another. */
  readonly upgrade?: Pick<Stepped, 'command' | 'module'> & Options;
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

const programFields = {
  command: systemData.decoder,
  module: allowed(z.string().regex(/\.[cm]?[jt]s$/), 'a TypeScript or JavaScript file'),
};

/** These operations refine `membership`. */
const ofMembership = ['learners', 'rejoin', 'replace', 'single-voter'];

export const steppedSchema = fieldsOf(
  {
    ...nodeAdapterFields,
    upgrade: z
      .object(programFields)
      .partial()
      .catchall(allowed(z.union([z.string(), z.number(), z.boolean()]), 'a value of that option'))
      .refine(({ command, module }) => !command || !module, 'either `command` or `module`'),
    stepped: fieldsOf({
      ...programFields,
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
          !given.some((one) => ofMembership.includes(one)),
        '`membership` beside `learners`, `rejoin`, `replace` or `single-voter`',
      )
      .refine(
        ({ operations: given, fixedLearners }) =>
          !fixedLearners || !Array.isArray(given) || !given.includes('membership'),
        'either `fixedLearners` or the operation `membership`',
      ),
  },
  ['name', 'stepped'],
);
