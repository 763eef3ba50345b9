/**
 * Saves a running simulation, and continues from there any number of times. A checkpoint is a
 * sleeping copy of the worker and its programs, and a branch is a copy of that.
 *
 *     worker       --save-->    checkpoint  --resume-->  branch  --save-->  checkpoint
 *
 * One branch runs at a time, while the worker waits. Call everything outside the simulation.
 */

import { readSync, writeSync } from 'node:fs';
import host from 'node:process';
import { preloadLineSites } from '../native/guest.ts';
import { hasLauncher, reap } from '../native/launcher.ts';
import { words } from '../native/words.ts';
import { endCopy, WorkerCopier } from './copy-worker.ts';
import { call, createPipe, exit, tryCall } from './linux.ts';
import { Mailbox } from './mailbox.ts';
import { availableBytes, budgetBytes, simulationBytes } from './usage.ts';

export interface Checkpoint<Label> {
  readonly label: Label;
  readonly pid: number;
  readonly bytes: number;
  /** The CPU time that it saves over the previous checkpoint of its run. */
  readonly savedMs: number;
}

interface Start<Task> {
  readonly task: Task;
  /** What the branch may use for checkpoints of its own. */
  readonly freeBytes: number;
}

type Report<Label, Response> =
  | { readonly kind: 'started' }
  | { readonly kind: 'saved'; readonly checkpoint: Checkpoint<Label> }
  | { readonly kind: 'response'; readonly response: Response };

/** A real-time signal that neither Node nor a C library uses. */
const wakeSignal = 40;
const wakeMask = words(2 ** (wakeSignal - 1));
const [SIG_BLOCK, PR_SET_PDEATHSIG, SIGKILL, WNOHANG, POLLIN] = [0, 1, 9, 1, 1];

const pollMs = 50;

/** Before a branch starts, older checkpoints make room for this many of its own. */
const checkpointsPerBranch = 2;

/** A branch gets a task and further requests, and sends responses. All must be cloneable. */
export class Checkpoints<Label, Task, Request, Response> {
  readonly #copier = new WorkerCopier();
  readonly #start = new Mailbox<Start<Task>>();
  readonly #requests = new Mailbox<Request>();
  readonly #reports = new Mailbox<Report<Label, Response>>();
  /** A checkpoint writes one byte when its branch has ended. */
  readonly #ended = createPipe();
  /**
   * The lowest priority is evicted first, and is then added to later ones, so that both cost and
   * recent use count (GreedyDual; Young, 1994).
   */
  readonly #priorities = new Map<Checkpoint<Label>, number>();
  #evictedPriority = 0;
  #freeBytes = budgetBytes;
  #isBranch = false;

  get isBranch(): boolean {
    return this.#isBranch;
  }

  /** In the worker. */
  list(): readonly Checkpoint<Label>[] {
    return [...this.#priorities.keys()].filter((one) => !this.#isLost(one));
  }

  /**
   * Returns undefined, and then once more in each branch, with its task. It saves nothing beyond
   * its budget, and throws if memory is scarce or copying fails. No program may be in a round trip.
   */
  save(label: Label, savedMs: number): Task | undefined {
    const bytes = simulationBytes();
    if (bytes > budgetBytes) return undefined;
    if (availableBytes() < 3 * bytes)
      throw new Error(`less than ${Math.ceil((3 * bytes) / 2 ** 20)} MB of memory are available`);
    if (!this.#isBranch) this.#makeRoom(bytes);
    if (bytes > this.#freeBytes) return undefined;
    preloadLineSites();
    call('rt_sigprocmask', SIG_BLOCK, wakeMask, 0, wakeMask.length);
    const pid = this.#copier.copy('dissent-checkpt');
    if (pid === 0) return this.#serve();
    const checkpoint = { label, pid, bytes, savedMs };
    this.#add(checkpoint);
    if (this.#isBranch) this.#reports.send({ kind: 'saved', checkpoint });
    return undefined;
  }

  /** Runs a branch until it exits or dies. Resolves with whether it has started. */
  async resume(
    checkpoint: Checkpoint<Label>,
    task: Task,
    onResponse: (response: Response) => void,
  ): Promise<boolean> {
    this.#makeRoom(Math.min(checkpointsPerBranch * checkpoint.bytes, budgetBytes / 3), checkpoint);
    this.#touch(checkpoint);
    for (const mailbox of [this.#start, this.#requests, this.#reports]) mailbox.clear();
    this.#start.send({ task, freeBytes: this.#freeBytes });
    tryCall('kill', checkpoint.pid, wakeSignal);
    let hasStarted = false;
    for (let isOver = false; !isOver;) {
      isOver = this.#hasEnded() || this.#isLost(checkpoint);
      for (const report of this.#reports.take()) {
        if (report.kind === 'started') hasStarted = true;
        else if (report.kind === 'saved') this.#add(report.checkpoint);
        else onResponse(report.response);
      }
      if (hasLauncher()) reap();
      await new Promise((resolve) => setImmediate(resolve));
    }
    return hasStarted;
  }

  drop(checkpoint: Checkpoint<Label>): void {
    if (this.#forget(checkpoint)) endCopy(checkpoint.pid);
  }

  /** To the branch that is running, if any. */
  request(request: Request): void {
    this.#requests.send(request);
  }

  /** In a branch. */
  takeRequests(): Iterable<Request> {
    return this.#requests.take();
  }

  /** In a branch. */
  respond(response: Response): void {
    this.#reports.send({ kind: 'response', response });
  }

  /** The life of a checkpoint. Returns only in its branches. */
  #serve(): Task {
    try {
      for (;;) {
        call('rt_sigtimedwait', wakeMask, 0, 0, wakeMask.length);
        const parent = host.pid;
        const pid = this.#copier.copy('dissent-branch');
        if (pid === 0) return this.#beginBranch(parent);
        call('wait4', pid);
        writeSync(this.#ended.output, '.');
      }
    } catch {
      // The worker then runs the task itself.
      return exit(1);
    }
  }

  #beginBranch(parent: number): Task {
    call('prctl', PR_SET_PDEATHSIG, SIGKILL);
    this.#start.rewind();
    this.#requests.rewind();
    const [start] = this.#start.take();
    if (start === undefined || call('getppid') !== parent) return exit(1);
    this.#isBranch = true;
    this.#freeBytes = start.freeBytes;
    this.#reports.send({ kind: 'started' });
    return start.task;
  }

  #hasEnded(waitMs = pollMs): boolean {
    const { input } = this.#ended;
    const watched = Buffer.from(Int32Array.of(input, POLLIN).buffer);
    const isReady = call('ppoll', watched, 1, words(0, waitMs * 1e6)) > 0;
    return isReady && readSync(input, Buffer.alloc(1)) > 0;
  }

  #isLost(checkpoint: Checkpoint<Label>): boolean {
    if (tryCall('wait4', checkpoint.pid, 0, WNOHANG) === 0) return false;
    this.#hasEnded(0);
    return this.#forget(checkpoint);
  }

  #add(checkpoint: Checkpoint<Label>): void {
    this.#freeBytes -= checkpoint.bytes;
    this.#touch(checkpoint);
  }

  #touch(checkpoint: Checkpoint<Label>): void {
    this.#priorities.set(checkpoint, this.#evictedPriority + checkpoint.savedMs);
  }

  #forget(checkpoint: Checkpoint<Label>): boolean {
    if (!this.#priorities.delete(checkpoint)) return false;
    this.#freeBytes += checkpoint.bytes;
    return true;
  }

  #makeRoom(bytes: number, kept?: Checkpoint<Label>): void {
    for (const [checkpoint, priority] of [...this.#priorities].sort((a, b) => a[1] - b[1])) {
      if (this.#freeBytes >= bytes) return;
      if (checkpoint === kept) continue;
      this.#evictedPriority = priority;
      this.drop(checkpoint);
    }
  }
}
