/**
 * A process and all its descendants, including those that started their own session or were
 * re-parented. Without /proc it is the root's process group.
 *
 * A process belongs to the tree if its parent does, if it is in the root's session, if it was found
 * before, or if it has the tree's mark. The mark is a random value of RLIMIT_LOCKS, which Linux has
 * ignored since 2.4.25. It survives fork, exec, setsid and a change of user, and unlike an
 * environment variable it survives servers that overwrite their environment with a process title,
 * such as PostgreSQL and Redis.
 */

import { randomInt } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { allPids, hasProc, isStopped, type Stat, startTimeOf, statOf } from './proc.ts';
import { isQuiescent } from './threads.ts';

/** How long a pid that belongs to another program is assumed not to be reused, ms. */
const foreignForMs = 1_000;

function lockLimits(pid: number): readonly string[] {
  try {
    const limits = readFileSync(`/proc/${pid}/limits`, 'utf8');
    return /^Max file locks +(\S+) +(\S+)/m.exec(limits)?.slice(1) ?? [];
  } catch {
    return [];
  }
}

/** A mark for `prlimit --locks=MARK:`; undefined where that limit cannot be read or set. */
export const newMark = (): string | undefined =>
  lockLimits(process.pid)[1] === 'unlimited' ? String(randomInt(2 ** 40, 2 ** 47)) : undefined;

/** Identifies a tree to another process. */
export interface TreeRoot {
  /** Spawn it with `detached`, or its orphans are found only by `mark`. */
  readonly pid: number;
  readonly startTime: string | undefined;
  readonly mark: string | undefined;
}

export const rootAt = (pid: number, mark?: string): TreeRoot => ({
  pid,
  startTime: startTimeOf(pid),
  mark,
});

/** Whether the signal could be sent. */
function send(target: number, signal: NodeJS.Signals | 0): boolean {
  try {
    return process.kill(target, signal);
  } catch {
    return false;
  }
}

export class ProcessTree {
  readonly root: TreeRoot;
  /** Start times by pid, parents first. */
  #members = new Map<number, string>();
  #foreign = new Set<number>();
  #scannedMs = Number.NEGATIVE_INFINITY;
  #lastSignal: NodeJS.Signals | undefined;
  /** Set once the tree is empty, after which its pids may be reused. */
  #isOver = false;

  constructor(root: TreeRoot) {
    this.root = root;
  }

  /** The processes that have not exited, parents first. */
  members(): readonly number[] {
    if (this.#isOver) return [];
    if (!hasProc) return send(-this.root.pid, 0) ? [this.root.pid] : [];
    this.#scan();
    // A process that forks and exits during a scan hides its child from that scan.
    if (this.#members.size === 0) this.#scan();
    this.#isOver = this.#members.size === 0;
    return [...this.#members.keys()];
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#isOver) return;
    this.#lastSignal = signal;
    if (!hasProc) return void send(-this.root.pid, signal);
    // No process may see another one die and react to it, and none may fork out of reach.
    if (signal === 'SIGKILL' || signal === 'SIGSTOP') this.#freeze();
    if (signal === 'SIGSTOP') return;
    // Children first: a parent such as sudo stops itself again when it sees a stopped child.
    for (const pid of this.members().toReversed()) send(pid, signal);
  }

  /**
   * Like `signal`, but fast: it reaches the root's process group and the members that the last scan
   * found. That scan must be recent, or their pids may have been reused.
   */
  signalKnown(signal: 'SIGSTOP' | 'SIGCONT'): void {
    const { pid: root } = this.root;
    if (this.#members.size === 0) return;
    const targets = [-root, ...this.#members.keys().filter((pid) => pid !== root)];
    for (const pid of signal === 'SIGSTOP' ? targets : targets.reverse()) send(pid, signal);
  }

  /**
   * Whether no process runs any more after SIGSTOP. Also stops those whose fork was under way at
   * that time.
   */
  isStopped(): boolean {
    if (!hasProc) return true;
    const members = this.members();
    // The parent of a stopped vfork child never reaches the stopped state, but it does not run
    // either.
    const isQuiet = members.length === 1 ? isStopped : isQuiescent;
    const running = members.filter((pid) => isQuiet(pid) !== true);
    if (this.#lastSignal === 'SIGSTOP') for (const pid of running) send(pid, 'SIGSTOP');
    if (members.length === 0 || running.length > 0) return false;
    return this.members().every((pid) => members.includes(pid));
  }

  isRunning(): boolean {
    return !this.members().some((pid) => isStopped(pid));
  }

  /**
   * Whether every process has exited. After SIGKILL it also kills those whose fork was under way at
   * that time.
   */
  isEmpty(): boolean {
    const members = this.members();
    if (this.#lastSignal === 'SIGKILL') for (const pid of members) send(pid, 'SIGKILL');
    return members.length === 0;
  }

  #freeze(): void {
    const { pid: root, startTime } = this.root;
    // A scan takes milliseconds, and most programs are one process group.
    if (startTime !== undefined && startTimeOf(root) === startTime) send(-root, 'SIGSTOP');
    for (const pid of this.members()) send(pid, 'SIGSTOP');
  }

  #scan(): void {
    const nowMs = performance.now();
    const known = nowMs - this.#scannedMs < foreignForMs ? this.#foreign : new Set<number>();
    const pids = allPids();
    const candidates = pids
      .flatMap((pid) => (known.has(pid) ? [] : (statOf(pid) ?? [])))
      .filter(({ startTime }) => Number(startTime) >= Number(this.root.startTime ?? 0));
    const rootNow = startTimeOf(this.root.pid);
    const isReused = rootNow !== undefined && rootNow !== this.root.startTime;
    const found = new Set(candidates.filter((stat) => this.#belongs(stat, isReused)));
    const children = Map.groupBy(candidates, ({ parent }) => parent);
    for (const { pid } of found) for (const child of children.get(pid) ?? []) found.add(child);
    this.#members = new Map(
      [...found]
        .filter(({ hasExited }) => !hasExited)
        .sort((a, b) => Number(a.startTime) - Number(b.startTime) || a.pid - b.pid)
        .map(({ pid, startTime }) => [pid, startTime]),
    );
    this.#foreign = new Set(pids.filter((pid) => !this.#members.has(pid)));
    this.#scannedMs = nowMs;
  }

  #belongs({ pid, session, startTime }: Stat, isReused: boolean): boolean {
    const { pid: root, mark } = this.root;
    if (this.#members.get(pid) === startTime) return true;
    if (!isReused && (pid === root || session === root)) return true;
    return mark !== undefined && lockLimits(pid)[0] === mark;
  }
}

/** The tree of a running process, with the mark that it was started with, if any. */
export function treeOf(pid: number): ProcessTree {
  const [mark] = lockLimits(pid);
  const isOwn = Number(mark) >= 2 ** 40 && mark !== lockLimits(process.pid)[0];
  return new ProcessTree(rootAt(pid, isOwn ? mark : undefined));
}

/** A running process and all its descendants. */
export const descendantsOf = (pid: number): readonly number[] => treeOf(pid).members();
