/**
 * A host that runs nodes: the local one, or one reached over ssh. The harness names files by their
 * path in its run folder, and `path` maps that to the host.
 */

import { mkdir, open, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Container } from './container.ts';
import type { Guardian } from './guardian.ts';
import { launch } from './launch.ts';
import { limits } from './limits.ts';
import type { LogSources } from './log-capture.ts';
import { type Sockets, socketsOf } from './network/direct-connections.ts';
import { freePorts, type PortRange } from './ports.ts';
import type { Gate } from './throttle/gate.ts';
import type { ProcessUsage } from './usage/process-meter.ts';

export interface NodeCommand {
  readonly file: string;
  readonly args: readonly string[];
  /** Added to the harness's environment; undefined removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  /** If omitted, the program writes both its streams to the log itself. */
  readonly logs?: LogSources;
  /** Whether `cwd` may be on the fault-injecting file system. */
  readonly hasFaultyCwd?: boolean;
  /** Whether SIGTERM reaches only the first process, whose exit then kills the others. */
  readonly terminatesMainOnly?: boolean | undefined;
  /** Set if the command is a container engine's client, and the program runs in this container. */
  readonly container?: Container;
}

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: string | null;
}

/** A launched program, with all its descendants. */
export interface RunningProcess {
  readonly pid: number;
  readonly ended: Promise<ExitStatus>;
  /** How long a signal may take to show its effect, if that differs from the default. */
  readonly signalSeenMs?: number;
  /** Its totals so far. Omitted in a container, on a remote host and without /proc. */
  readonly usage?: () => ProcessUsage;
  /** With its descendants. Omitted likewise. */
  readonly pids?: () => readonly number[];
  /** Lets a throttle stop it too. Omitted likewise. */
  readonly gate?: Gate;
  closeStdin(): void;
  /** Reaches every descendant. Signals arrive in the order in which they were sent. */
  signal(signal: NodeJS.Signals): void;
  /** Whether all its processes were observed in this state within the time. */
  isSeen(state: 'stopped' | 'going', withinMs: number): Promise<boolean>;
  /** Whether all its processes have exited within this time. */
  isEmpty(withinMs: number): Promise<boolean>;
}

/** Called after every start of a node, once it is ready. */
export type OnNodeReady = (node: string, running: RunningProcess) => void;

export interface Machine {
  /** The address on which its nodes listen. */
  readonly address: string;
  /** The path of Node.js on the host. */
  readonly node: string;
  readonly path: (file: string) => string;
  /**
   * The host's path of one of Dissent's programs, by its import name: `#src/builtin/node/main`. The
   * package includes the programs named in such calls.
   */
  readonly mainFile: (name: string) => Promise<string>;
  /**
   * The host's working directory for programs from this local folder. `files` lists what they need
   * on a remote host, if that is known. Throws BadInput for files that cannot be copied.
   */
  readonly home: (folder: string, files?: readonly string[]) => Promise<string>;
  /**
   * What the host lacks to run the command, one line each; empty if launching it will report that.
   * `files` are named as in its arguments.
   */
  readonly missing: (command: NodeCommand, files: readonly string[]) => Promise<readonly string[]>;
  readonly makeFolder: (folder: string) => Promise<void>;
  /** Also creates the parent folder. */
  readonly write: (file: string, text: string) => Promise<void>;
  readonly remove: (path: string) => Promise<void>;
  /** Empty if the file cannot be read. */
  readonly lastLines: (file: string, count: number) => Promise<readonly string[]>;
  readonly freePorts: (count: number, range?: PortRange) => Promise<readonly number[]>;
  /**
   * Starts the program in its own process group, so that Ctrl-C reaches only the harness, which
   * then stops it in an orderly way. The log gets stdout and stderr. Throws HarnessFailure if the
   * program does not exist.
   */
  readonly launch: (node: string, command: NodeCommand, logFile: string) => Promise<RunningProcess>;
  /** The TCP sockets of these process groups, in this order. */
  readonly sockets: (groups: readonly number[]) => Promise<readonly Sockets[]>;
}

/** The last lines of a local file; empty if it cannot be read. */
export async function lastLines(path: string, count: number): Promise<readonly string[]> {
  try {
    await using file = await open(path);
    const { size } = await file.stat();
    const length = Math.min(size, limits.logTailBytes);
    const { buffer } = await file.read(Buffer.alloc(length), 0, length, size - length);
    return buffer.toString('utf8').trimEnd().split('\n').slice(-count);
  } catch {
    return [];
  }
}

/** The local host. Launched processes die with the harness. */
export const thisMachine = (guardian: Pick<Guardian, 'guard' | 'release'>): Machine => ({
  address: '127.0.0.1',
  node: process.execPath,
  path: (file) => file,
  mainFile: async (name) => fileURLToPath(import.meta.resolve(name)),
  home: async (folder) => folder,
  missing: async () => [],
  makeFolder: async (folder) => {
    await mkdir(folder, { recursive: true });
  },
  async write(file, text) {
    await mkdir(dirname(file), { recursive: true });
    // Synced, so that a power loss does not remove it from a node's data folder.
    await writeFile(file, text, { flush: true });
  },
  remove: (path) => rm(path, { recursive: true, force: true }),
  lastLines,
  freePorts,
  launch: (node, command, logFile) => launch(node, command, logFile, guardian),
  sockets: async (groups) => socketsOf(groups),
});
