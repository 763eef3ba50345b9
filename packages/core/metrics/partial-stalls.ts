/** Stalls of only the writes or only the reads, which the other kind would hide. */

import type { History, Operation } from '../history/operation.ts';
import { isAbort, isRefusal } from '../history/refusal.ts';
import { clientErrors } from './client-errors.ts';
import { isReadOnly } from './read-only.ts';
import type { Standstill } from './standstills.ts';

/** An interval of stable faults, and its healthy quorum. */
interface Interval extends Pick<Standstill, 'core' | 'fromNs' | 'untilNs'> {
  readonly limitNs: number;
  readonly fewestAttempts: number;
}

/** Under contention, a healthy system may abort every transaction. */
const isRejection = (op: Operation): boolean => isRefusal(op) || isAbort(op);

/** Consecutive failures of reads, or of writes. */
class Failures {
  readonly #interval: Interval;
  #completions: Operation[] = [];
  #fromNs = 0;
  #lastInvokedNs = 0;
  #servedNs: number;
  /** Functions that were rejected. That is service, but shows nothing about other writes. */
  readonly #answered = new Set<string>();
  found: Omit<Standstill, 'only'> | undefined;

  constructor(interval: Interval) {
    this.#interval = interval;
    this.#servedNs = interval.fromNs;
  }

  add(invoke: Operation, completion: Operation): void {
    const { core, limitNs } = this.#interval;
    if (!core.includes(completion.node ?? '')) return;
    if (completion.type === 'ok') {
      this.end();
      this.#servedNs = completion.time;
    } else if (isRejection(completion)) this.#answered.add(invoke.f);
    else if (core.includes(invoke.node ?? '') && invoke.time >= this.#servedNs) {
      // Without a pending request, nothing is known about the time in between.
      if (invoke.time - (this.#completions.at(-1)?.time ?? Infinity) > limitNs / 4) this.end();
      if (this.#completions.length === 0) this.#fromNs = invoke.time;
      this.#lastInvokedNs = Math.max(this.#lastInvokedNs, invoke.time);
      this.#completions.push(completion);
    }
  }

  /** A request that was lost in an election may take long to time out, so invocations count. */
  end(): void {
    if (this.#completions.length + this.#answered.size === 0) return;
    const { core, limitNs, fewestAttempts } = this.#interval;
    const failed = this.#completions.filter(({ f }) => !this.#answered.has(f));
    const fromNs = this.#fromNs;
    const late = failed.filter(({ time }) => time >= fromNs + limitNs / 2);
    if (this.#lastInvokedNs - fromNs >= limitNs && late.length >= fewestAttempts) {
      const [frequent] = clientErrors(failed);
      const untilNs = this.#completions.at(-1)?.time ?? fromNs;
      const error = frequent && { error: frequent.error };
      this.found ??= { core, fromNs, untilNs, asked: failed.length, ...error };
    }
    this.#completions = [];
    this.#answered.clear();
  }
}

/**
 * Returns a function that finds a stall in an interval. Intervals must be in order and disjoint.
 */
export function partialStalls(history: History): (interval: Interval) => Standstill | undefined {
  const pending = new Map<Operation['process'], Operation>();
  let at = 0;
  let hasWritten: boolean | undefined;
  return (interval) => {
    const [reads, writes] = [new Failures(interval), new Failures(interval)];
    for (; at < history.length; at += 1) {
      const op = history[at] as Operation;
      if (op.process === 'nemesis') continue;
      if (op.time > interval.untilNs) break;
      const invoke = pending.get(op.process);
      if (op.type === 'invoke') pending.set(op.process, op);
      else if (pending.delete(op.process) && invoke && op.time >= interval.fromNs) {
        (isReadOnly(invoke) ? reads : writes).add(invoke, op);
      }
    }
    reads.end();
    writes.end();
    if (writes.found !== undefined) {
      // If none ever succeeds, the requests may be invalid.
      hasWritten ??= history.some((op) => op.type === 'ok' && !isReadOnly(op));
      if (hasWritten) return { ...writes.found, only: 'writes' };
    }
    return reads.found && { ...reads.found, only: 'reads' };
  };
}
