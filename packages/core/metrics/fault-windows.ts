/**
 * Recovers the faults from the nemesis operations in a history, so that a run can be analyzed again
 * from its folder alone:
 *
 *       invoke kill | info kill (outcome, resolved) ........ invoke heal-kill | info heal-kill
 *                     startNs                                                  endNs
 */

import { fieldOf } from '../fields.ts';
import { remarksIn } from '../history/long.ts';
import type { History, Operation } from '../history/operation.ts';
import { isObservation } from '../observation.ts';
import type { AffectedLinks, PlayedFault } from './connectivity.ts';
import type { FaultWindow, StrikeWindow } from './faults.ts';
import type { FaultFigures } from './types.ts';
import type { Span } from './waits.ts';

const healing = 'heal-';

const text = (value: unknown, otherwise: string): string =>
  typeof value === 'string' ? value : otherwise;

const names = (value: unknown): readonly string[] =>
  Array.isArray(value) ? value.filter((item) => typeof item === 'string') : [];

/**
 * An unrecognized outcome counts as failed: missing a fault in the metrics is better than inventing
 * one.
 */
function outcomeOf(value: unknown): FaultFigures['outcome'] {
  const kind = fieldOf(value, 'kind');
  if (kind === 'installed') return { kind };
  if (kind === 'skipped' || kind === 'aborted')
    return { kind, reason: text(fieldOf(value, 'reason'), 'no reason recorded') };
  return { kind: 'failed', error: text(fieldOf(value, 'error'), 'no outcome recorded') };
}

/** The nodes that are permanently lost, from the history's `node-lost` operations. */
const givenUpIn = (history: History): readonly string[] => [
  ...new Set(
    remarksIn(history).flatMap(({ f, node }) =>
      f === 'node-lost' && node !== undefined ? [node] : [],
    ),
  ),
];

/** The per-node effects that the nemesis recorded when it healed the fault. */
const strikesIn = (healing: Operation | undefined): readonly StrikeWindow[] => {
  const strikes = fieldOf(healing?.value, 'strikes');
  if (!Array.isArray(strikes)) return [];
  return strikes.flatMap((strike: unknown) => {
    const [startNs, endNs] = [fieldOf(strike, 'startNs'), fieldOf(strike, 'endNs')];
    if (typeof startNs !== 'number' || typeof endNs !== 'number') return [];
    const outcome = fieldOf(strike, 'outcome');
    return [
      {
        kind: text(fieldOf(strike, 'kind'), '?'),
        node: text(fieldOf(strike, 'node'), '?'),
        startNs,
        endNs,
        ...(typeof outcome === 'string' && { outcome }),
      },
    ];
  });
};

/**
 * An upgrade is reported when the first node is back, but its effect began when that node went
 * down.
 */
const startOf = (injected: Operation, strikes: readonly StrikeWindow[]): number =>
  Math.min(
    injected.time,
    ...strikes.filter(({ endNs }) => endNs <= injected.time).map(({ startNs }) => startNs),
  );

function diskCallsIn(trigger: unknown): FaultWindow['diskCalls'] {
  const [node, after, before] = ['node', 'after', 'text'].map((name) => fieldOf(trigger, name));
  if (typeof after !== 'string') return undefined;
  return { node: text(node, '?'), after, before: text(before, '?') };
}

function windowOf(
  op: Operation,
  healing: Operation | undefined,
  historyEndNs: number,
  givenUp: readonly string[],
): FaultWindow {
  const parameters = fieldOf(op.value, 'parameters');
  const leader = fieldOf(op.value, 'leader');
  const hit = fieldOf(op.value, 'hit');
  const diskCalls = diskCallsIn(fieldOf(op.value, 'trigger'));
  const strikes = strikesIn(healing);
  const noEffect = fieldOf(fieldOf(healing?.value, 'detail'), 'noEffect');
  const outcome = outcomeOf(fieldOf(op.value, 'outcome'));
  const index = fieldOf(op.value, 'index');
  const observation = fieldOf(healing?.value, 'observation');
  return {
    ...(typeof index === 'number' ? { index } : {}),
    kind: op.f,
    target: text(fieldOf(op.value, 'target'), '?'),
    resolved: names(fieldOf(op.value, 'resolved')),
    ...(hit === undefined ? {} : { hit: names(hit) }),
    ...(typeof leader === 'string' ? { leader } : {}),
    ...(diskCalls && { diskCalls }),
    startNs: startOf(op, strikes),
    endNs: healing?.time ?? ('reason' in outcome ? op.time : historyEndNs),
    ...(strikes.length === 0 ? {} : { strikes }),
    outcome: typeof noEffect === 'string' ? { kind: 'skipped', reason: noEffect } : outcome,
    ...(isObservation(observation) && { observation }),
    ...(parameters === undefined ? {} : { parameters }),
    ...(givenUp.length === 0 ? {} : { givenUp }),
  };
}

/** The analysis of one run asks many times, and a history only grows. */
const latest = new WeakMap<
  History,
  { readonly length: number; readonly last: unknown; readonly windows: readonly FaultWindow[] }
>();

/**
 * One window per injection, in chronological order. It ends at the `info` of its healing, at the
 * end of the history if it was not healed, or at its own start if it was skipped or aborted.
 * Operations without a schedule index (`value.index`) are not faults and are ignored.
 */
export function faultWindowsOf(history: History): FaultWindow[] {
  const known = latest.get(history);
  if (known?.length === history.length && known.last === history.at(-1)) return [...known.windows];
  const windows = windowsIn(history);
  latest.set(history, { length: history.length, last: history.at(-1), windows });
  return [...windows];
}

/**
 * The operations that end injections, and by schedule index those that end healings. A violation
 * ends a history at once. An injection that is still pending then may have caused it, so it ends
 * there as aborted.
 */
function completionsIn(history: History, historyEndNs: number) {
  const healed = new Map<unknown, Operation>();
  const pending = new Map<unknown, Operation>();
  const injected: Operation[] = [];
  for (const op of remarksIn(history)) {
    const place = fieldOf(op.value, 'index');
    if (place === undefined) continue;
    if (op.f.startsWith(healing)) {
      if (op.type === 'info') healed.set(place, op);
    } else if (op.type === 'invoke') pending.set(place, op);
    else if (op.type === 'info') {
      pending.delete(place);
      injected.push(op);
    }
  }
  const outcome = { kind: 'aborted', reason: 'the history ends during its injection' };
  for (const op of pending.values())
    injected.push({ ...op, time: historyEndNs, value: { ...Object(op.value), outcome } });
  return { injected, healed };
}

function windowsIn(history: History): FaultWindow[] {
  const historyEndNs = history.at(-1)?.time ?? 0;
  const givenUp = givenUpIn(history);
  const { injected, healed } = completionsIn(history, historyEndNs);
  const injections = injectionsIn(history);
  return injected.map((op) => {
    const place = fieldOf(op.value, 'index');
    const window = windowOf(op, healed.get(place), historyEndNs, givenUp);
    const begunNs = injections.get(place)?.begunNs ?? window.startNs;
    return begunNs < window.startNs ? { ...window, begunNs } : window;
  });
}

/** By schedule index: when the injection and the healing of each fault began. */
export function injectionsIn(
  history: History,
): ReadonlyMap<unknown, { readonly begunNs: number; readonly healingNs: number }> {
  const found = new Map<unknown, { begunNs: number; healingNs: number }>();
  for (const op of remarksIn(history)) {
    const place = fieldOf(op.value, 'index');
    if (place === undefined || op.type !== 'invoke') continue;
    const own = found.get(place);
    if (own === undefined) found.set(place, { begunNs: op.time, healingNs: Infinity });
    else own.healingNs = op.time;
  }
  return found;
}

/** When the healing of a fault began. On real processes, that is well before it is confirmed. */
export const healingNsOf = (
  { index, endNs }: FaultWindow,
  injections: ReturnType<typeof injectionsIn>,
): number => Math.min(endNs, injections.get(index)?.healingNs ?? endNs);

/** From the start of each healing that leaves no fault in effect, until the next injection. */
export function healedSpans(history: History): Span[] {
  const injections = injectionsIn(history);
  const faults = faultWindowsOf(history)
    .filter(({ outcome }) => outcome.kind === 'installed')
    .map((one) => ({ fromNs: one.begunNs ?? one.startNs, toNs: healingNsOf(one, injections) }))
    .sort((a, b) => a.fromNs - b.fromNs);
  let fromNs = 0;
  return faults.flatMap((fault, i) => {
    fromNs = Math.max(fromNs, fault.toNs);
    const toNs = faults[i + 1]?.fromNs ?? Infinity;
    return fromNs < toNs ? { fromNs, toNs } : [];
  });
}

function affectedIn(injection: unknown): { readonly affected?: AffectedLinks } {
  const affected = fieldOf(injection, 'affected');
  if (affected === undefined) return {};
  const isCut = fieldOf(affected, 'isCut') === true;
  return { affected: { links: names(fieldOf(affected, 'links')), isCut } };
}

/**
 * The fault windows for liveness checks. A fault counts from the *start* of its injection, because
 * it may have had effects from then on. A node that crashed or was lost counts as down for the rest
 * of the run.
 */
export function playedFaultsOf(history: History): PlayedFault[] {
  const injections = new Map<unknown, unknown>();
  const gone: PlayedFault[] = [];
  for (const op of remarksIn(history)) {
    if ((op.f === 'node-exit' || op.f === 'node-lost') && op.node !== undefined) {
      gone.push({
        resolved: [op.node],
        startNs: op.time,
        endNs: Number.POSITIVE_INFINITY,
        outcome: { kind: 'installed' },
      });
    }
    const place = fieldOf(op.value, 'index');
    if (place !== undefined && !op.f.startsWith(healing)) injections.set(place, op.value);
  }
  const windows = faultWindowsOf(history).map((window) => {
    const startNs = window.begunNs ?? window.startNs;
    const value = injections.get(window.index);
    return { ...window, startNs, detail: fieldOf(value, 'detail'), ...affectedIn(value) };
  });
  return [...windows, ...gone];
}
