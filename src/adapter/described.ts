/** Turns a YAML adapter into a `System`. */

import { dirname, resolve } from 'node:path';
import { problemsIn } from '#packages/core/shape';
import { linesOf, sizeProblems } from '../system-kind/events/problems.ts';
import { eventProblems, logProblems } from '../system-kind/events/schema.ts';
import { takesRequests } from '../system-kind/implemented.ts';
import { mappedIn } from '../system-kind/messages/mapping.ts';
import { modelFromDescription } from './consistency-model.ts';
import {
  checkedSystem,
  groupData,
  nodeData,
  notASystem,
  serverData,
  systemData,
} from './problems.ts';
import type { NodeSetup, Server, System } from './system.ts';
import { filled } from './template.ts';
import { adapterOfStage } from './unfinished/adapter.ts';
import { referenceProblems } from './yaml/check.ts';
import { grpcProblems } from './yaml/check-grpc.ts';
import { mappedFieldProblems } from './yaml/check-messages.ts';
import { connectorOf } from './yaml/client.ts';
import { clientProgramOf } from './yaml/client-program.ts';
import { type Adapter, type Execute, probed } from './yaml/commands.ts';
import { formCluster } from './yaml/form.ts';
import type { HttpClient } from './yaml/http.ts';
import { lockDefaults } from './yaml/locks.ts';
import { operationsOf } from './yaml/operations.ts';
import {
  commandFor,
  commandWords,
  nodeValues,
  startCommand,
  valuesIn,
} from './yaml/placeholders.ts';
import { methodFinder, readMethods } from './yaml/proto.ts';
import { dialOf } from './yaml/requests.ts';
import {
  type Described,
  type DescribedNode,
  electionsSchema,
  nodeOperations,
  requestsIn,
  yamlSchema,
} from './yaml/schema.ts';

/** The fields of `from` that this part of the schema has. */
const picked = (from: object, schema: object): object =>
  Object.fromEntries(Object.entries(from).filter(([name]) => Object.hasOwn(schema, name)));

function nodeOf(node: DescribedNode, adapter: Adapter): NodeSetup {
  const { described } = adapter;
  const { cwd, init, env, config, ready, joined, leads } = node;
  // A group inherits `command` and `firstStart` independently.
  const { command = described.command, firstStart = described.firstStart ?? [] } = node;
  return {
    ...picked(node, nodeData),
    ...(command && {
      command: (at) => startCommand(command, firstStart, described, at),
    }),
    ...(cwd && { cwd: (at) => filled(cwd, nodeValues(described, at)) }),
    ...(init && { init: (at) => at.run(commandFor(init, described, at)) }),
    ...(env && {
      env: (at) =>
        Object.fromEntries(
          Object.entries(env).map(([name, value]) => [
            name,
            filled(String(value), nodeValues(described, at)),
          ]),
        ),
    }),
    ...(config && {
      async setup(at) {
        for (const [file, text] of Object.entries(config)) {
          await at.write(file, filled(text, nodeValues(described, at)));
        }
      },
    }),
    ...(ready && { ready: async (at) => (await probed(ready, adapter, at)).leads }),
    ...(joined && { joined: async (at) => (await probed(joined, adapter, at)).leads }),
    ...(leads && { leads: (at) => probed(leads, adapter, at) }),
  };
}

function serverOf(server: NonNullable<Described['server']>): Server {
  const { program, versionCommand, versionPattern } = server;
  return {
    ...picked(server, serverData),
    program,
    ...(versionCommand && {
      versionCommand: (file) =>
        commandWords(versionCommand).map((word) => filled(word, valuesIn({ server: file }))),
    }),
    ...(versionPattern && { versionPattern: new RegExp(versionPattern) }),
  };
}

function logsOf(described: Described): NonNullable<System['logs']> {
  const { files, ...patterns } = described.logs ?? {};
  if (files === undefined) return patterns;
  return {
    ...patterns,
    files: (at) => [files].flat().map((file) => filled(file, nodeValues(described, at))),
  };
}

function systemOf(adapter: Adapter, source: string): System {
  const { described, dial } = adapter;
  const { name, groups, server, endpoints, consistencyModel, options, needsRestart, client } =
    described;
  const eachGroup = Object.entries(groups ?? {}).map(([group, fields]) => [
    group,
    { ...picked(fields, groupData), ...nodeOf(fields, adapter) },
  ]);
  return {
    ...(described.join && { startOrder: 'leader-first' }),
    ...picked(described, systemData),
    ...lockDefaults(described),
    name,
    ...nodeOf(described, adapter),
    ...operationsOf(adapter),
    ...(described.form && { form: (all) => formCluster(adapter, all) }),
    ...(groups && { groups: Object.fromEntries(eachGroup) }),
    ...(server && { server: serverOf(server) }),
    ...(described.logs && { logs: logsOf(described) }),
    ...(endpoints && { endpoints }),
    ...(described.hunt && { hunt: described.hunt }),
    ...(consistencyModel !== undefined && {
      consistencyModel: modelFromDescription(consistencyModel, options, source),
    }),
    ...(needsRestart && {
      needsRestart: async (at) => (await probed(needsRestart, adapter, at)).leads,
    }),
    ...('program' in client
      ? { clientProgram: clientProgramOf(client) }
      : { connect: connectorOf(client, dial) }),
  };
}

/**
 * The simulator's replacements for the host's processes and HTTP clients. They are passed in,
 * because the library's entry points must load on an older Node to report its version.
 */
interface Simulated {
  readonly execute: Execute;
  readonly httpClient: () => HttpClient;
}

/**
 * Validates the adapter once, and returns a function that creates its system. Each system learns
 * from its own responses only. Throws BadInput that lists everything that is wrong.
 */
export function systemFactory(value: unknown, source: string, simulated?: Simulated): () => System {
  const refuse = (problems: readonly string[]): void => {
    if (problems.length > 0) throw notASystem(source, problems);
  };
  refuse(
    [...nodeOperations, 'form', 'maintenance', 'groups', 'lists'].flatMap((field) =>
      sizeProblems(field, Object(value)[field], field === 'maintenance' ? 1 : 0),
    ),
  );
  refuse([
    ...problemsIn(takesRequests(Object(value)) ? yamlSchema : electionsSchema, value, 'the file'),
    ...eventProblems(Object(value).events, source),
    ...logProblems(Object(value).logs, source),
  ]);
  const described = { client: {}, ...Object(value) } as Described;
  const methods =
    described.proto === undefined ? undefined : readMethods([described.proto].flat(), source);
  const grpc = methods && methodFinder(methods);
  refuse([...referenceProblems(described), ...grpcProblems(described, grpc)]);
  const mapped = mappedIn(Object(value).events);
  refuse(linesOf('events', mappedFieldProblems(mapped, methods ?? []), source));
  const adapter = {
    described,
    cwd: dirname(resolve(source)),
    dial: dialOf(requestsIn(described), grpc, simulated?.httpClient),
    execute: simulated?.execute,
  };
  checkedSystem(systemOf(adapter, source), source);
  return () => adapterOfStage(systemOf(adapter, source));
}

export const describedSystem = (value: unknown, source: string): System =>
  systemFactory(value, source)();
