/**
 * Nodes as processes of the user's program, with messages on stdin and stdout and logs on stderr.
 */

import type { ChildProcess } from 'node:child_process';
import { appendFileSync, mkdirSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { DamagedNodes } from '#nemesis/world/damaged-nodes';
import { MembersInForce } from '#nemesis/world/members-in-force';
import { splitLines } from '#packages/core/lines';
import { whileStopping } from '#packages/core/log-marks';
import { processClockSupport } from '../cluster/clock-support.ts';
import { createNodes } from '../cluster/cluster-nodes.ts';
import { startFolders } from '../cluster/folders.ts';
import type { Guardian } from '../cluster/guardian.ts';
import { beforeSigterm, launch } from '../cluster/launch.ts';
import { type Machine, thisMachine } from '../cluster/machine.ts';
import { withNodeEnv } from '../cluster/node-environment.ts';
import { exitLines, NodeNotReady, type NodeProcess } from '../cluster/node-process.ts';
import type { ClusterPlan, NodePlan } from '../cluster/plan.ts';
import { temporaryFolder } from '../cluster/temporary-folder.ts';
import { accountsWrites } from '../cluster/usage/write-accounting.ts';
import type { StartContext } from '../system-kind/system.ts';
import { dataDirVariable, type NodeEvents, type Runtime, stdoutReader } from './node.ts';
import { logFileOf } from './run-files.ts';

export interface ProgramOptions {
  readonly bin: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly guardian: Guardian;
  readonly durable?: boolean;
  /** Called before every start. */
  readonly onStart: (node: string) => void;
  /** Receives every line of stderr, which is in the log as well. */
  readonly onStderr?: (node: string, line: string) => void;
}

/** Connects one process after another to the cluster. */
class Pipes {
  events: NodeEvents | undefined;
  streams: Pick<ChildProcess, 'stdin' | 'stdout' | 'stderr'> | undefined;
  unfinishedLine = (): string => '';

  launcher({ guardian, onStderr }: ProgramOptions): Machine['launch'] {
    return async (node, command, logFile) => {
      this.close();
      const onLogLine = splitLines((line) => onStderr?.(node, line));
      const { write, unfinishedLine } = stdoutReader((line) => this.events?.onLine(line));
      this.unfinishedLine = unfinishedLine;
      let isStopping = false;
      const running = await launch(node, command, logFile, guardian, {
        stderr: onStderr !== undefined,
        connect: (streams) => {
          this.streams = streams;
          streams.stdout?.setEncoding('utf8').on('data', write);
          streams.stderr?.setEncoding('utf8').on('data', (chunk: string) => {
            appendFileSync(logFile, isStopping ? chunk.replace(/.+/g, whileStopping) : chunk);
            onLogLine(chunk);
          });
        },
      });
      void running.ended.then(() => this.events?.onStop());
      return beforeSigterm(running, () => (isStopping = true));
    };
  }

  close(): void {
    this.streams?.stdout?.destroy();
    this.streams?.stderr?.destroy();
  }
}

/** A Maelstrom node has no addresses. */
function planOf(node: string, runFolder: string, machine: Machine): NodePlan {
  const logFile = logFileOf(runFolder, node);
  const folder = dirname(logFile);
  mkdirSync(folder, { recursive: true });
  return { node, machine, folder, logFile, dataDir: resolve(folder, 'data') } as NodePlan;
}

async function createProcesses(
  program: ProgramOptions,
  context: StartContext<unknown>,
  pipes: ReadonlyMap<string, Pipes>,
  owner: AsyncDisposableStack,
) {
  const { bin, args, cwd, durable, guardian } = program;
  const { nodes, seed, faultyDisks, faultyClocks = true } = context;
  const here = { ...thisMachine(guardian), ...(!durable && { makeFolder: async () => {} }) };
  const plans = [...pipes].map(([node, own]) =>
    planOf(node, context.folder, { ...here, launch: own.launcher(program) }),
  );
  const folders =
    durable && faultyDisks
      ? owner.use(await startFolders(plans, context.diskProfile, context.onHarnessFailure))
      : undefined;
  // Files in a shared TMPDIR could not be attributed to a node.
  const temporary = new Map<string, { readonly TMPDIR: string }>();
  for (const node of folders ? nodes : []) {
    temporary.set(node, { TMPDIR: await temporaryFolder(node, owner, guardian) });
  }
  const byNode: ClusterPlan['nodes'] = new Map(plans.map((plan) => [plan.node, plan]));
  const created = createNodes({
    plan: { nodes: byNode, proxies: [], linkProxies: new Map(), clientProxies: new Map() },
    damaged: new DamagedNodes(new MembersInForce(nodes)),
    seed,
    devices: undefined,
    clock: durable && faultyClocks ? await processClockSupport('process') : undefined,
    folders,
    doubts: { strayFiles: true },
    async command({ node, dataDir }) {
      program.onStart(node);
      const env = durable ? { [dataDirVariable]: dataDir, ...temporary.get(node) } : {};
      // The lines of a shutdown are marked, so they must pass through the harness.
      const capture = durable && program.onStderr === undefined && { logs: { files: [] } };
      return withNodeEnv({ file: bin, args, cwd, env, ...capture }, context.env);
    },
    probe: async ({ node }) => pipes.get(node)?.events?.ready(),
    nowNs: () => performance.now() * 1e6,
    readyTimeoutMs: () => undefined,
    onNodeReady: context.onNodeReady,
    onExit(exit) {
      const { node, expected } = exit;
      if (expected !== undefined)
        context.onNodeExit(node, expected.line, expected.kind, null, expected.lines);
      else
        pipes.get(node)?.events?.onExit(
          exitLines(exit).filter((line) => line !== ''),
          exit.signal,
        );
    },
  });
  owner.defer(created.cleanUp);
  return { ...created, countsDisk: folders === undefined && accountsWrites(context.folder) };
}

/** The processes die with the harness. Stop them before `owner` is disposed of. */
export async function realRuntime(
  program: ProgramOptions,
  context: StartContext<unknown>,
  owner: AsyncDisposableStack,
): Promise<Runtime> {
  const pipes = new Map(context.nodes.map((node) => [node, new Pipes()]));
  const created = await createProcesses(program, context, pipes, owner);
  const { children, processes, clocks, disks, meters, countsDisk } = created;
  return {
    faults: { processes, clocks, disks, meters },
    async startNode(node, events) {
      const [child, own] = [children.get(node) as NodeProcess, pipes.get(node) as Pipes];
      own.events = events;
      await child.start().catch((error: unknown) => {
        // `onExit` reports it.
        if (!(error instanceof NodeNotReady)) throw error;
      });
      return {
        deliver: (message) => void own.streams?.stdin?.write(`${JSON.stringify(message)}\n`),
        unfinishedLine: () => own.unfinishedLine(),
        usage: () => ({ ...child.usage(), ...(!countsDisk && { diskBytes: undefined }) }),
        async stop() {
          await child.kill();
          await child.stop();
          own.close();
        },
      };
    },
  };
}
