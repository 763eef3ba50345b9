/**
 * Orders events with equal timestamps (a tick). A coarse clock cannot order them, so they count as
 * concurrent: invocations go before completions, except that each process keeps its program order.
 *
 *     tick 5: process 0 completes A, then invokes B; process 1 completes C
 *     order:  complete A, invoke B, complete C      A precedes B, and C overlaps both
 *
 * If two processes each start a new operation within one tick, no sequence of events expresses only
 * "A before B and C before D". The chosen order is then too strict, and `loosenings` yields sound
 * relaxations.
 */

import type { History, Operation } from './operation.ts';
import type { Source } from './source.ts';

/** A mutable operation, used while reading. */
export type Draft = { -readonly [Field in keyof Operation]: Operation[Field] } & {
  /** The time in the file, if that contradicts the order of the lines and may be the truth. */
  recordedTime?: number;
};

/** The ranges [start, end) of two or more events with the same time. */
function* ticksOf(history: History): Generator<readonly [number, number]> {
  let start = 0;
  for (let i = 1; i <= history.length; i += 1) {
    if (i < history.length && history[i]?.time === history[start]?.time) continue;
    if (i - start > 1) yield [start, i];
    start = i;
  }
}

interface Located {
  readonly op: Draft;
  readonly line: number;
}

/** What one process does in a tick. */
interface ProcessEvents {
  last: Located;
  /** The invocation that follows a completion. */
  readonly next: Map<Located, Located>;
}

/**
 * Orders a tick's events, and lists the processes that completed one operation and invoked another.
 * Undefined if a process's events do not alternate.
 */
function arranged(
  tick: readonly Located[],
): { order: Located[]; continuing: number[] } | undefined {
  const byProcess = new Map<number, ProcessEvents>();
  const first: Located[] = [];
  for (const event of tick) {
    const { process, type } = event.op;
    if (process === 'nemesis') {
      first.push(event);
      continue;
    }
    const own = byProcess.get(process);
    if (own === undefined) {
      byProcess.set(process, { last: event, next: new Map() });
      if (type === 'invoke') first.push(event);
      continue;
    }
    if ((own.last.op.type === 'invoke') === (type === 'invoke')) return undefined;
    if (type === 'invoke') own.next.set(own.last, event);
    own.last = event;
  }
  const between: Located[] = [];
  const last: Located[] = [];
  for (const event of tick) {
    const { process, type } = event.op;
    if (process === 'nemesis' || type === 'invoke') continue;
    const next = byProcess.get(process)?.next.get(event);
    if (next === undefined) last.push(event);
    else between.push(event, next);
  }
  const continuing = [...byProcess]
    .filter(([, { next }]) => next.size > 0)
    .map(([process]) => process);
  return { order: [...first, ...between, ...last], continuing };
}

const located = (
  history: readonly Draft[],
  lines: readonly number[],
  start: number,
  end: number,
): readonly Located[] =>
  history.slice(start, end).map((op, i): Located => ({ op, line: lines[start + i] ?? 0 }));

/** A tick whose event order adds constraints that the timestamps do not justify. */
export interface CoarseTick {
  readonly time: number;
  readonly line: number;
}

/**
 * Reorders each tick in place, along with `lines`, to impose the fewest constraints. Returns the
 * first tick that is still over-constrained.
 */
export function arrangeTicks(history: Draft[], lines: number[]): CoarseTick | undefined {
  let coarse: CoarseTick | undefined;
  for (const [start, end] of ticksOf(history)) {
    const tick = located(history, lines, start, end);
    const found = arranged(tick);
    if (found === undefined) continue;
    for (const [i, { op, line }] of found.order.entries()) {
      op.index = start + i;
      history[start + i] = op;
      lines[start + i] = line;
    }
    if (found.continuing.length > 1)
      coarse ??= { time: tick[0]?.op.time ?? 0, line: tick[0]?.line ?? 0 };
  }
  return coarse;
}

/** The times of the over-constrained ticks, and the processes involved. */
function coarseTicks({ history, lines = [] }: Source & { readonly history: History }) {
  const times = new Set<number>();
  const processes = new Set<number>();
  for (const [start, end] of ticksOf(history)) {
    const { continuing = [] } = arranged(located([...history], lines, start, end)) ?? {};
    if (continuing.length < 2) continue;
    times.add(history[start]?.time ?? 0);
    for (const process of continuing) processes.add(process);
  }
  return { times, processes };
}

/**
 * Drops program order within these ticks by moving each following operation to a new process,
 * except for the process `kept`.
 */
function withSplitProcesses(
  history: History,
  times: ReadonlySet<number>,
  kept: number | undefined,
): Draft[] {
  let last = history.reduce(
    (most, { process }) => (process === 'nemesis' ? most : Math.max(most, process)),
    -1,
  );
  const aliases = new Map<number, { process: number; completedAt: number }>();
  return history.map((op): Draft => {
    if (op.process === 'nemesis' || op.process === kept) return { ...op };
    const alias = aliases.get(op.process) ?? { process: op.process, completedAt: -1 };
    aliases.set(op.process, alias);
    if (op.type !== 'invoke') {
      alias.completedAt = op.time;
    } else if (alias.completedAt === op.time && times.has(op.time)) {
      last += 1;
      alias.process = last;
    }
    if (alias.process === op.process) return { ...op };
    return { processName: String(op.process), ...op, process: alias.process };
  });
}

/** Each kept process costs another check. Beyond this many, the verdict stays inconclusive. */
const maxKept = 16;

/**
 * Yields relaxations of a history with tied timestamps: first without program order inside
 * ambiguous ticks, then keeping that of one process at a time. A violation in any of them holds
 * however the ties are ordered.
 */
export function* loosenings<Read extends Source & { readonly history: History }>(
  read: Read,
): Generator<Read> {
  const { times, processes } = coarseTicks(read);
  for (const kept of [undefined, ...[...processes].slice(0, maxKept)]) {
    const history = withSplitProcesses(read.history, times, kept);
    const lines = [...(read.lines ?? [])];
    arrangeTicks(history, lines);
    yield { ...read, history, lines };
  }
}
