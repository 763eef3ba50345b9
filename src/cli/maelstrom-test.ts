/** Translates the flags of `dissent maelstrom test` into a test of the system `maelstrom`. */

import { randomInt } from 'node:crypto';
import { BadInput, exitCodes } from '#packages/core/errors';
import { type Regions, timeoutAcross } from '#packages/core/regions';
import { shortPath } from '#packages/core/short-path';
import { readUserText } from '#packages/core/user-files/text';
import { exampleFile } from '../batch/example-file.ts';
import { maelstromWorkloads } from '../maelstrom/workloads/index.ts';
import { runTest } from '../run/run-test.ts';
import { buildSpec, type TestRequest } from '../run/spec/build-spec.ts';
import { proposeEvents, proveEvents } from '../run/validate/maelstrom-proposal.ts';
import type { Outcome, Shell } from './shell.ts';

export interface Flags {
  readonly bin?: string;
  readonly algorithm: string;
  readonly electionTimeout: number;
  readonly workload: string;
  readonly minSuccesses?: number;
  readonly nodeCount?: number;
  readonly nodes?: readonly string[];
  readonly node?: readonly string[];
  readonly nodesFile?: string;
  readonly port: number;
  readonly timeLimit: number;
  readonly rate: number;
  readonly concurrency: string;
  readonly latency: number;
  readonly latencyDist: string;
  readonly nemesis?: string[];
  readonly nemesisInterval: number;
  readonly testCount: number;
  readonly seed?: number;
  readonly regions?: Regions;
  readonly nodeCpu?: number | 'auto' | 'none';
  readonly world: string;
  readonly events?: string;
  readonly durable?: boolean;
  readonly logStderr: boolean;
  readonly logNetSend: boolean;
  readonly logNetRecv: boolean;
  readonly out: string;
  readonly [workloadFlag: string]: unknown;
}

/** Workload options by flag. A workload without the option ignores the flag, as in Maelstrom. */
const workloadFlags: Readonly<Record<string, string>> = {
  availability: 'availability',
  consistencyModels: 'consistencyModels',
  keyCount: 'activeKeys',
  maxTxnLength: 'stepsMax',
  maxWritesPerKey: 'writesPerKey',
  topology: 'topology',
};

/** `4n` is four per node. */
function clientsOf(concurrency: string, nodes: number): number {
  const [, count, perNode] = /^(\d+)(n?)$/.exec(concurrency) ?? [];
  const clients = Number(count) * (perNode === 'n' ? nodes : 1);
  if (clients > 0) return clients;
  throw new BadInput(
    `--concurrency ${concurrency}; allowed: a number, or one per node, such as 2n`,
  );
}

/**
 * Nodes are n0, n1, ... with `--node-count`, which overrides all names, and n1 to n5 by default.
 */
function nodesOf(flags: Flags): { nodes: number; firstNode: number } {
  if (flags.nodeCount !== undefined) return { nodes: flags.nodeCount, firstNode: 0 };
  const file =
    flags.nodesFile === undefined ? '' : readUserText(flags.nodesFile, 'the --nodes-file');
  const nodes = [...(file.match(/\S+/g) ?? []), ...(flags.nodes ?? []), ...(flags.node ?? [])];
  if (nodes.length === 0) return { nodes: 5, firstNode: 1 };
  const firstNode = nodes[0] === 'n0' ? 0 : 1;
  if (nodes.every((node, at) => node === `n${at + firstNode}`)) {
    return { nodes: nodes.length, firstNode };
  }
  throw new BadInput(`--nodes ${nodes.join(',')}; allowed: names in order, such as n1,n2,n3`);
}

function workloadOptions(flags: Flags): Record<string, unknown> {
  const kind = maelstromWorkloads.get(flags.workload);
  const known = Object.keys(kind?.options.parse({}) ?? {});
  return Object.fromEntries(
    Object.entries(workloadFlags).flatMap(([flag, option]) =>
      flags[flag] !== undefined && known.includes(option) ? [[option, flags[flag]]] : [],
    ),
  );
}

/** Clients of lin-kv wait for ten times the latency, others for 5 s. */
const patience = ({ workload, latency }: Flags): number =>
  workload === 'lin-kv' ? Math.max(1000, 10 * latency) : 5000;

function requestOf(flags: Flags, args: readonly string[]): TestRequest {
  const { bin = '', latency, latencyDist, logStderr, logNetSend, logNetRecv } = flags;
  const nodes = nodesOf(flags);
  return {
    system: 'maelstrom',
    systemOptions: {
      bin: exampleFile(bin),
      args,
      latency,
      latencyDistribution: latencyDist,
      ...(flags.events !== undefined && { events: flags.events }),
      ...(flags.durable && { durable: true }),
      logStderr,
      logNetSend,
      logNetRecv,
    },
    ...(flags.rate === 0 && maelstromWorkloads.has(flags.workload)
      ? { workload: 'idle' }
      : { workload: flags.workload, workloadOptions: workloadOptions(flags), rate: flags.rate }),
    ...nodes,
    clients: clientsOf(flags.concurrency, nodes.nodes),
    time: flags.timeLimit,
    opTimeoutMs: timeoutAcross(flags.regions, patience(flags)),
    ...(flags.minSuccesses !== undefined && { minSuccesses: flags.minSuccesses }),
    ...(flags.nodeCpu && { nodeCpu: flags.nodeCpu }),
    ...(flags.regions && { regions: flags.regions }),
    ...(flags.nemesis === undefined ? {} : { nemesis: flags.nemesis }),
    interval: flags.nemesisInterval,
    world: flags.world,
  };
}

const lastLines: Readonly<Record<number, string>> = {
  [exitCodes.valid]: 'Everything looks good!',
  [exitCodes.unknown]: 'Nothing wrong was found, but not everything could be checked.',
};

/** Runs one test, and returns its exit code. */
async function runOnce(flags: Flags, args: readonly string[], shell: Shell): Promise<number> {
  const spec = buildSpec(requestOf(flags, args), flags.seed ?? randomInt(2 ** 31));
  const { signal } = shell;
  const { results, folder } = await runTest(spec, {
    store: flags.out,
    signal,
    words: shell.stream,
  });
  shell.result(results);
  if (signal.aborted) return exitCodes.interrupted;
  const code = results.exitCode;
  shell.line(`  results.edn, history.edn, messages.svg and node-logs are in ${shortPath(folder)}`);
  if (flags.events === undefined) for (const line of proposeEvents(folder)) shell.line(`  ${line}`);
  else if (code !== exitCodes.violation)
    for (const line of proveEvents(folder, flags.events)) shell.line(`  ${line}`);
  if (flags.rate === 0) shell.line('\nWith --rate 0 no request was sent, so none was checked.');
  shell.line(`\n${lastLines[code] ?? 'Analysis invalid!'}`);
  return code;
}

/** Runs `--test-count` tests, or until one fails. */
export async function testNodes(
  shell: Shell,
  args: readonly string[],
  flags: Flags,
): Promise<Outcome> {
  let exitCode: number = exitCodes.valid;
  for (let count = 0; count < flags.testCount && exitCode === exitCodes.valid; count += 1) {
    exitCode = await runOnce(flags, args, shell);
  }
  return { exitCode };
}
