/**
 * One load step in progress: when its requests are due, and the measurements of those that have
 * completed.
 */

import type { Thread } from '#packages/core/generator/generator';
import type { Operation } from '#packages/core/history/operation';
import { isRefusal } from '#packages/core/history/refusal';
import type { LoadStep } from '#packages/core/metrics/capacity';
import { quantiles } from '#packages/core/metrics/latency';
import { meanOf } from '#packages/core/metrics/student';

/** The load and the duration of one load step. */
export interface StepPlan extends Pick<LoadStep, 'phase' | 'clients' | 'offered'> {
  readonly ms: number;
  /** Stalls extend an open loop up to this length. */
  readonly maxMs?: number;
  /**
   * Called in every turn. Returns when to call it again at the latest, in ns, or undefined to end
   * the step.
   */
  readonly watch?: (step: Step, nowNs: number) => number | undefined;
}

/** Yields the plan of each load step, and receives its measurements. */
export type Steps<Result = void> = Generator<StepPlan, Result, LoadStep>;

interface Request {
  readonly dueNs: number;
  readonly sentNs: number;
  readonly lagNs: number;
  endNs: number;
  isResponse: boolean;
}

/** An overloaded step is cut off after this many times its length. */
const overrun = { short: 1.5, long: 1.1 } as const;

/**
 * How many times as long as a stall a load step must be, so that one stall more or less matters
 * little.
 */
export const stallMultiple = 12;

/**
 * A probe lasts until each client has sent this many requests, but at most this many times its
 * length.
 */
const probeRequests = 8;

/** One load step in progress, with its measurements so far. */
export class Step {
  readonly plan: StepPlan;
  readonly counts = { responses: 0, errors: 0 };
  readonly #startNs: number;
  #ms: number;
  #hasEnded = false;
  readonly #requests: Request[] = [];
  readonly #pending = new Map<Thread, Request>();
  /** By the number of completions, when it was reached. */
  readonly #completionsNs = [0];
  readonly #responsesNs: number[] = [];
  /** Since when a client has been free; Infinity while none is. */
  #freeSinceNs = 0;
  #queued = 0;

  constructor(plan: StepPlan, startNs: number) {
    this.plan = plan;
    this.#startNs = startNs;
    this.#ms = plan.ms;
  }

  /** The number of requests of an open loop. */
  get #total(): number {
    return Math.ceil(((this.plan.offered ?? 0) * this.#ms) / 1000);
  }

  get isDrained(): boolean {
    return this.#pending.size === 0;
  }

  /** When the next request is due, which may be long ago; undefined if there is none. */
  dueNs(nowNs: number): number | undefined {
    const { phase, offered, clients } = this.plan;
    const sent = this.#requests.length;
    const elapsed = (nowNs - this.#startNs) / 1e6 / this.#ms;
    if (offered === undefined) {
      const isShort = phase === 'probe' && sent < probeRequests * clients;
      return elapsed < (isShort ? probeRequests : 1) ? nowNs : undefined;
    }
    if (sent >= this.#total || elapsed >= overrun[phase === 'confirm' ? 'long' : 'short'])
      this.#hasEnded ||= !this.#extend(nowNs);
    if (this.#hasEnded) return undefined;
    // Whole milliseconds: a wake-up for each request would cost more than sending it.
    return this.#startNs + Math.floor((sent * 1000) / offered) * 1e6;
  }

  /** Returns whether the stalls so far, or one in progress, have made the step longer. */
  #extend(nowNs: number): boolean {
    const { maxMs = 0 } = this.plan;
    if (this.#ms >= maxMs) return false;
    const neededMs = stallMultiple * stallMsOf([...this.#responsesNs, nowNs]);
    if (neededMs <= this.#ms) return false;
    this.#ms = Math.min(maxMs, Math.max(neededMs, 1.2 * this.#ms));
    return true;
  }

  /** The requests of an open loop that are due and have not completed. */
  backlog(nowNs: number): number {
    const due = Math.ceil(((nowNs - this.#startNs) / 1e9) * (this.plan.offered ?? 0));
    return Math.max(0, Math.min(due, this.#total) - this.counts.responses - this.counts.errors);
  }

  /** No client can take the next request. */
  blocked(): void {
    this.#freeSinceNs = Infinity;
  }

  sent(thread: Thread, dueNs: number, sentNs: number): void {
    this.#freeSinceNs = Math.min(this.#freeSinceNs, sentNs);
    // With n clients, a request cannot be sent before all but n - 1 of its predecessors have
    // completed.
    const turnNs = this.#completionsNs.at(
      Math.max(0, this.#requests.length + 1 - this.plan.clients),
    );
    const possibleNs = Math.max(this.#freeSinceNs, turnNs ?? sentNs);
    if (possibleNs > dueNs) this.#queued += 1;
    const lagNs = sentNs - Math.max(dueNs, possibleNs);
    const request = { dueNs, sentNs, lagNs, endNs: sentNs, isResponse: false };
    this.#requests.push(request);
    this.#pending.set(thread, request);
  }

  completed(thread: Thread, event: Operation): void {
    const request = this.#pending.get(thread);
    if (request === undefined) return;
    this.#pending.delete(thread);
    this.#freeSinceNs = Math.min(this.#freeSinceNs, event.time);
    this.#completionsNs.push(event.time);
    request.endNs = event.time;
    request.isResponse =
      event.type === 'ok' ||
      isRefusal(event) ||
      (event.type === 'fail' && event.error === undefined);
    this.counts[request.isResponse ? 'responses' : 'errors'] += 1;
    if (request.isResponse) this.#responsesNs.push(event.time);
  }

  /** Valid once it is drained. */
  measured(): LoadStep {
    const { phase, clients, offered } = this.plan;
    const all = this.#requests;
    const sent = Math.max(1, all.length);
    const responses = all.filter(({ isResponse }) => isResponse);
    const latency = quantilesMs(responses, latencyNs);
    const growth = slopeOf(responses, latencyNs);
    return {
      phase,
      clients,
      ...(offered !== undefined && { offered }),
      throughput:
        offered === undefined
          ? completionRate(responses, this.#startNs)
          : (offered * responses.length) / sent / (1 + Math.max(0, growth)),
      ...this.counts,
      unsent: Math.max(0, this.#total - all.length),
      p50Ms: latency?.p50 ?? null,
      p99Ms: latency?.p99 ?? null,
      serviceMs: all.reduce((sum, { sentNs, endNs }) => sum + endNs - sentNs, 0) / sent / 1e6,
      medianServiceMs: quantilesMs(all, ({ sentNs, endNs }) => endNs - sentNs)?.p50 ?? 0,
      stallMs: stallMsOf(this.#responsesNs),
      growth,
      queued: this.#queued / sent,
      lagP99Ms: quantilesMs(all, ({ lagNs }) => lagNs)?.p99 ?? 0,
      lagGrowth: slopeOf(responses, ({ lagNs }) => lagNs),
      span: { fromNs: this.#startNs, toNs: all.at(-1)?.sentNs ?? this.#startNs },
    };
  }
}

type Duration = (request: Request) => number;

const latencyNs: Duration = ({ dueNs, endNs }) => endNs - dueNs;

const quantilesMs = (requests: readonly Request[], ns: Duration) =>
  requests.length === 0
    ? undefined
    : quantiles(Float64Array.from(requests, (one) => ns(one) / 1e6));

/**
 * From the first third of the requests to the last. Unlike a count of responses, it does not depend
 * on the baseline latency.
 */
function slopeOf(requests: readonly Request[], ns: Duration): number {
  const third = Math.ceil(requests.length / 3);
  const change = (of: Duration): number =>
    meanOf(requests.slice(-third).map(of)) - meanOf(requests.slice(0, third).map(of));
  const elapsedNs = change(({ dueNs }) => dueNs);
  return elapsedNs > 0 ? change(ns) / elapsedNs : 0;
}

/**
 * The range of their deviations from an even pace. Unlike the longest gap, it shows slowdowns too.
 */
function stallMsOf(timesNs: readonly number[]): number {
  const [firstNs = 0] = timesNs;
  const paceNs = ((timesNs.at(-1) ?? 0) - firstNs) / Math.max(1, timesNs.length - 1);
  let [least, most] = [0, 0];
  timesNs.forEach((ns, at) => {
    const deviationNs = ns - firstNs - at * paceNs;
    least = Math.min(least, deviationNs);
    most = Math.max(most, deviationNs);
  });
  return (most - least) / 1e6;
}

/**
 * Per second, without the first responses, whose clients were connecting, and without stragglers.
 */
function completionRate(responses: readonly Request[], startNs: number): number {
  const times = Float64Array.from([startNs, ...responses.map(({ endNs }) => endNs)]).sort();
  const [from, to] = [Math.floor(0.2 * responses.length), Math.ceil(0.95 * responses.length)];
  const [fromNs = 0, toNs = 0] = [times[from], times[to]];
  // After a stall, responses arrive in one burst, whose rate says nothing.
  const elapsedNs = Math.max(toNs - fromNs, (toNs - startNs) / 2);
  return elapsedNs > 0 ? ((to - from) * 1e9) / elapsedNs : 0;
}
