/** One real process: an address space, and the threads that take turns in it. */

import { batch, command, limit, request } from '#packages/syscall-shim/protocol';
import { epochMs } from '../kernel/start-date.ts';
import { chargeProgram } from './build-cost.ts';
import { type GuestObserver, guestObservers, Stops } from './debug/stops.ts';
import { Forecasts } from './descriptors/forecast.ts';
import type { LoadedProgram } from './elf/loader.ts';
import { sitesFor } from './line-stalls/line-stalls.ts';
import { AddressSpace } from './memory/address-space.ts';
import { GuestMemory } from './memory/guest-memory.ts';
import { ThreadSchedule } from './schedule.ts';
import { type Channel, requests } from './shim/channel.ts';
import { countRoundTrip, endRealProcess, startRealProcess } from './shim/real-processes.ts';
import type { Task } from './task.ts';
import type { Thread } from './thread.ts';
import type { ProcessTree } from './tree.ts';

/**
 * How far a program's clock may run ahead of the simulator's. Shorter sleeps then need no round
 * trip.
 */
const leadNs = 100_000;

const open = new Set<Guest>();

/** Call it before a checkpoint, because what a branch reads is lost with it. */
export function preloadLineSites(): void {
  for (const guest of open) sitesFor(guest);
}

export class Guest {
  readonly tree: ProcessTree;
  readonly channel: Channel;
  readonly memory: GuestMemory;
  readonly space: AddressSpace;
  /** More than one only between a `vfork` and the child's `execve`. */
  readonly tasks: Task[] = [];
  readonly threads = new Map<number, Thread>();
  readonly observer: GuestObserver | undefined;
  readonly stops: Stops;
  /** Undefined until one is loaded. */
  program: LoadedProgram | undefined;
  /** When it must run again, on the monotonic clock. */
  idleUntilNs = 0;
  /** Virtual CPU time. */
  cpuNs = 0;
  readonly schedule: ThreadSchedule;
  readonly forecasts: Forecasts;

  constructor(tree: ProcessTree, parent?: Guest) {
    this.tree = tree;
    this.channel = startRealProcess(parent?.channel);
    this.memory = new GuestMemory(this.channel);
    this.space = new AddressSpace(this.channel, parent?.space);
    this.schedule = new ThreadSchedule(this);
    this.forecasts = new Forecasts(this.channel, parent?.forecasts);
    const { isAuxiliary, simulation } = tree.process;
    this.observer = isAuxiliary ? undefined : guestObservers.get(simulation);
    this.stops = new Stops(this, parent?.stops);
    this.program = parent?.program;
    tree.guests = [...tree.guests, this];
    open.add(this);
  }

  get isMultithreaded(): boolean {
    return this.threads.size > this.tasks.length;
  }

  /** Lets the program run, and serves the requests with which it returns. */
  roundTrip(): void {
    const { tree, channel, memory, tasks } = this;
    this.observer?.onRun?.(this);
    countRoundTrip();
    this.schedule.update(tree.nowNs);
    this.forecasts.update(tasks.length === 1 ? tasks[0]?.io : undefined);
    channel.queue(
      command.run,
      tree.clockNs,
      tree.nowNs + leadNs,
      epochMs / 1000,
      tree.wallOffsetNs,
    );
    channel.exchange(requests);
    this.stops.serve();
    this.idleUntilNs = requests.get(batch.idleUntil);
    this.cpuNs = requests.get(batch.cpuTime);
    tree.clockNs = requests.get(batch.now);
    for (let at: number = batch.words, end = requests.get(0) / 8; at < end;) {
      const next = requests.get(at + request.end);
      const thread = this.threads.get(requests.get(at + request.tid));
      memory.attach(at + request.words, next);
      if (thread !== undefined) tree.serve(thread, at);
      at = next;
      if (this.observer !== undefined) this.stops.noteServed(at);
    }
    memory.attach(0, 0);
  }

  /** Returns the number of threads woken. */
  wakeFutex(at: number, most: number, bits: number): number {
    const woken = this.channel.ask(command.futexWake, at, most, bits);
    if (woken > 0) this.idleUntilNs = 0;
    return woken;
  }

  remove(task: Task): void {
    this.tasks.splice(this.tasks.indexOf(task), 1);
    if (this.tasks.length === 0) this.close();
  }

  close(): void {
    this.idleUntilNs = limit.never;
    if (this.program && this.tree.guests.includes(this))
      chargeProgram(this.program.elf, this.channel.realPid);
    this.tree.guests = this.tree.guests.filter((one) => one !== this);
    open.delete(this);
    this.space.close();
    endRealProcess(this.channel);
  }
}
