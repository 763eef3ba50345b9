/** The state of one Linux process. `processes/lifecycle.ts` starts programs in it and ends it. */

import type { Region, TaskView } from './call.ts';
import type { TaskIo } from './descriptors/io.ts';
import type { Guest } from './guest.ts';
import { defaultLimits, type Limit, RLIMIT } from './processes/limits.ts';
import { signalStateOf, takeSignal } from './processes/signals.ts';
import type { IntervalTimer } from './processes/timers.ts';
import type { Thread } from './thread.ts';
import type { ProcessTree } from './tree.ts';

export class Task implements TaskView {
  readonly tree: ProcessTree;
  readonly pid: number;
  readonly io: TaskIo;
  readonly threads = new Map<number, Thread>();
  readonly children = new Set<Task>();
  readonly timers = new Map<number, IntervalTimer>();
  readonly limits: Limit[];
  /**
   * Values that a program can set and read back, but that have no effect here, such as its
   * priority.
   */
  readonly settings: Map<string, number>;
  guest: Guest;
  parent: Task | undefined;
  argv: readonly string[];
  group: number;
  session: number;
  /** As `wait` reports it; undefined while the process lives. */
  status: number | undefined;
  hasExecuted = false;
  timerSlackNs = 0;
  parentDeathSignal = 0;
  /** Saves asking the shim at every poll of a signalfd. */
  mayHavePendingSignal = false;

  constructor(guest: Guest, io: TaskIo, parent?: Task) {
    this.tree = guest.tree;
    this.pid = this.tree.table.nextId();
    this.io = io;
    this.guest = guest;
    this.parent = parent;
    this.argv = parent?.argv ?? [];
    this.group = parent?.group ?? this.pid;
    this.session = parent?.session ?? 1;
    this.limits = [...(parent?.limits ?? defaultLimits)];
    this.settings = new Map(parent?.settings);
    guest.tasks.push(this);
    parent?.children.add(this);
    this.tree.table.tasks.set(this.pid, this);
  }

  get parentPid(): number {
    return this.parent?.pid ?? 1;
  }

  get threadIds(): readonly number[] {
    return [...this.threads.keys()];
  }

  get regions(): readonly Region[] {
    return this.guest.space.regions;
  }

  get descriptorLimit(): number {
    return (this.limits[RLIMIT.NOFILE] as Limit).soft;
  }

  /** The thread whose call is being served, or else the oldest. */
  get activeThread(): Thread | undefined {
    return this.threads.get(this.guest.memory.tid) ?? this.threads.values().next().value;
  }

  hasPendingSignal(mask: bigint): boolean {
    const thread = this.mayHavePendingSignal ? this.activeThread : undefined;
    if (thread === undefined) return false;
    const { pending } = signalStateOf(thread);
    this.mayHavePendingSignal = pending !== 0n || this.threads.size > 1;
    return (pending & mask) !== 0n;
  }

  takeSignal(mask: bigint): Buffer | undefined {
    const thread = this.mayHavePendingSignal ? this.activeThread : undefined;
    return thread && takeSignal(thread, mask);
  }
}
