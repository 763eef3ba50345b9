/**
 * Turns the adapter of a stepped node into an ordinary one, whose server is `main.ts`. Only its
 * simulation differs from that of other servers.
 */

import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { shippedKinds } from '#nemesis/index';
import { problemsIn, wrongShape } from '#packages/core/shape';
import { defaultLimits } from '../../builtin/consensus/algorithm.ts';
import { status } from '../../builtin/node/client.ts';
import { tickMs as shortestTickMs } from '../../builtin/node/limits.ts';
import { Wire } from '../../builtin/node/wire.ts';
import { limits } from '../../cluster/limits.ts';
import { modelledOptions } from '../../sim/modelled.ts';
import { eventProblems, logProblems } from '../../system-kind/events/schema.ts';
import { libraryOf } from '../../system-kind/messages/presets.ts';
import type { SimProgram } from '../../system-kind/sim-program.ts';
import type { SystemKind } from '../../system-kind/system.ts';
import { electionTimeoutOf } from '../events.ts';
import { adapterKind } from '../kind.ts';
import type { At, Options, System } from '../system.ts';
import { commandWords } from '../yaml/placeholders.ts';
import { type Stepped, type SteppedAdapter, steppedSchema } from '../yaml/stepped.ts';
import { type Access, clientSideOf } from './client.ts';
import { appliedLine, eventsOf } from './event-lines.ts';
import type { ServerConfig } from './main.ts';

export type Program = { readonly cwd: string } & (
  | { readonly module: string }
  | { readonly words: readonly string[] }
);

export interface SteppedSystem {
  readonly system: System;
  readonly file: string;
  readonly program: Program;
  readonly needsFifo: boolean;
  settings(options: Options): SimProgram;
  clientSide(access: Access): ReturnType<typeof clientSideOf>;
}

/** Three nodes reach most bugs, with half the messages of five. */
const clusterSizes = [3, 3, 3, 3, 3, 3, 3, 3, 4, 5, 5];

/** These faults would only test Dissent's transport and write-ahead log. */
const ofDissentsIo = ['damage', 'slicer'];

const ticksPerTimeout = 10;
/** A leader may drop a membership change without a response, so it is sent again. */
const timeoutsPerOperation = 2;

const realAccess: Access = {
  open: (address) => new Wire(address),
  status: (at) => status(at.listen.client, limits.statusRequest),
};

function programOf({ module, command = '' }: Stepped, file: string): Program {
  const cwd = dirname(resolve(file));
  return module ? { cwd, module: resolve(cwd, module) } : { cwd, words: commandWords(command) };
}

function settingsOf(system: System, { tickMs }: Stepped, options: Options): SimProgram {
  const electionTimeoutMs = electionTimeoutOf(system, options);
  const heartbeatMs = tickMs ?? Math.max(shortestTickMs, electionTimeoutMs / ticksPerTimeout);
  // The batch size only bounds the size of a request.
  const limits = { ...defaultLimits, maxBatchEntries: 1 };
  return { algorithm: system.name, options, timing: { heartbeatMs, electionTimeoutMs }, limits };
}

/** Beside the log, so that a restart finds the members with which the node first started. */
const configFile = 'node.json';

function serverOf(program: Program, settings: SteppedSystem['settings']): Partial<System> {
  const main = fileURLToPath(import.meta.resolve('#src/adapter/stepped/main'));
  return {
    async setup(at) {
      const { algorithm, options, timing, limits } = settings(at.options);
      const others = (at.potentialNodes ?? at.nodes).filter((node) => node !== at.node);
      const node = {
        algorithm,
        options,
        timing,
        limits,
        self: at.node,
        members: at.joins ? [] : at.nodes,
        peers: Object.fromEntries(others.map((other) => [other, at.peer(other)])),
        peerListen: at.listen.peer,
        clientListen: at.listen.client,
        dataDir: at.dir,
      };
      await at.write(configFile, JSON.stringify({ program, node } satisfies ServerConfig));
    },
    command: (at) => [process.execPath, main, `${at.dir}/${configFile}`],
  };
}

/** Throws BadInput that lists everything that is wrong. */
export function steppedSystem(value: unknown, file: string): SteppedSystem {
  const problems = [
    ...problemsIn(steppedSchema, value, 'the file'),
    ...eventProblems(Object(value).events, file),
    ...logProblems(Object(value).logs, file),
  ];
  if (problems.length > 0) throw wrongShape(file, 'a stepped node', problems, 'stepped-nodes.md');
  const { stepped, hunt, ...shared } = value as SteppedAdapter;
  const program = programOf(stepped, file);
  const settings = (options: Options): SimProgram => settingsOf(shared, stepped, options);
  const timeoutMsOf = (at: At) => timeoutsPerOperation * electionTimeoutOf(shared, at.options);
  const clientSide = (access: Access) => clientSideOf(stepped, access, timeoutMsOf);
  const system: System = {
    world: 'sim',
    tolerates: 'minority',
    electionTimeoutMs: electionTimeoutOf(shared, {}),
    ...shared,
    hunt: { faults: ['power-loss'], nodes: clusterSizes, ...hunt },
    events: eventsOf(shared.events, shared.leaderless),
    logs: { ...shared.logs, ignore: [appliedLine, shared.logs?.ignore ?? []].flat() },
    ...serverOf(program, settings),
    ...clientSide(realAccess),
  };
  return { system, file, program, needsFifo: stepped.fifo === true, settings, clientSide };
}

export function steppedKind(stepped: SteppedSystem, file: string): SystemKind {
  // Other hosts lack Dissent's server.
  const { partsOnHosts: _, ...kind } = adapterKind(stepped.system, file);
  return {
    ...kind,
    isStepped: true,
    needsFifo: stepped.needsFifo,
    endsWithNode: true,
    faults: shippedKinds.filter((one) => !ofDissentsIo.includes(one)),
    simulation: {
      runs: 'in-worker',
      models: modelledOptions['stepped nodes'],
      triggers: ['log', 'disk'],
      messageFormat: async () => ({ library: libraryOf(Object(stepped.system.events).messages) }),
      async load() {
        const { startStepped } = await import('./simulated.ts');
        return (context) => startStepped(stepped, context);
      },
    },
  } as SystemKind;
}
