/**
 * Holds the desired in-process faults of a node: clock, disk and power. They are delivered
 * immediately to a running node, on resumption to a paused one, and in the configuration to a
 * starting one.
 */

import { setTimeout as delay } from 'node:timers/promises';
import { eventually } from '#packages/process-clock/proc';
import type { DeviceOwner } from '../../cluster/devices.ts';
import { limits } from '../../cluster/limits.ts';
import type { NodePlan } from '../../cluster/plan.ts';
import { type LinearClock, trueClock } from '../node/clock-line.ts';
import type { DiskFault, FaultsSeen, NodeFaults, Unsynced } from '../node/fault-hooks.ts';

/** Control requests for in-process faults. Each rejects on timeout. */
export interface FaultHooks {
  /** Applies `set`, if given, and returns the node's fault state. */
  faults(plan: NodePlan, set: NodeFaults | undefined, timeoutMs: number): Promise<FaultsSeen>;
  /** Freezes the node and returns its unsynced WAL writes. */
  powerOff(plan: NodePlan, timeoutMs: number): Promise<Unsynced>;
  /** Path of the log. */
  logFile(plan: NodePlan): string;
}

type Counts = Readonly<Record<string, number>>;

const sumOf = (a: Counts, b: Counts): Counts =>
  Object.fromEntries(
    Object.keys({ ...a, ...b }).map((name) => [name, (a[name] ?? 0) + (b[name] ?? 0)]),
  );

export class InProcessFaults {
  /** A lower bound, because a killed process loses its unreported count. */
  delayedSyncs = 0;
  readonly #plan: NodePlan;
  readonly #hooks: FaultHooks;
  readonly #listener: () => DeviceOwner;
  #clock: LinearClock = trueClock;
  #troubles: readonly DiskFault[] = [];
  #lies: readonly string[] = [];
  /**
   * Byzantine behaviour counts as last reported by the current process, and the totals of earlier
   * processes.
   */
  #lieCounts: Counts = {};
  #earlierLieCounts: Counts = {};
  /** One-shot disk errors that have fired and must not recur after a restart. */
  readonly #fired = new Set<string>();

  constructor(plan: NodePlan, hooks: FaultHooks, listener: () => DeviceOwner) {
    this.#plan = plan;
    this.#hooks = hooks;
    this.#listener = listener;
  }

  get clock(): LinearClock {
    return this.#clock;
  }

  /** The faults that should currently be active. */
  get wanted(): NodeFaults {
    const troubles = this.#troubles.filter(({ id }) => !this.#fired.has(id));
    return { clock: this.#clock, troubles, lies: this.#lies };
  }

  /** Whether a call to its disk may fail because of a fault. */
  get isFailing(): boolean {
    return this.wanted.troubles.some(({ kind }) => kind === 'error');
  }

  setClock(line: LinearClock): Promise<FaultsSeen | undefined> {
    this.#clock = line;
    return this.deliver();
  }

  setTroubles(troubles: readonly DiskFault[]): Promise<FaultsSeen | undefined> {
    this.#troubles = troubles;
    return this.deliver();
  }

  async lie(lies: readonly string[]): Promise<void> {
    this.#lies = lies;
    await this.deliver();
  }

  /**
   * Counts each Byzantine behaviour across restarts. These are lower bounds, because a killed
   * process loses its unreported counts.
   */
  async told(): Promise<Counts> {
    const seen = (await this.read())?.told ?? this.#lieCounts;
    const isNew = Object.entries(this.#lieCounts).some(([lie, count]) => count > (seen[lie] ?? 0));
    if (isNew) this.#earlierLieCounts = sumOf(this.#earlierLieCounts, this.#lieCounts);
    this.#lieCounts = seen;
    return sumOf(this.#earlierLieCounts, seen);
  }

  /** Marks the one-shot errors as fired, after an injected error has crashed the node. */
  ended(): void {
    for (const trouble of this.#troubles) {
      if (trouble.kind === 'error' && trouble.once) this.#fired.add(trouble.id);
    }
  }

  /**
   * Sends the faults to the node. Returns undefined if it is down or paused, and rejects if it runs
   * but does not respond.
   */
  async deliver(): Promise<FaultsSeen | undefined> {
    return this.#exchange(() => this.wanted);
  }

  read(): Promise<FaultsSeen | undefined> {
    return this.#exchange(() => undefined);
  }

  /** Returns undefined if the node exited before responding. */
  powerOff(): Promise<Unsynced | undefined> {
    return this.#request((timeoutMs) => this.#hooks.powerOff(this.#plan, timeoutMs));
  }

  async #exchange(set: () => NodeFaults | undefined): Promise<FaultsSeen | undefined> {
    const seen = await this.#request((timeoutMs) =>
      this.#hooks.faults(this.#plan, set(), timeoutMs),
    );
    this.delayedSyncs += seen?.delayed ?? 0;
    return seen;
  }

  /** Retries until the node, which may still be starting, responds or stops running. */
  async #request<T>(send: (timeoutMs: number) => Promise<T>): Promise<T | undefined> {
    const deadlineMs = performance.now() + limits.deviceRequest;
    while (this.#listener().isRunning) {
      const leftMs = deadlineMs - performance.now();
      try {
        return await send(Math.max(1, leftMs));
      } catch (error) {
        if (leftMs > limits.readyPoll) {
          await delay(limits.readyPoll);
        } else if (await eventually(() => !this.#listener().isRunning, limits.readyPoll)) {
          return undefined;
        } else {
          throw error;
        }
      }
    }
    return undefined;
  }
}
