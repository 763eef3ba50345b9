/**
 * Lays out a sequence diagram: joins broadcasts, folds heartbeats and skips what is far from the
 * evidence.
 */

import { partitionPoint } from '#packages/core/search';
import type { RunEvent } from '../run/types.ts';
import type { Step } from './steps.ts';

export interface Row {
  /** `step` has several steps only for a broadcast. */
  readonly kind: 'step' | 'fold' | 'gap';
  readonly steps: Step[];
}

/** In steps that are not folded. */
const context = { before: 3, after: 2, beforeLast: 14, gapMin: 6, whole: 60, opened: 40 };

/** Fewer heartbeats wait for the next fold, so that they do not break up an exchange. */
const foldMin = 8;
const broadcastMs = 1;

function isBroadcast({ kind, steps }: Row, { event, fate, isSplit, timeMs }: Step): boolean {
  const isCopy = (other: Step): boolean =>
    other.fate === fate &&
    !other.isSplit &&
    other.event.node === event.node &&
    other.event.to !== event.to &&
    other.event.text === event.text &&
    timeMs - other.timeMs <= broadcastMs;
  return (
    kind === 'step' && fate !== undefined && fate !== 'delayed' && !isSplit && steps.every(isCopy)
  );
}

export class SequenceLayout {
  readonly #steps: readonly Step[];
  readonly #open = new Set<Step>();
  /** Open only while the cursor is near. */
  #visited = new Set<Step>();

  /** `failureMs`: when the failure showed. Without it and without evidence, shows the start. */
  constructor(steps: readonly Step[], failureMs = Number.NEGATIVE_INFINITY) {
    this.#steps = steps;
    const plain = steps.filter(({ isFolded }) => !isFolded);
    const keys = plain.flatMap(({ isKey }, at) => (isKey ? at : []));
    const failure = plain.findLastIndex(({ timeMs }) => timeMs <= failureMs);
    const last = Math.max(failure, keys.at(-1) ?? -1);
    const ranges = keys.map((at) => [at - context.before, at + context.after] as const);
    if (last === -1) ranges.push([0, context.opened]);
    else if (last < context.whole) ranges.push([0, last + context.after]);
    else ranges.push([failure - context.beforeLast, failure + context.after]);
    let next = 0;
    for (const [from, to] of ranges.sort(([a], [b]) => a - b)) {
      const start = from - next < context.gapMin ? next : from;
      for (const step of plain.slice(start, to + 1)) this.#open.add(step);
      next = Math.max(next, to + 1);
    }
  }

  /** Shows the first or the last steps of a gap or a fold, and returns the first of these. */
  open({ kind, steps }: Row, side: 'first' | 'last' = 'first'): Step | undefined {
    const hidden = kind === 'fold' ? steps : steps.filter(({ isFolded }) => !isFolded);
    const shown =
      side === 'first' ? hidden.slice(0, context.opened) : hidden.slice(-context.opened);
    for (const step of shown) this.#open.add(step);
    return shown[0];
  }

  isOpen(step: Step): boolean {
    return this.#open.has(step) || this.#visited.has(step);
  }

  /** The step of this event at this time, or else the last one until then. */
  stepAt(timeMs: number, event?: RunEvent): Step | undefined {
    const steps = this.#steps;
    const end = partitionPoint(steps.length, (i) => (steps[i] as Step).timeMs <= timeMs + 1e-6);
    const own = steps.slice(Math.max(0, end - context.whole), end);
    return own.findLast((step) => step.event === event) ?? own.at(-1) ?? steps[0];
  }

  /** Shows a step and its neighbours, in place of those of the previous visit. */
  visit(step: Step): void {
    const at = this.#steps.indexOf(step);
    this.#visited = new Set(this.#steps.slice(Math.max(0, at - foldMin), at + foldMin));
  }

  /** Every step is in exactly one row. */
  rows(): Row[] {
    const rows: Row[] = [];
    let folded: Step[] = [];
    for (const step of this.#steps) {
      const last = rows.at(-1);
      if (this.isOpen(step)) {
        const isTurn = step.fate === undefined && step.event.kind !== 'operation';
        if (last !== undefined && isBroadcast(last, step)) last.steps.push(step);
        else {
          if (folded.length >= (isTurn ? 1 : foldMin))
            rows.push({ kind: 'fold', steps: folded.splice(0) });
          rows.push({ kind: 'step', steps: [step] });
        }
      } else if (last?.kind === 'gap') last.steps.push(step);
      else {
        folded.push(step);
        if (step.isFolded) continue;
        rows.push({ kind: 'gap', steps: folded });
        folded = [];
      }
    }
    return folded.length > 0 ? [...rows, { kind: 'fold', steps: folded }] : rows;
  }
}
