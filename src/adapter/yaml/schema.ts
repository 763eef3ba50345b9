/** The fields of a YAML adapter. Those that are plain data in a `System` too are shared with it. */

import { z } from 'zod';
import { allowed, chosenBy, fieldsOf } from '#packages/core/shape';
import { type LogPatterns, logPatternFields } from '../../system-kind/events/log-rules.ts';
import { describedModel } from '../consistency-model.ts';
import {
  clientProgramData,
  groupData,
  groupsSchema,
  huntData,
  nodeData,
  serverData,
  systemData,
} from '../problems.ts';
import type { ClientProgram, Group, HuntSpace, Server, System } from '../system.ts';

export const methods = ['GET', 'PUT', 'POST', 'DELETE', 'PATCH'] as const;

type Scalar = string | number | boolean;
export type Code = string | number;
/** A command line, or its words. */
export type Command = string | readonly Scalar[];
export type Texts = Readonly<Record<string, Scalar>>;

export interface Request extends Partial<Readonly<Record<(typeof methods)[number], string>>> {
  /** Text, or a mapping or list that is sent as JSON or as a gRPC message. */
  readonly body?: string | object;
  readonly headers?: Texts;
  readonly send?: readonly Code[];
  readonly rpc?: string;
}

/** All of its parts must hold. */
export interface Condition {
  readonly status?: Code | readonly Code[];
  readonly has?: Scalar;
  readonly lacks?: Scalar;
  readonly field?: string;
  readonly is?: Scalar | null;
}

/** A response matches if it has one of the statuses, or satisfies one of the conditions. */
export type Rule = Code | Condition | readonly (Code | Condition)[];

export interface LeaderHint {
  readonly field?: string;
  readonly header?: string;
  readonly pattern?: string;
}

/** On the client, or on one of its requests. */
export interface Rules {
  readonly ok?: Rule;
  readonly refused?: Rule;
  readonly indeterminate?: Rule;
  readonly leader?: LeaderHint;
}

export interface ClientRequest extends Request, Rules {
  readonly field?: string;
  /** In `read` and `delete` only. */
  readonly missing?: Rule;
  /** In `cas`, `acquire` and `release` only. */
  readonly no?: Rule;
}

export interface Probe extends Request, Condition {
  readonly run?: Command;
  readonly port?: string;
  /** In `leads` only. */
  readonly shard?: string;
  readonly term?: string;
  readonly committed?: string;
}

export interface Step extends Request, Pick<Probe, 'run' | 'port'>, Pick<Rules, 'ok'> {
  readonly for?: string;
  readonly to?: 'first' | 'self';
}

export interface OperationStep extends Omit<Step, 'for' | 'to'> {
  readonly to?: 'leader' | 'self';
  /** In `add` only. */
  readonly beforeStart?: boolean;
}

export type Operation = Command | OperationStep | readonly OperationStep[];

/** The operations that concern one node, and go to the leader. */
export const nodeOperations = ['add', 'remove', 'demote', 'promote', 'rejoin', 'transfer'] as const;
type NodeOperations = Partial<Readonly<Record<(typeof nodeOperations)[number], Operation>>>;

export interface MembersRequest extends Omit<Step, 'for' | 'to'> {
  readonly field?: string;
  readonly name?: string;
  readonly each?: string;
  readonly id?: string;
  readonly learner?: { readonly field: string; readonly is?: Scalar };
}

export interface ReadRequest extends ClientRequest {
  readonly decode?: 'base64' | 'hex' | 'json';
}

/** What a server does with a write of the empty value. */
export const emptyValueKinds = ['stored', 'missing', 'refused'] as const;
export type EmptyValue = (typeof emptyValueKinds)[number];

/** It has both `read` and `write`, or both `acquire` and `release`, or all four. */
export interface DescribedClient extends Rules {
  readonly read?: ReadRequest;
  readonly write?: ClientRequest & { readonly empty?: EmptyValue };
  readonly delete?: ClientRequest;
  readonly cas?: ClientRequest & { readonly ifMissing?: ClientRequest };
  readonly add?: ClientRequest & { readonly read?: ReadRequest };
  readonly append?: ClientRequest & { readonly read?: ReadRequest };
  readonly acquire?: ClientRequest & { readonly leaseMs?: number };
  readonly release?: ClientRequest;
  readonly headers?: Texts;
}

/** The requests of a client, each with its placeholders besides `{key}`. */
export const clientOperations = {
  read: [],
  write: ['value'],
  delete: [],
  cas: ['from', 'to'],
  add: ['delta'],
  append: ['value'],
  acquire: ['owner', 'leaseMs', 'leaseSeconds'],
  release: ['owner', 'token'],
} as const;

export type ClientOperation = keyof typeof clientOperations;

export const clientOperationNames = Object.keys(clientOperations) as readonly ClientOperation[];

/** The declared requests, each with its path in the file. */
export const clientRequests = (
  client: DescribedClient,
): readonly (readonly [string, ClientRequest])[] =>
  Object.entries({
    ...Object.fromEntries(clientOperationNames.map((name) => [name, client[name]])),
    'cas.ifMissing': client.cas?.ifMissing,
    'add.read': client.add?.read,
    'append.read': client.append?.read,
  }).flatMap(([name, one]) => (one ? [[`client.${name}`, one] as const] : []));

export interface DescribedNode extends Pick<Group, keyof typeof nodeData> {
  readonly command?: Command;
  readonly firstStart?: Command;
  readonly cwd?: string;
  readonly init?: Command;
  readonly env?: Texts;
  readonly config?: Readonly<Record<string, string>>;
  readonly ready?: Probe;
  readonly joined?: Probe;
  readonly leads?: Probe;
}

export interface NodeList {
  readonly each: string;
  readonly join?: string;
  readonly of?: string;
}

export interface Described
  extends DescribedNode,
    NodeOperations,
    Pick<System, keyof typeof systemData> {
  readonly groups?: Readonly<Record<string, DescribedNode & Pick<Group, keyof typeof groupData>>>;
  readonly server?: Pick<Server, keyof typeof serverData> & {
    readonly versionCommand?: Command;
    readonly versionPattern?: string;
  };
  readonly endpoints?: readonly string[];
  readonly consistencyModel?: z.infer<typeof describedModel>;
  readonly logs?: LogPatterns & { readonly files?: string | readonly string[] };
  readonly peers?: string;
  readonly lists?: Readonly<Record<string, NodeList>>;
  readonly proto?: string | readonly string[];
  readonly bootstrap?: Command;
  readonly join?: Command;
  readonly form?: Command | Step | readonly Step[];
  readonly whenAdded?: Command;
  readonly members?: Command | MembersRequest;
  readonly maintenance?: Readonly<Record<string, Operation>>;
  readonly needsRestart?: Probe;
  readonly hunt?: HuntSpace;
  readonly client: DescribedClient | DescribedProgram;
}

export interface DescribedProgram extends Omit<ClientProgram, 'command'> {
  readonly program: Command;
}

/** The client's requests and rules; none for a client program. */
export const requestsIn = ({ client }: Described): DescribedClient =>
  'program' in client ? {} : client;

const scalar = z.union([z.string(), z.number(), z.boolean()]);
const code = z.union([z.number(), z.string()]);
/** In YAML, text that begins with a brace is a mapping unless it is quoted. */
const text = allowed(z.string(), "text; quote it if it begins with a brace: '{value}'");
const value = allowed(scalar, "text, a number, true or false; quote braces: '{node}'");
const texts = z.record(z.string(), value, 'names with their values');
const codes = allowed(z.union([code, z.array(code)]), 'a status or reply, or a list of them');
const command = allowed(
  z.union([z.string().regex(/\S/), z.array(scalar).min(1)]),
  "a command line, or a list of its words; quote a word that begins with a brace: '{dir}'",
);
const field = allowed(z.string().min(1), "a path such as item.value, kvs[0].value or '{key}'");

/** An unquoted `{value}` is a mapping with one empty field. */
function hasBarePlaceholder(given: unknown): boolean {
  if (typeof given !== 'object' || given === null) return false;
  const inner = Object.values(given);
  return (
    (!Array.isArray(given) && inner.length === 1 && inner[0] === null) ||
    inner.some(hasBarePlaceholder)
  );
}

const body = allowed(
  z
    .union([z.string(), z.array(z.unknown()), z.looseObject({})])
    .refine((given) => !hasBarePlaceholder(given)),
  "text or a mapping; quote text if it begins with a brace: '{value}'",
);

const requestFields = {
  ...Object.fromEntries(
    methods.map((name) => [name, allowed(z.string().startsWith('/'), 'a path that begins with /')]),
  ),
  body,
  rpc: allowed(z.string().min(1), 'a gRPC method, such as Get or KV/Get'),
  headers: texts,
  send: allowed(z.array(code).min(1), "a list of words, such as [GET, '{key}']"),
};

const count = (fields: object, names: readonly string[]): number =>
  names.filter((name) => Reflect.get(fields, name) !== undefined).length;

function request(more: Readonly<Record<string, z.ZodType>> = {}): z.ZodObject {
  const ways = [...methods, 'send', 'rpc', ...('run' in more ? ['run'] : [])];
  return fieldsOf({ ...requestFields, ...more }).refine(
    (given) => count(given, ways) === 1,
    `exactly one of ${ways.join(', ')}`,
  );
}

const pattern = allowed(z.string().refine(isPattern), 'a regular expression with one group');

const oneOrMore = (one: z.ZodType): z.ZodType =>
  chosenBy((given) => (Array.isArray(given) ? z.array(one) : one));

export const conditionFields = {
  status: codes,
  has: allowed(
    scalar.refine((one) => one !== ''),
    'text that the response contains',
  ),
  lacks: allowed(
    scalar.refine((one) => one !== ''),
    'text that the response does not contain',
  ),
  field,
  is: value.nullable(),
};

const comparing = (schema: z.ZodObject): z.ZodObject =>
  schema.refine(
    (given) => count(given, ['field']) >= count(given, ['is']),
    '`is` together with `field`',
  );

const condition = comparing(fieldsOf(conditionFields)).refine(
  (given) => count(given, ['status', 'has', 'field']) > 0,
  'a condition with `status`, `has` or `field`',
);

const rule = oneOrMore(chosenBy((given) => (code.safeParse(given).success ? code : condition)));

const ruleFields = {
  ok: rule,
  refused: rule,
  indeterminate: rule,
  leader: fieldsOf({
    field,
    header: allowed(z.string().regex(/^[\w-]+$/), 'the name of a header'),
    pattern,
  }),
};

const casFields = { ...ruleFields, no: rule, field };

/** The fields of a cas that describe its response. */
export const resultFields: readonly string[] = Object.keys(casFields);

const targetFields = { run: command, port: allowed(z.string(), 'the name of a port') };

const probe = (more: Readonly<Record<string, z.ZodType>> = {}) =>
  comparing(request({ ...more, ...targetFields, ...conditionFields }));

export const stepSchema = request({
  ...targetFields,
  ok: rule,
  for: allowed(z.string(), 'first, others, all, or a group'),
  to: allowed(z.enum(['first', 'self']), 'first, self'),
});

/** The steps of `form` or of an operation; undefined if it is a command. */
export function stepsOf<T extends Request>(
  given: Command | T | readonly T[] | undefined,
): readonly T[] | undefined {
  const steps: readonly unknown[] = [given].flat();
  return typeof steps[0] === 'object' && steps[0] !== null ? (steps as readonly T[]) : undefined;
}

/** The declared operations, each with its path in the file. */
export const operationsIn = (described: Described): readonly (readonly [string, Operation])[] => [
  ...nodeOperations.flatMap((name) => (described[name] ? [[name, described[name]] as const] : [])),
  ...Object.entries(described.maintenance ?? {}).map(
    ([name, one]) => [`maintenance.${name}`, one] as const,
  ),
];

const commandOr = (steps: z.ZodType): z.ZodType =>
  chosenBy((given) => (stepsOf(given as Command) === undefined ? command : steps));

const operationFields = {
  ...targetFields,
  ok: rule,
  to: allowed(z.enum(['leader', 'self']), 'leader, self'),
};
const operation = commandOr(oneOrMore(request(operationFields)));
const addStep = request({ ...operationFields, beforeStart: allowed(z.boolean(), 'true, false') });

const membersRequest = request({
  ...targetFields,
  ok: rule,
  field,
  name: field,
  each: text,
  id: field,
  learner: fieldsOf({ field, is: value }, ['field']),
});

const nodeFields = {
  ...nodeData,
  command,
  firstStart: command,
  cwd: text,
  init: command,
  env: texts,
  config: z.record(z.string(), text, 'file names with their contents'),
  ready: probe(),
  joined: probe(),
  leads: probe({ shard: pattern, term: field, committed: field }).refine(
    (given) => count(given, ['status', 'has', 'field', 'run']) > 0,
    'a request with `status`, `has` or `field`, or a command to `run`',
  ),
};

function isPattern(source: string): boolean {
  try {
    return new RegExp(source).source.includes('(');
  } catch {
    return false;
  }
}

const readRequest = request({
  ...ruleFields,
  missing: rule,
  field,
  decode: allowed(z.enum(['base64', 'hex', 'json']), 'base64, hex, json'),
});

const conditional = (failure: string, more: Readonly<Record<string, z.ZodType>> = {}) =>
  request({ ...casFields, ...more }).refine(
    (given) => count(given, ['no', 'field']) > 0,
    `a request with \`no\` or \`field\`, which identify ${failure}`,
  );

const clientFields = {
  read: readRequest,
  write: request({
    ...ruleFields,
    empty: allowed(z.enum(emptyValueKinds), emptyValueKinds.join(', ')),
  }),
  cas: conditional('a failed comparison', { ifMissing: request(casFields) }),
  delete: request({ ...ruleFields, missing: rule }),
  add: request({ ...ruleFields, field, read: readRequest }),
  append: request({ ...ruleFields, read: readRequest }),
  acquire: request({
    ...casFields,
    leaseMs: allowed(z.int().positive(), 'a positive integer'),
  }).refine(
    (given) => count(given, ['no']) > 0,
    'a request with `no`, which identifies a held lock',
  ),
  release: conditional('a lock that this owner does not hold'),
  headers: texts,
  ...ruleFields,
};

export const clientSchema = fieldsOf(clientFields, ['read', 'write']);

const programSchema = fieldsOf({ program: command, ...clientProgramData }, ['program']);

function clientSchemaFor(given: object): z.ZodType {
  if ('program' in given) return programSchema;
  const locks = ['acquire', 'release'];
  if (count(given, locks) === 0) return clientSchema;
  const isStore = count(given, clientOperationNames) > count(given, locks);
  return fieldsOf(clientFields, isStore ? ['read', 'write', ...locks] : locks);
}

export const yamlSchema = fieldsOf(
  {
    ...systemData,
    logs: fieldsOf({
      files: allowed(
        z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]),
        "a path in quotes, such as '{dir}/server.log', or a list of them",
      ),
      ...logPatternFields,
    }),
    ...nodeFields,
    groups: groupsSchema(fieldsOf({ ...groupData, ...nodeFields })),
    server: fieldsOf(
      {
        ...serverData,
        versionCommand: command,
        versionPattern: pattern,
      },
      ['program'],
    ),
    endpoints: allowed(z.array(z.string()).min(1), 'a list of addresses such as "127.0.0.1:2379"'),
    consistencyModel: allowed(describedModel, 'a model, a list of models, or a table by option'),
    peers: text,
    lists: z.record(
      z.string(),
      fieldsOf({ each: text, join: text, of: text }, ['each']),
      'names with {each, join, of}',
    ),
    bootstrap: command,
    join: command,
    whenAdded: command,
    form: commandOr(oneOrMore(stepSchema)),
    ...Object.fromEntries(nodeOperations.map((name) => [name, operation])),
    add: commandOr(oneOrMore(addStep)),
    members: commandOr(membersRequest),
    maintenance: z.record(z.string(), operation, 'requests or commands by operation name'),
    needsRestart: probe(),
    hunt: huntData,
    client: chosenBy((given) => clientSchemaFor(Object(given))),
  },
  ['name', 'client'],
);

/** A system that only elects needs no client, so editors do not require one either. */
export const electionsSchema = yamlSchema.partial({ client: true });
