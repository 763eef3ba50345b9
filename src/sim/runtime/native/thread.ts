/**
 * A thread of a native program, and the system call in which it waits. Its registers and signal
 * state are in the shim.
 */

import { command, result as special } from '#packages/syscall-shim/protocol';
import type { VirtualProcess } from '../kernel/process.ts';
import type { Attempt, Call, MappedFile, WaitOptions } from './call.ts';
import type { TaskIo } from './descriptors/io.ts';
import { reportUnsupported } from './diagnostics/reports.ts';
import { hookLocks } from './elf/lock-hook.ts';
import { errno, errnoOf, NotSimulated } from './errors.ts';
import type { Guest } from './guest.ts';
import type { MapRequest } from './memory/address-space.ts';
import type { GuestMemory } from './memory/guest-memory.ts';
import { SI, sendSignal, signalInfo } from './processes/signals.ts';
import type { Task } from './task.ts';

export class Thread implements Call {
  readonly process: VirtualProcess;
  readonly task: Task;
  readonly io: TaskIo;
  readonly guest: Guest;
  readonly memory: GuestMemory;
  readonly tid: number;
  name: string;
  nowNs = 0;
  /** Of its latest request. */
  callNumber = 0;
  /** Of its wait. */
  deadlineNs = Number.POSITIVE_INFINITY;
  slackNs = 0;
  /** `ProcessTree.changes` at its latest attempt. */
  triedAt = -1;
  mapRequest: MapRequest | undefined;
  /** The addresses from `set_tid_address` and `set_robust_list`. */
  clearTidAt = 0;
  robustListAt = 0;
  #attempt: Attempt | undefined;
  #onSignal: WaitOptions['onSignal'];

  constructor(task: Task, tid: number, name: string) {
    this.process = task.tree.process;
    this.task = task;
    this.io = task.io;
    this.guest = task.guest;
    this.memory = task.guest.memory;
    this.tid = tid;
    this.name = name;
    task.threads.set(tid, this);
    this.guest.threads.set(tid, this);
    this.guest.idleUntilNs = 0;
  }

  wait(attempt: Attempt, options?: WaitOptions): number | undefined {
    const timeoutNs = options?.timeoutNs ?? Number.POSITIVE_INFINITY;
    const result = attempt(timeoutNs <= 0);
    if (result !== undefined) return result;
    this.#attempt = attempt;
    this.#onSignal = options?.onSignal;
    this.deadlineNs = this.nowNs + timeoutNs;
    this.slackNs = options?.slackNs ?? 0;
    this.triedAt = this.task.tree.changes;
    this.task.tree.waiting.push(this);
    return undefined;
  }

  /** Returns whether the wait has ended. */
  retry(): boolean {
    this.nowNs = this.task.tree.clockNs;
    this.memory.tid = this.tid;
    let result: number | undefined;
    try {
      result = this.#attempt?.(this.deadlineNs <= this.task.tree.nowNs);
    } catch (error) {
      result = this.resultOf(error);
    }
    this.memory.tid = 0;
    if (result !== undefined) this.finish(result);
    return this.#attempt === undefined;
  }

  /** A signal is due. As on Linux, a call that can complete does so first. */
  interrupt(): void {
    const onSignal = this.#onSignal ?? 'restart';
    if (this.#attempt === undefined || onSignal === 'defer' || this.retry()) return;
    const outcome = typeof onSignal === 'function' ? onSignal() : onSignal;
    if (typeof outcome === 'number') this.finish(outcome);
    else this.finish(outcome === 'restart' ? special.restart : errno.EINTR);
  }

  /** The errno of an error that a handler threw. Any other error ends the run. */
  resultOf(error: unknown): number {
    if (error instanceof NotSimulated) return reportUnsupported(this, error);
    return errnoOf(error);
  }

  finish(result: number): void {
    this.task.tree.changes += 1;
    this.#stopWaiting();
    if (!this.guest.threads.has(this.tid)) return;
    this.guest.channel.queue(command.finish, this.tid, result);
    this.guest.idleUntilNs = 0;
  }

  raise(signal: number): void {
    sendSignal(this.task, signalInfo(signal, SI.USER, this.task.pid), this.tid);
  }

  mapFile(file: MappedFile | undefined): number {
    const request = { ...(this.mapRequest as MapRequest), file };
    const at = this.guest.space.map(request);
    hookLocks(this.guest, at, request);
    return at;
  }

  end(): void {
    this.#stopWaiting();
    this.task.threads.delete(this.tid);
    this.guest.threads.delete(this.tid);
    this.guest.channel.queue(command.endThread, this.tid);
  }

  #stopWaiting(): void {
    if (this.#attempt === undefined) return;
    this.#attempt = undefined;
    const { waiting } = this.task.tree;
    for (let i = waiting.indexOf(this) + 1; i < waiting.length; i += 1)
      waiting[i - 1] = waiting[i] as Thread;
    waiting.pop();
  }
}
