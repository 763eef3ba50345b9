/**
 * Recognizes a message storm: healthy nodes exchange far more messages than they did while they
 * served, and more than catching up explains, while hardly any operation succeeds.
 */

import { sum } from '#packages/core/sum';
import { stallTimeouts } from '../../system-kind/stall.ts';
import type { Outage } from './slow-tests.ts';

/** The state of a run. Counts are totals since its start. */
export interface Reading {
  readonly nowNs: number;
  /** Between nodes. A large message counts as several. */
  readonly messages: number;
  /** By process. */
  readonly steps: ReadonlyMap<string, number>;
  /** Omitted if the protocol events do not show them. */
  readonly candidacies?: number;
  readonly invoked: number;
  readonly succeeded: number;
  /** No fault is in effect, and all nodes run. */
  readonly isHealthy: boolean;
  readonly isWaiting: boolean;
}

export interface StormLimits {
  readonly nodes: number;
  readonly electionTimeoutMs: number;
  /** Multiplies the limits on messages. */
  readonly factor: number;
}

const windowNs = 250e6;
/** Slower traffic is cheap enough to wait for the recovery timeout. */
const leastPerSecond = 1000;
const timesUsualRate = 10;
/** A storm that begins with the first request leaves no usual rate to compare with. */
const alwaysUnusualPerSecond = 20_000;
/** Responses may still trickle out of queues that grow without bound. */
const messagesPerSuccess = 10_000;
/** For a node that catches up one entry at a time. */
const messagesPerOperationAndNode = 20;

/**
 * Requests may circle between correct nodes until they elect a leader, so a storm outlasts that.
 */
const sustained = [
  { messages: 20_000, electionTimeouts: 8 },
  { messages: 100_000, electionTimeouts: 3 },
  { messages: 200_000, electionTimeouts: 1 },
] as const;
/** Many systems also have timers of about a second, as for reconnecting. */
const leastTimeoutMs = 500;
/** Within one window. Messages that multiply do not let virtual time pass. */
const explosionMessages = 100_000;

/**
 * A loop of few but costly messages, such as snapshots. That is weaker evidence, so no operation
 * may succeed for as long as defines a stall.
 */
const costlyLoop = { messages: 5000, steps: 500_000, timesUsualSteps: 5, timesUsualRate: 2 };

/** Less is an ordinary failover. */
const outageTimeouts = 5;
/** A correct node campaigns at most once per election timeout. Polled roles miss many campaigns. */
const electionStorm = { candidacies: 50, timesExpected: 2 };

const stepsOf = ({ steps }: Reading): number => sum(steps.values());

export class StormDetector {
  /** Whether the latest window had unusually many messages. */
  isElevated = false;
  /** Whether messages are multiplying, with or without a fault. */
  isExploding = false;
  readonly #limits: StormLimits;
  readonly #start: Reading;
  #window: Reading;
  /** The latest reading at which traffic was usual, excused or of use to a client. */
  #onset: Reading;
  /** The latest reading with a fault, a new success, or no waiting client. */
  #outage: Reading;
  #unhealthyNs = -1;
  #idleNs = 0;
  /** The lowest rate at which the healthy cluster has served. */
  #usualPerSecond: number | undefined;
  #usualStepsPerSecond = Infinity;

  constructor(limits: StormLimits, start: Reading) {
    this.#limits = limits;
    this.#start = start;
    this.#window = start;
    this.#onset = start;
    this.#outage = start;
  }

  /** Returns the reading at which the storm began, if there is one. */
  observe(now: Reading): Reading | undefined {
    if (!now.isHealthy) this.#unhealthyNs = now.nowNs;
    if (!now.isWaiting) this.#idleNs = now.nowNs;
    if (now.nowNs >= this.#window.nowNs + windowNs) this.#endWindow(now);
    const explained = messagesPerSuccess * (now.succeeded - this.#onset.succeeded);
    if (!now.isHealthy || explained > now.messages - this.#onset.messages) this.#onset = now;
    const onset = this.#onset;
    this.isExploding = this.#hasExploded(this.#window, now);
    if (this.isExploding && this.#hasExploded(onset, now)) return onset;
    const timeoutNs = Math.max(leastTimeoutMs, this.#limits.electionTimeoutMs) * 1e6;
    const waitedNs = now.nowNs - Math.max(onset.nowNs, this.#idleNs);
    const isSustained = sustained.some(
      ({ messages, electionTimeouts }) =>
        waitedNs >= electionTimeouts * timeoutNs &&
        now.messages - onset.messages >= this.#allowed(messages, now),
    );
    return isSustained ? onset : this.#costlyLoop(now, timeoutNs);
  }

  /** Describes the current outage to the user. It is no verdict, as the cluster may yet recover. */
  outageAt(now: Reading): Outage | undefined {
    const { nodes, electionTimeoutMs } = this.#limits;
    const from = this.#outage;
    if (!now.isHealthy || !now.isWaiting || now.succeeded > from.succeeded) return undefined;
    const ms = (now.nowNs - from.nowNs) / 1e6;
    const candidacies = (now.candidacies ?? 0) - (from.candidacies ?? 0);
    const expected = (nodes * ms) / electionTimeoutMs;
    const isElectionStorm =
      candidacies >= Math.max(electionStorm.candidacies, electionStorm.timesExpected * expected);
    if (!isElectionStorm && ms < outageTimeouts * electionTimeoutMs) return undefined;
    return { ms, messages: now.messages - from.messages, candidacies, isElectionStorm };
  }

  #costlyLoop(now: Reading, timeoutNs: number): Reading | undefined {
    if (!now.isHealthy || !now.isWaiting || now.succeeded > this.#outage.succeeded)
      this.#outage = now;
    const from = this.#outage;
    if (now.nowNs - from.nowNs < stallTimeouts * timeoutNs) return undefined;
    const seconds = (now.nowNs - from.nowNs) / 1e9;
    const least = (count: number, perSecond: number): number =>
      Math.max(this.#limits.factor * count, perSecond * seconds);
    const usual = this.#usualUntil(from);
    const messages = least(costlyLoop.messages, costlyLoop.timesUsualRate * usual.messages);
    const steps = least(costlyLoop.steps, costlyLoop.timesUsualSteps * usual.steps);
    const catchUp = 2 * now.invoked * this.#limits.nodes;
    const isLoop =
      now.messages - from.messages >= messages + catchUp && stepsOf(now) - stepsOf(from) >= steps;
    return isLoop ? from : undefined;
  }

  /** Per second. A cluster that has served only under faults, such as slow links, has its mean. */
  #usualUntil(end: Reading): { readonly messages: number; readonly steps: number } {
    const start = this.#start;
    if (this.#usualPerSecond !== undefined || end.succeeded === start.succeeded)
      return { messages: this.#usualPerSecond ?? 0, steps: this.#usualStepsPerSecond };
    const seconds = (end.nowNs - start.nowNs) / 1e9;
    return {
      messages: (end.messages - start.messages) / seconds,
      steps: (stepsOf(end) - stepsOf(start)) / seconds,
    };
  }

  #allowed(messages: number, { invoked }: Reading): number {
    const { nodes, factor } = this.#limits;
    return factor * (messages + messagesPerOperationAndNode * invoked * nodes);
  }

  /** A healed link may release all earlier messages at once, and each may get a response. */
  #hasExploded(from: Reading, now: Reading): boolean {
    return now.messages - from.messages >= from.messages + this.#allowed(explosionMessages, now);
  }

  #endWindow(now: Reading): void {
    const from = this.#window;
    const perSecond = (1e9 * (now.messages - from.messages)) / (now.nowNs - from.nowNs);
    if (this.#unhealthyNs < from.nowNs && now.succeeded > from.succeeded) {
      this.#usualPerSecond = Math.min(perSecond, this.#usualPerSecond ?? perSecond);
      const stepsPerSecond = (1e9 * (stepsOf(now) - stepsOf(from))) / (now.nowNs - from.nowNs);
      this.#usualStepsPerSecond = Math.min(stepsPerSecond, this.#usualStepsPerSecond);
    }
    const unusual = Math.min(alwaysUnusualPerSecond, timesUsualRate * (this.#usualPerSecond ?? 0));
    this.isElevated = perSecond >= Math.max(leastPerSecond, unusual);
    if (!this.isElevated) this.#onset = now;
    this.#window = now;
  }
}
