/**
 * Breakpoints and single steps in one real process. At a stop, the shim serves commands in the
 * middle of a round trip. Only an injected delay has an effect on the run, and observers cannot see
 * or change its breakpoints.
 */

import { HarnessFailure } from '#packages/core/errors';
import { batch, command, reason, request, step, stop } from '#packages/syscall-shim/protocol';
import type { Simulation } from '../../kernel/simulation.ts';
import { heartbeat } from '../../kernel/turns.ts';
import { abi } from '../arch/abi.ts';
import { hex } from '../errors.ts';
import type { Guest } from '../guest.ts';
import { requests } from '../shim/channel.ts';
import type { Task } from '../task.ts';
import { setWord } from '../words.ts';

/** A thread that is about to execute the instruction at `pc`. */
export interface Stop {
  readonly tid: number;
  readonly pc: number;
}

/** Its functions may read the guest and change `guest.stops`. */
export interface GuestObserver {
  /** A program is loaded, and has not run yet. */
  onExec?(guest: Guest): void;
  /** Before each round trip. */
  onRun?(guest: Guest): void;
  /** At a breakpoint, or after a step. */
  onStop?(guest: Guest, stop: Stop): void;
  /** Before each `write` to stdout or stderr. */
  onOutput?(guest: Guest): void;
  /** A process ends, but still has its threads. `status` is as `wait` reports it. */
  onExit?(task: Task, status: number): void;
}

/** Set it before the nodes start. It sees no client programs and no one-off commands. */
export const guestObservers = new WeakMap<Simulation, GuestObserver>();

const { breakpoint } = abi;
const patchesPerCommand = 32_768;
/** For `command.resume`. */
const ownTrap = -1;

export class Stops {
  readonly #guest: Guest;
  /** The bytes that the breakpoints have replaced, by address. */
  readonly #originals: Map<number, number>;
  /** The observer's breakpoints, and those for delays. An address may have both. */
  readonly #observed: Set<number>;
  readonly #delays: Set<number>;
  #steppedTid = 0;
  /** During a stop, where the requests that precede it end in the coming batch. */
  #queuedWords = 0;
  #deferred: { readonly words: number; readonly run: () => void } | undefined;
  /** A breakpoint whose original instruction is being executed. */
  #lifted: number | undefined;

  /** The child of a fork inherits the breakpoints. */
  constructor(guest: Guest, parent?: Stops) {
    this.#guest = guest;
    this.#originals = new Map(parent?.originals);
    this.#observed = new Set(parent?.breakpoints);
    this.#delays = new Set(parent ? parent.#delays : []);
    if (parent !== undefined) this.#lifted = parent.#lifted;
    if (guest.observer !== undefined) this.#configure();
  }

  get breakpoints(): ReadonlySet<number> {
    return this.#observed;
  }

  get originals(): ReadonlyMap<number, number> {
    return this.#originals;
  }

  /** Each address begins an instruction in mapped code. Ascending order is fastest. */
  insert(addresses: readonly number[]): void {
    this.#insert(addresses, this.#observed);
  }

  /** Each fires once, and asks the guest's schedule for a delay. */
  armDelays(addresses: readonly number[]): void {
    this.#insert(addresses, this.#delays);
  }

  remove(at: number): void {
    this.#remove(at, this.#observed);
  }

  #insert(addresses: readonly number[], owner: Set<number>): void {
    for (const at of addresses) owner.add(at);
    const added = [...new Set(addresses)].filter((at) => !this.#originals.has(at));
    const originals = this.#patch(added, Buffer.alloc(added.length, breakpoint.byte));
    for (const [i, at] of added.entries()) this.#originals.set(at, originals[i] as number);
  }

  #remove(at: number, owner: Set<number>): void {
    owner.delete(at);
    if (this.#observed.has(at) || this.#delays.has(at)) return;
    this.#restore(at);
    this.#originals.delete(at);
    if (at === this.#lifted) this.#lifted = undefined;
  }

  /** Stops this thread before each instruction; 0 for none. The others run as they would. */
  step(tid: number): void {
    this.#steppedTid = tid;
    this.#configure();
  }

  /** Returns when `requests` holds the batch that ends the round trip. */
  serve(): void {
    const { channel } = this.#guest;
    while (requests.get(stop.reason) < 0) {
      Atomics.add(heartbeat, 0, 1);
      const why = requests.get(stop.reason);
      const [tid, pc] = [requests.get(stop.tid), requests.get(stop.pc)];
      const isOwnTrap =
        why === reason.breakpoint && (!this.#originals.has(pc) || pc === this.#lifted);
      let delayNs = 0;
      if (why !== reason.call) this.#queuedWords = requests.get(stop.queuedWords);
      if (why === reason.call) this.#serveCall();
      else if (why === reason.output) this.#guest.observer?.onOutput?.(this.#guest);
      else if (!isOwnTrap) delayNs = this.#arrive({ tid, pc }, why === reason.step);
      this.#queuedWords = 0;
      if (why !== reason.call) this.#configure();
      channel.queue(command.resume, isOwnTrap ? ownTrap : delayNs);
      channel.exchange(requests);
    }
  }

  /** Whether it is at a stop, after predicted calls that have yet to be performed. */
  get hasQueuedCalls(): boolean {
    return this.#queuedWords > batch.words;
  }

  /** Runs once those calls have been performed, and before any later one. */
  afterQueuedCalls(run: () => void): void {
    this.#deferred = { words: this.#queuedWords, run };
  }

  /** The requests before this word of the batch have been served. */
  noteServed(words: number): void {
    const deferred = this.#deferred;
    if (deferred === undefined || words < deferred.words) return;
    this.#deferred = undefined;
    deferred.run();
  }

  #serveCall(): void {
    const { tree, threads } = this.#guest;
    const thread = threads.get(requests.get(stop.request + request.tid));
    if (thread !== undefined) tree.serve(thread, stop.request);
  }

  /** Returns the thread's delay in ns. The observer sees it arrive only after that. */
  #arrive(stop: Stop, isStep: boolean): number {
    if (this.#lifted !== undefined) this.#patch([this.#lifted], Buffer.of(breakpoint.byte));
    this.#lifted = undefined;
    if (this.#delays.has(stop.pc)) {
      // It traps next, as it would without a debugger.
      if (isStep) return 0;
      this.#remove(stop.pc, this.#delays);
      const delayNs = this.#guest.schedule.lines?.delayAt(stop.pc) ?? 0;
      if (delayNs > 0) return delayNs;
    }
    if (stop.tid === this.#steppedTid || this.#originals.has(stop.pc)) {
      this.#guest.observer?.onStop?.(this.#guest, stop);
    }
    if (!this.#originals.has(stop.pc)) return 0;
    this.#restore(stop.pc);
    this.#lifted = stop.pc;
    return 0;
  }

  #configure(): void {
    const { channel, observer } = this.#guest;
    const tid = this.#lifted === undefined ? this.#steppedTid : step.anyThread;
    channel.queue(command.configureStops, tid, Number(observer?.onOutput !== undefined));
  }

  /** The code may have been unmapped since. */
  #restore(at: number): void {
    const { channel } = this.#guest;
    const original = this.#originals.get(at);
    if (original === undefined || channel.ask(command.read, at + breakpoint.offset, 1) < 0) return;
    if (channel.data[0] === breakpoint.byte) this.#patch([at], Buffer.of(original));
  }

  /** Swaps `bytes` with those of the instructions at the addresses, and returns it. */
  #patch(addresses: readonly number[], bytes: Buffer): Buffer {
    const { channel } = this.#guest;
    for (let from = 0; from < addresses.length; from += patchesPerCommand) {
      const part = addresses.slice(from, from + patchesPerCommand);
      const table = Buffer.allocUnsafe(8 * part.length);
      for (const [i, at] of part.entries()) setWord(table, 8 * i, at + breakpoint.offset);
      const data = Buffer.concat([table, bytes.subarray(from, from + part.length)]);
      const failed = part[channel.ask(command.patch, part.length, 0, 0, data)];
      if (failed !== undefined) throw new HarnessFailure(`cannot patch the code at ${hex(failed)}`);
      channel.data.copy(bytes, from);
    }
    return bytes;
  }
}
