/**
 * The schema of an adapter: what can be checked without starting it. All problems are reported at
 * once.
 */

import { isAbsolute } from 'node:path';
import { z } from 'zod';
import { shippedKinds } from '#nemesis/index';
import type { BadInput } from '#packages/core/errors';
import {
  aFunction,
  allowed,
  aName,
  chosenBy,
  fieldsOf,
  problemsIn,
  shown,
  wrongShape,
} from '#packages/core/shape';
import { clockKinds } from '../cluster/clock-support.ts';
import { logPatternFields } from '../system-kind/events/log-rules.ts';
import { hasPattern, patternsOf } from '../system-kind/events/patterns.ts';
import { sizeProblems } from '../system-kind/events/problems.ts';
import { eventProblems, logProblems } from '../system-kind/events/schema.ts';
import { implementedStages, takesRequests } from '../system-kind/implemented.ts';
import { declarableFramings } from '../system-kind/message-format.ts';
import { toleranceSchema } from '../system-kind/tolerance.ts';
import { programOperations } from './client-program/clients.ts';
import { hasVersions, localPackage, remotePackage, versionOption } from './go/source.ts';
import { groupsOf, isLeaderless } from './groups.ts';
import { huntSpaceOf } from './hunt-space.ts';
import { fixedPortNames, listenConflicts, listenSchema } from './listen/declared.ts';
import { serverOption } from './server.ts';
import type { Groups, System } from './system.ts';
import { isCommandLine } from './template.ts';
import { adapterOfStage } from './unfinished/adapter.ts';

const faultKinds = allowed(z.array(z.enum(shippedKinds)), `a list of ${shippedKinds.join(', ')}`);

const line = allowed(z.string(), 'a line of text');
const aBoolean = allowed(z.boolean(), 'true, false');
const names = (what: string) => allowed(z.array(z.string().min(1)), `a list of ${what}`);
const between = (min: number, max: number) =>
  allowed(z.number().min(min).max(max), `a number from ${min} to ${max}`);
const integer = (min: number, max: number) =>
  allowed(z.int().min(min).max(max), `an integer from ${min} to ${max}`);
const scalar = z.union([z.string(), z.number(), z.boolean()]);
const scalars = z.record(z.string(), scalar);

/** `client` and `peer` exist without being named. */
const portName = z.string().regex(/^(?!client$|peer$)[a-zA-Z]\w*$/);

/** The fields that are data, and so are the same in code and in YAML. */
export const nodeData = {
  ports: allowed(z.array(portName), 'a list of names, without client and peer'),
  user: allowed(z.string().min(1), 'the name of an account, such as nobody'),
  sigterm: allowed(z.enum(['all', 'main']), 'all, main'),
  startTimeoutMs: between(1, 3_600_000),
};

export const groupData = {
  count: integer(0, 25),
  after: allowed(z.string(), 'the name of an earlier group'),
  servesClients: aBoolean,
  votes: aBoolean,
};

const version = allowed(z.string().regex(/^\d+(\.\d+)*$/), 'a version in quotes, such as "3.4"');

export const serverData = {
  program: allowed(
    z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]),
    'a file name, or a list of them',
  ),
  places: names('directories'),
  option: allowed(z.string().min(1), 'the name of an option'),
  needs: names('programs'),
  minimumVersion: version,
  requiredVersion: version,
};

const goPackages =
  'a directory such as . or ./cmd/kv, or a package with a version such as example.com/kv@v1.2.0';
const goPackage = z
  .string()
  .refine((name) => localPackage.test(name) || remotePackage.test(name), goPackages);

const buildTags = allowed(z.array(z.string().regex(/^[\w.]+$/)), 'a list of build tags');
const goServer = fieldsOf(
  {
    package: allowed(goPackage, goPackages),
    runtime: allowed(z.enum(['wasm', 'native']), 'wasm, native'),
    tags: buildTags,
    assertionTags: buildTags,
    shims: allowed(z.string().min(1), 'a directory'),
    env: allowed(scalars, 'names with a string, a number, true or false'),
  },
  ['package'],
);

export const huntData = fieldsOf({
  faults: faultKinds,
  nodes: allowed(z.array(z.int().min(1).max(25)).min(1), 'a list of cluster sizes from 1 to 25'),
  options: allowed(z.record(z.string(), z.array(scalar).min(1)), 'options with a list of values'),
  limits: allowed(z.record(z.string(), z.array(scalar).min(1)), 'limits with a list of values'),
  files: names('glob patterns'),
  coverage: allowed(z.record(z.string(), z.string().min(1)), 'names with the text of a log line'),
  time: between(1, 3600),
  sharedStart: allowed(z.boolean(), 'true, false'),
});

const huntField = z.object({ hunt: huntData });

export const systemData = {
  go: chosenBy((given) =>
    typeof given === 'object'
      ? goServer
      : allowed(goPackage, `${goPackages}; or {package, runtime, tags, shims, env}`),
  ),
  name: aName,
  summary: line,
  build: allowed(
    z.union([z.string().regex(/\S/), z.array(scalar).min(1)]),
    'a shell command, or a list of its words',
  ),
  world: allowed(z.enum(['sim', 'real']), 'sim, real'),
  known: allowed(
    z.union([z.string().min(1), z.array(z.string().min(1))]),
    'a file of known failures, or a list of them',
  ),
  repros: allowed(z.string().min(1), 'a folder'),
  options: allowed(
    z.record(z.string(), z.union([scalar, z.array(z.string()).min(1)])),
    'names with a default (a string, a number, true, false), or with a list of strings',
  ),
  upgrade: allowed(scalars, 'other values for options'),
  listen: listenSchema,
  peerPorts: allowed(z.array(z.string()).min(1), 'a list of port names, such as [client]'),
  addresses: allowed(z.enum(['per-link', 'shared', 'http-proxy']), 'per-link, shared, http-proxy'),
  network: allowed(z.enum(['proxies', 'namespaces']), 'proxies, namespaces'),
  clock: allowed(z.enum(clockKinds), clockKinds.join(', ')),
  disk: allowed(z.enum(['folder', 'none']), 'folder, none'),
  engine: allowed(z.string().regex(/\S/), 'a command, such as docker or podman'),
  files: allowed(
    z.array(z.string().refine((file) => file !== '' && !isAbsolute(file))),
    'a list of files and folders, named from the folder of this file',
  ),
  install: line,
  startOrder: allowed(z.enum(['together', 'leader-first']), 'together, leader-first'),
  leaderOnly: allowed(z.enum(['writes', 'all']), 'writes, all'),
  electionTimeoutMs: between(1, 60_000),
  // Checked by `eventProblems`.
  events: z.unknown(),
  proto: allowed(
    z.union([z.string().min(1), z.array(z.string().min(1)).min(1)]),
    'a .proto file, or a list of them',
  ),
  envelope: allowed(
    z.union([z.string().min(1), z.array(z.string().min(1)).length(2)]),
    'a message type, or a list of those of requests and of responses',
  ),
  decoder: allowed(
    z.union([z.string().refine(isCommandLine), z.array(scalar).min(1)]),
    'a command line whose quotes are closed, or a list of its words',
  ),
  framing: allowed(z.enum(declarableFramings), declarableFramings.join(', ')),
  excludeFaults: faultKinds,
  tolerates: allowed(toleranceSchema, 'minority, backups, none, or a number of nodes'),
  replace: allowed(z.boolean(), 'true, false'),
  leaderless: allowed(z.boolean(), 'true, false'),
  stableLeader: allowed(z.boolean(), 'true, false'),
  implemented: allowed(z.enum(implementedStages), implementedStages.join(', ')),
  // The smoke test of an adapter writes values of this size.
  maxValueSize: integer(24, 2 ** 32),
  values: allowed(z.enum(['integers', 'strings']), 'integers, strings'),
  workloads: allowed(z.array(z.string()).min(1), 'a list of workload names'),
  defaults: fieldsOf({
    nodes: integer(0, 25),
    workload: allowed(z.string(), 'the name of a workload'),
    workloadOptions: allowed(
      z.record(z.string(), z.record(z.string(), z.unknown())),
      'workload names, each with its options',
    ),
    clients: integer(1, 10_000),
    rate: allowed(z.number().positive(), 'a number of operations per second'),
    opTimeoutMs: between(1, 3_600_000),
    recoveryTimeoutMs: between(1, 3_600_000),
  }),
  flags: z.array(
    fieldsOf(
      {
        flag: allowed(
          z.string().regex(/^--(?!no-)[a-z][a-z0-9-]*( <[^<>]+>)?$/),
          '--name or --name <value>, not beginning with --no-',
        ),
        option: allowed(z.string(), 'the name of an option'),
        description: line,
      },
      ['flag', 'option', 'description'],
    ),
    'a list of {flag, option, description}',
  ),
  settings: allowed(scalars, 'names with a string, a number, true or false'),
};

export const clientProgramData = {
  operations: allowed(
    z.array(z.enum(programOperations)),
    `a list out of ${programOperations.join(', ')}`,
  ),
  workloads: names('workloads'),
};

const nodeFields = {
  ...nodeData,
  init: aFunction,
  setup: aFunction,
  command: aFunction,
  cwd: aFunction,
  env: aFunction,
  ready: aFunction,
  joined: aFunction,
  leads: aFunction,
};

export const groupsSchema = <Group extends z.ZodType>(group: Group) =>
  z.record(z.string(), group, 'groups by name');

export const groupSchema = fieldsOf({ ...groupData, ...nodeFields });

const groupsField = z.object({ groups: groupsSchema(groupSchema) });

export const systemSchema = fieldsOf(
  {
    ...systemData,
    logs: fieldsOf({ files: aFunction, ...logPatternFields }),
    ...nodeFields,
    // Checked below, since it may be a function of the options.
    groups: z.unknown(),
    server: fieldsOf(
      {
        ...serverData,
        versionCommand: aFunction,
        versionPattern: allowed(z.instanceof(RegExp), 'a regular expression with one group'),
      },
      ['program'],
    ),
    drivers: names('npm packages'),
    checkOptions: aFunction,
    consistencyModel: allowed(
      z.union([z.string(), z.array(z.string()).min(1), aFunction]),
      'the name of a model, a list of names, or a function of the options that returns one',
    ),
    roleIn: aFunction,
    form: aFunction,
    add: aFunction,
    remove: aFunction,
    demote: aFunction,
    promote: aFunction,
    rejoin: aFunction,
    members: aFunction,
    transfer: aFunction,
    digest: aFunction,
    needsRestart: aFunction,
    maintenance: z.record(z.string(), aFunction, 'functions by operation name'),
    excludeFaults: allowed(
      z.union([faultKinds, aFunction]),
      `a list of ${shippedKinds.join(', ')}; or a function that returns one`,
    ),
    // Checked below, like `groups`.
    hunt: z.unknown(),
    connect: aFunction,
    clientProgram: fieldsOf({ ...clientProgramData, command: aFunction }, ['command']),
    clients: z.record(z.string(), aFunction, 'functions by workload name'),
    endpoints: allowed(
      z.union([
        aFunction,
        z.array(z.union([z.string(), z.object({ host: z.string(), port: z.int() })])),
      ]),
      'a list of addresses such as "127.0.0.1:2379", or a function that returns one',
    ),
  },
  ['name'],
);

function groupProblems(system: System, groups: Groups): readonly string[] {
  const all = Object.keys(groups);
  const open = all.filter((name) => groups[name]?.count === undefined);
  const each = Object.entries(groups).flatMap(([name, { after }], i) => [
    /^[a-z][a-z0-9-]*$/.test(name) ||
      `groups.${name} has an invalid name; allowed: lower case letters, digits and dashes`,
    after === undefined ||
      all.slice(0, i).includes(after) ||
      `groups.${name}.after is ${shown(after)}; allowed: an earlier group: ${all.slice(0, i).join(', ') || 'none'}`,
    groups[name]?.command !== undefined ||
      system.command !== undefined ||
      system.groups === undefined ||
      `groups.${name}.command is missing`,
  ]);
  const ports = [
    'client',
    'peer',
    ...fixedPortNames(system),
    ...[system, ...Object.values(groups)].flatMap((one) => one.ports ?? []),
  ];
  return [
    all.length > 0 || 'groups is empty',
    open.length <= 1 || `only one group may omit its count, but these do: ${open.join(', ')}`,
    ...each,
    (system.peerPorts ?? []).every((port) => ports.includes(port)) ||
      `peerPorts is ${shown(system.peerPorts)}; allowed: ${ports.join(', ')}, or a name added to ports`,
  ].filter((problem) => problem !== true);
}

const leaderConflicts = (system: System): readonly (string | true)[] => [
  system.leaderless !== true ||
    isLeaderless(system) ||
    'leaderless contradicts `leads` and `events.leader`',
  system.leaderOnly === undefined ||
    !isLeaderless(system) ||
    'leads is missing: it finds the leader for `leaderOnly`',
  takesRequests(system) ||
    hasPattern(patternsOf(system.events), 'leader') ||
    'events.leader is missing: `implemented: elections` tests nothing but the leaders that it shows',
];

/** Conflicts between fields that are individually valid. */
export function conflicts(system: System): readonly string[] {
  const { options = {}, upgrade = {}, flags = [], server } = system;
  const known = [...new Set([...Object.keys(options), ...(server ? [serverOption(server)] : [])])];
  const optionNames = known.join(', ') || 'none';
  const groups = groupsOf(system);
  const hunt = huntSpaceOf(system);
  const shapes = [...problemsIn(groupsField, { groups }), ...problemsIn(huntField, { hunt })];
  if (shapes.length > 0) return shapes;
  return [
    Object.keys(upgrade).every((name) => known.includes(name)) ||
      `upgrade is ${shown(upgrade)}; allowed: other values for options, which are: ${optionNames}`,
    ...Object.keys(hunt.options ?? {}).map(
      (name) =>
        known.includes(name) || `hunt.options.${name} is no option; allowed: ${optionNames}`,
    ),
    ...Object.keys(hunt.limits ?? {}).map(
      (name) =>
        known.includes(name) ||
        known.includes('settings') ||
        `hunt.limits.${name} is no option; allowed: ${optionNames}`,
    ),
    ...flags.map(
      ({ option }, i) =>
        known.includes(option) || `flags[${i}].option is ${shown(option)}; allowed: ${optionNames}`,
    ),
    (system.add === undefined && system.remove === undefined) ||
      system.members !== undefined ||
      'members is missing: it verifies that `add` and `remove` took effect',
    (system.demote === undefined) === (system.promote === undefined) ||
      'demote and promote need each other; to promote a new node, make that a step of `add`',
    (system.demote === undefined && system.rejoin === undefined) ||
      (system.add !== undefined && system.remove !== undefined) ||
      'demote and rejoin need `add` and `remove`',
    system.replace !== true ||
      (system.add !== undefined && system.remove !== undefined) ||
      'replace needs `add` and `remove`',
    system.transfer === undefined ||
      !isLeaderless(system) ||
      'leads is missing: it verifies that `transfer` took effect',
    ...leaderConflicts(system),
    system.network !== 'namespaces' ||
      system.engine === undefined ||
      'network: namespaces cannot be combined with engine: a container does not run in the namespace of its node',
    system.go === undefined ||
      system.engine === undefined ||
      'go cannot be combined with engine: the built server does not run in a container',
    !(hasVersions(system) && versionOption in options) ||
      `options.${versionOption} is reserved: it replaces the version in \`go\``,
    system.addresses !== 'http-proxy' ||
      system.peerPorts === undefined ||
      'peerPorts cannot be combined with addresses: http-proxy, which carries only the peer port',
    ...listenConflicts(system, hunt.nodes),
    ...groupProblems(system, groups),
  ].filter((problem) => problem !== true);
}

function problemsOf(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return [`its default export is ${shown(value)}; allowed: an object {name, command, connect}`];
  }
  const system = value as System;
  const excess = sizeProblems('maintenance', system.maintenance, 0);
  if (excess.length > 0) return excess;
  const shapes = [
    ...problemsIn(systemSchema, system),
    ...eventProblems(system.events),
    ...logProblems(system.logs),
  ];
  const has = (...fields: readonly (keyof System)[]): boolean =>
    fields.some((field) => system[field] !== undefined);
  return [
    ...(shapes.length > 0 ? shapes : conflicts(system)),
    ...(has('command', 'groups', 'endpoints') ? [] : ['command is missing']),
    ...(has('connect', 'clients', 'clientProgram') || !takesRequests(system)
      ? []
      : ['connect is missing']),
    ...(has('clientProgram') && has('connect', 'clients')
      ? ['clientProgram cannot be combined with connect or clients']
      : []),
  ];
}

/** The error that lists the problems of an adapter file. */
export const notASystem = (source: string, problems: readonly string[]): BadInput =>
  wrongShape(source, 'a system', problems, 'write-a-system.md');

/** The value as a system. Throws BadInput that lists all its problems. */
export function checkedSystem(value: unknown, source: string): System {
  const problems = problemsOf(value);
  if (problems.length > 0) throw notASystem(source, problems);
  return adapterOfStage(value as System);
}
