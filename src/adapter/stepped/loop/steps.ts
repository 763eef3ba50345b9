/**
 * The step loop. Between two steps, the network, the disks and the clients queue inputs for the
 * nodes. A step exchanges those for effects, while virtual time stands still.
 *
 * The test ends early, with a liveness failure, if the nodes send messages without bound.
 */

import type { Stall } from '../../../system-kind/stall.ts';
import type { LoopContext } from '../../../system-kind/step-loop.ts';
import type { Exchange } from '../exchange.ts';
import type { LoopNode } from './node.ts';
import type { Pace } from './pace.ts';
import type { RoundTrips } from './round-trips.ts';
import { GrowthWatch, StormWatch } from './storm.ts';

export interface StepParts {
  readonly context: LoopContext;
  readonly nodes: readonly LoopNode[];
  readonly roundTrips: RoundTrips;
  readonly pace: Pace;
  /** The network's counter of messages, which it keeps updating. */
  readonly traffic: { readonly messages: number };
}

/** Runs the steps of the loop, each of which exchanges the queued inputs for effects. */
export class Steps {
  readonly #parts: StepParts;
  readonly #storms: StormWatch;
  #growth: GrowthWatch | undefined;
  #lastRoundTripNs = 0;

  constructor(parts: StepParts) {
    this.#parts = parts;
    const { context, nodes } = parts;
    const replications = (): number => context.operations() * nodes.length;
    this.#storms = new StormWatch(replications, context.spec.sim?.workBudget);
  }

  /** Runs one step, and schedules the next. */
  fire(): void {
    const { context, nodes, roundTrips, traffic } = this.#parts;
    const { timeline } = context;
    // 1. Stop if the test has failed, or the program has broken the contract or caused a storm.
    roundTrips.throwIfFailed();
    if (context.isStopped()) return;
    const storm = this.#storms.step(timeline.nowNs(), traffic.messages) ?? this.#runawayTraffic();
    if (storm) return context.onStall(storm);
    // 2. Queue the ticks and timers that are due.
    for (const node of nodes) node.tick();
    const due = roundTrips.due();
    if (this.#canWait(due)) return this.#scheduleNext();
    // 3. Send each process its inputs, and wait for all effects.
    this.#lastRoundTripNs = timeline.nowNs();
    const performed = roundTrips.run(due).then(() => {
      // 4. Perform the effects in the order of the nodes, whether or not those share a process.
      for (const node of nodes) node.perform();
      this.#scheduleNext();
    });
    timeline.waitFor(performed);
  }

  #runawayTraffic(): Stall | undefined {
    const { context, pace, traffic } = this.#parts;
    const { workBudget } = context.spec.sim ?? {};
    if (pace.phase !== 'fault-free') {
      this.#growth = undefined;
      return undefined;
    }
    this.#growth ??= new GrowthWatch(pace.electionTimeoutMs, workBudget);
    const now = { timeNs: context.timeline.nowNs(), messages: traffic.messages };
    return this.#growth.step(now, pace.stepMs, context.operations);
  }

  /**
   * Returns whether to skip this round trip. One that carries only ticks can wait a little for
   * another input, because round trips are costly.
   */
  #canWait(due: readonly Exchange[]): boolean {
    const { context, nodes, pace, traffic } = this.#parts;
    const nowNs = context.timeline.nowNs();
    if (pace.isShort(nowNs, traffic.messages) || due.length === 0) return due.length === 0;
    const rate = nodes.reduce((fastest, { clock }) => Math.max(fastest, clock.rate), 1);
    const deadlineNs = this.#lastRoundTripNs + pace.idleMs(nowNs, rate) * 1e6 - 1;
    return nowNs < deadlineNs && due.every(({ hasOnlyTicks }) => hasOnlyTicks);
  }

  #scheduleNext(): void {
    const { context, nodes, pace, traffic } = this.#parts;
    const nowNs = context.timeline.nowNs();
    const awaitsSync = nodes.some((node) => node.isResponsive && node.replica?.awaitsSync);
    const ms = pace.nextStepMs(pace.isShort(nowNs, traffic.messages), awaitsSync);
    context.timeline.push(nowNs + Math.ceil(ms * 1e6), this);
  }
}
