/** Nodes that speak Maelstrom's protocol: any program, in any language. */

import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  openSync,
  readSync,
  statSync,
} from 'node:fs';
import { resolve } from 'node:path';
import { plainLines } from 'porcupine-ts/plain';
import { BadInput } from '#packages/core/errors';
import { invocation } from '#packages/core/invocation';
import { shellWord } from '#packages/core/shell-word';
import { startGuardian } from '../../cluster/guardian.ts';
import { exists } from '../../cluster/launch.ts';
import { startCluster } from '../../maelstrom/cluster.ts';
import { eventOfferIn, followEvents, logRulesIn } from '../../maelstrom/events.ts';
import { figuresOf } from '../../maelstrom/figures.ts';
import { historyEdn } from '../../maelstrom/history-edn.ts';
import { realRuntime } from '../../maelstrom/node-process.ts';
import {
  clusterOptions,
  electionTimeoutOf,
  optionsSchema,
  type Settings,
} from '../../maelstrom/options.ts';
import { resultsEdn } from '../../maelstrom/results-edn.ts';
import { writeRunFiles } from '../../maelstrom/run-files.ts';
import { proxiedTransport } from '../../maelstrom/transport/proxied.ts';
import { decisionProbes } from '../../maelstrom/workloads/consensus.ts';
import { maelstromWorkloads } from '../../maelstrom/workloads/index.ts';
import { modelledOptions } from '../../sim/modelled.ts';
import type { RunningSystem, StartContext, SystemKind } from '../../system-kind/system.ts';

/** The program that a script's `#!` line names. */
function interpreterOf(file: string): string | undefined {
  const start = Buffer.alloc(256);
  try {
    const descriptor = openSync(file, 'r');
    readSync(descriptor, start);
    closeSync(descriptor);
  } catch {
    // A binary may be executable without being readable.
  }
  return /^#![ \t]*([^ \t\n\0]+)/.exec(start.toString())?.[1];
}

/** Returns the program to launch. Throws BadInput that says what the file is instead. */
function checkedProgram({ bin, adapter }: Settings, cwd: string): string {
  const source = adapter ? `${adapter.file}: the command ${bin}` : `--bin ${bin}`;
  if (adapter && !bin.includes('/')) {
    if (exists({ file: bin, args: [], cwd })) return bin;
    throw new BadInput(`${source} is not on the PATH.\nnext: install it, or write ./${bin}`);
  }
  const file = resolve(cwd, bin);
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) throw new BadInput(`${source}: there is no file ${file}`);
  if (!found.isFile()) throw new BadInput(`${source}: ${file} is not a file`);
  try {
    accessSync(file, constants.X_OK);
  } catch {
    throw new BadInput(
      `${source}: ${file} cannot be executed.\nnext: chmod +x ${shellWord(bin)}, and begin a script with #!, such as #!/usr/bin/env node`,
    );
  }
  const interpreter = interpreterOf(file);
  if (interpreter === undefined || existsSync(interpreter)) return file;
  const next = interpreter.endsWith('\r')
    ? 'save it with Unix line endings'
    : 'install that, or correct the line';
  throw new BadInput(
    `${source}: its #! line names ${plainLines(interpreter)}, which does not exist.\nnext: ${next}`,
  );
}

const print = (what: string, text: string): void => {
  invocation().stderr.write(`${what}: ${plainLines(text)}\n`);
};

async function start(context: StartContext<Settings>): Promise<RunningSystem> {
  const { options, nodes, folder, seed, signal } = context;
  const cwd = options.adapter?.cwd ?? process.cwd();
  const bin = checkedProgram(options, cwd);
  await using starting = new AsyncDisposableStack();
  const { leaders, onStart, messages, observations } = followEvents(context, starting);
  const guardian = starting.use(await startGuardian());
  const transport = options.adapter && (await proxiedTransport(context, guardian, starting));
  const program = {
    ...options,
    bin,
    cwd,
    guardian,
    onStart,
    ...(options.logStderr && { onStderr: print }),
  };
  const cluster = await startCluster({
    ...clusterOptions(options),
    ...(await realRuntime(program, context, starting)),
    nodes,
    seed,
    signal,
    leaders,
    transport,
    onStopped: (network) => writeRunFiles(folder, nodes, network),
    onSend(message, from) {
      messages?.onSend(message, from);
      if (options.logNetSend) print('send', JSON.stringify(message));
    },
    onReceive(message) {
      messages?.onReceive(message);
      if (options.logNetRecv) print('recv', JSON.stringify(message));
    },
    onExit: context.onNodeExit,
    onBadInput: context.onBadInput,
  });
  starting.use(cluster);
  const owned = starting.move();
  return {
    ...observations,
    world: cluster.world,
    connect: (node) => cluster.connect(node),
    ...decisionProbes,
    // They say nothing of themselves.
    statuses: async () => [],
    usage: cluster.usage,
    linkTraffic: () => cluster.linkTraffic(),
    proxy: transport?.description ?? 'none: all messages pass the harness',
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

const faults = ['partition', 'flapping', 'slow-link', 'loss', 'pause', 'slow-cpu'];
const durableFaults = ['kill', 'power-loss', 'disk', 'clock'];

const membershipAdvice = 'for membership, write a stepped node; see docs/stepped-nodes.md';
const faultAdvice = `for ${durableFaults.join(', ')}, add --durable; see docs/maelstrom.md\nnext: ${membershipAdvice}`;

export const whenDurable = {
  // Maelstrom's rate and timeout would leave few requests around a crash.
  defaults: { clients: 10, rate: 50 },
  faults: [...faults, ...durableFaults],
  faultAdvice: membershipAdvice,
  huntNote:
    'Maelstrom nodes are many times slower to test than stepped ones; for a library without threads, see docs/stepped-nodes.md#async-nodes',
  huntSpace: {
    options: {
      latency: [1, 3, 10],
      latencyDistribution: ['exponential'],
      duplicates: [0, 0.02, 0.1],
      reordered: [0, 0.02, 0.1],
    },
  },
};

export const maelstrom: SystemKind<Settings> = {
  name: 'maelstrom',
  summary: 'any program that implements the Maelstrom protocol (Gossip Glomers): --bin ./node',
  options: optionsSchema,
  flags: [
    {
      flag: '--bin <file>',
      description: 'the program that every node runs',
      takes: 'bin',
      sets: {},
    },
    {
      flag: '--latency <ms>',
      description: 'mean latency of messages between nodes',
      takes: 'latency',
      sets: {},
    },
    {
      flag: '--events <file>',
      description: 'a YAML file with the patterns of protocol events, or a preset',
      takes: 'events',
      sets: {},
    },
    {
      flag: '--durable',
      description: 'give each node a data directory, and allow kills and power losses',
      sets: { durable: true },
    },
  ],
  workloads: [...maelstromWorkloads.keys()],
  ownWorkloads: maelstromWorkloads,
  defaults: { clients: 5, rate: 5, opTimeoutMs: 5000 },
  leaderless: true,
  tolerates: ({ tolerates }) => tolerates,
  faults,
  configured: ({ durable }) => (durable ? whenDurable : { faultAdvice }),
  remedies: {
    snapshot: 'lower the snapshot threshold, if the node has snapshots',
    operation: 'write a stepped node, since Maelstrom has no such request',
  },
  cutStyle: 'drop',
  routesMessages: true,
  endsWithNode: true,
  electionTimeoutMs: electionTimeoutOf,
  events: ({ events }) => eventOfferIn(events),
  logRules: ({ events }) => logRulesIn(events),
  figures: figuresOf,
  files: (results, history) => ({
    'results.edn': resultsEdn(results),
    'history.edn': historyEdn(history),
  }),
  controls: ({ latency, latencyDistribution }) => ({ latency, latencyDistribution }),
  start,
  simulation: {
    runs: 'in-worker',
    models: modelledOptions.Maelstrom,
    triggers: ['log', 'disk'],
    load: async () => (await import('../../maelstrom/simulated-cluster.ts')).startMaelstrom,
  },
};
