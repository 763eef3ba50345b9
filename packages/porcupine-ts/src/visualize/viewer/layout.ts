/**
 * Computes a partition's layout without the DOM: lanes, axis positions and linearization points.
 */

import type { AnnotationData, PartData } from '../page-data.ts';

/** `order` spaces events evenly, so that no operation is too short to see. `time` is to scale. */
export type Axis = 'order' | 'time';

export interface Lane {
  /** False for the extra lanes of a client with concurrent operations. */
  readonly isFirst: boolean;
  /** From left to right, without overlap. An indeterminate operation is clipped at the next one. */
  readonly operations: readonly number[];
}

export interface Layout {
  readonly lanes: readonly Lane[];
  readonly laneOf: Int32Array;
  readonly start: Float64Array;
  /** Infinity for an indeterminate operation. */
  readonly end: Float64Array;
  /** Like `end`, but an indeterminate operation ends at the next bar in its lane. */
  readonly barEnd: Float64Array;
  /** The axis goes from 0 to this. */
  readonly width: number;
  /** An annotation's range on the axis. */
  readonly place: (annotation: AnnotationData) => { readonly from: number; readonly to: number };
}

/** The ranks of the calls and returns among all events, and the times of those events. */
function spans(part: PartData): { start: Float64Array; end: Float64Array; times: Float64Array } {
  const n = part.call.length;
  const ends = part.return.flatMap((time, op) => (time === null ? [] : [op]));
  // Calls before returns at the same time: intervals are closed.
  const events = [
    ...part.call.map((time, op) => ({ time, op, isReturn: false })),
    ...ends.map((op) => ({ time: part.return[op] ?? 0, op, isReturn: true })),
  ].sort((a, b) => a.time - b.time || Number(a.isReturn) - Number(b.isReturn));
  const start = new Float64Array(n);
  const end = new Float64Array(n).fill(Infinity);
  const times = new Float64Array(events.length);
  for (const [rank, { time, op, isReturn }] of events.entries()) {
    if (isReturn) end[op] = rank;
    else start[op] = rank;
    times[rank] = time;
  }
  return { start, end, times };
}

/** How many of the sorted times are smaller. */
function countBelow(times: Float64Array, time: number): number {
  let low = 0;
  let high = times.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((times[middle] ?? 0) < time) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** More events than this between two of a conflict are folded into the space of this many. */
const gapMax = 6;

/** The room after the call of a conflicting operation, for its label. */
const labelRoom = 6;

/**
 * The position of each event, and then the end of the axis. Events are evenly spaced, except that
 * a conflict is drawn so that all of it fits on the screen, however far apart its operations are.
 */
function eventPositions(
  part: PartData,
  { start, end, times }: ReturnType<typeof spans>,
): Float64Array {
  const widths = new Float64Array(times.length).fill(1);
  const ranks = part.conflict
    .flatMap((op) => [start[op] ?? 0, end[op] ?? 0])
    .filter(Number.isFinite)
    .sort((a, b) => a - b);
  for (const [nth, to] of ranks.entries()) {
    const from = ranks[nth - 1] ?? to;
    if (to - from > gapMax) widths.fill(gapMax / (to - from), from, to);
  }
  for (const op of part.conflict) widths[start[op] ?? 0] = labelRoom;
  const positions = new Float64Array(times.length + 1);
  for (const [rank, width] of widths.entries())
    positions[rank + 1] = (positions[rank] ?? 0) + width;
  return positions;
}

function byOrder(part: PartData): Omit<Layout, 'lanes' | 'laneOf' | 'barEnd'> {
  const ranked = spans(part);
  const positions = eventPositions(part, ranked);
  const width = Math.max(1, positions.at(-1) ?? 0);
  const placed = (rank: number): number => (positions[rank] ?? Infinity) + 0.5;
  const at = (time: number | null): number =>
    time === null ? width : (positions[countBelow(ranked.times, time)] ?? width);
  return {
    start: ranked.start.map(placed),
    end: ranked.end.map(placed),
    width,
    place: (note) => ({ from: at(note.start), to: at(note.end) }),
  };
}

function byTime(part: PartData): Omit<Layout, 'lanes' | 'laneOf' | 'barEnd'> {
  const called = part.calledAt ?? part.call;
  const returned = part.returnedAt ?? part.return;
  let first = Infinity;
  let last = -Infinity;
  for (const [op, time] of called.entries()) {
    first = Math.min(first, time);
    last = Math.max(last, returned[op] ?? time);
  }
  if (called.length === 0) [first, last] = [0, 1];
  const width = last > first ? last - first : 1;
  const clamp = (time: number): number => Math.min(width, Math.max(0, time - first));
  return {
    start: Float64Array.from(called, (time) => time - first),
    end: Float64Array.from(returned, (time) => (time === null ? Infinity : time - first)),
    width,
    place: (note) => {
      const end = note.endedAt === undefined ? note.end : note.endedAt;
      return { from: clamp(note.startedAt ?? note.start), to: end === null ? width : clamp(end) };
    },
  };
}

/** With more clients than this, new ones reuse the lanes of finished ones. */
const clientLanesMax = 24;

/** With more lanes than a small screen shows, those of a conflict come first. */
const lanesOnScreen = 6;

interface OpenLane {
  /** The lane's current client. */
  client: number;
  readonly isFirst: boolean;
  /** The return of its last operation, or the call if that is indeterminate. */
  busyUntil: number;
  readonly operations: number[];
}

/** The time of each client's last event. */
function lastEventTimes(part: PartData): ReadonlyMap<number, number> {
  const lastEvent = new Map<number, number>();
  for (const [op, client] of part.client.entries()) {
    const end = part.return[op] ?? part.call[op] ?? 0;
    lastEvent.set(client, Math.max(lastEvent.get(client) ?? -Infinity, end));
  }
  return lastEvent;
}

/** Even a conflict's lanes may not all fit, so that of the illegal operation is at the top. */
function conflictFirst(
  groups: readonly OpenLane[][],
  { conflict, blocked }: PartData,
): OpenLane[][] {
  const conflicting = new Set(conflict);
  const rankOf = (group: readonly OpenLane[]): number => {
    const own = group.flatMap(({ operations }) => operations);
    if (blocked !== null && own.includes(blocked)) return 0;
    return own.some((op) => conflicting.has(op)) ? 1 : 2;
  };
  const ranked = Map.groupBy(groups, rankOf);
  return [0, 1, 2].flatMap((rank) => ranked.get(rank) ?? []);
}

/**
 * Assigns lanes to clients in order of appearance, with extra lanes for concurrent operations.
 * Indeterminate operations do not hold a lane, or hundreds of them would need hundreds of lanes.
 */
function lanes(part: PartData): Pick<Layout, 'lanes' | 'laneOf'> {
  const lastEvent = lastEventTimes(part);
  const isCrowded = lastEvent.size > clientLanesMax;
  const byClient = new Map<number, OpenLane[]>();
  const laneOf = new Int32Array(part.client.length);
  const all: OpenLane[] = [];
  const free = (client: number, call: number): OpenLane | undefined => {
    if (!isCrowded || byClient.has(client)) return undefined;
    const lane = all.find((one) => (lastEvent.get(one.client) ?? 0) < call);
    if (lane === undefined) return undefined;
    byClient.delete(lane.client);
    lane.client = client;
    return lane;
  };
  for (const [op, client] of part.client.entries()) {
    const call = part.call[op] ?? 0;
    const own = byClient.get(client) ?? [];
    let lane = own.find(({ busyUntil }) => busyUntil <= call) ?? free(client, call);
    if (lane === undefined) {
      lane = { client, isFirst: isCrowded || own.length === 0, busyUntil: 0, operations: [] };
      all.push(lane);
    }
    if (!own.includes(lane)) own.push(lane);
    byClient.set(client, own);
    lane.busyUntil = part.return[op] ?? call;
    lane.operations.push(op);
  }
  // Keep each client's lanes together.
  const groups = [...Map.groupBy(all, (lane) => (isCrowded ? lane : lane.client)).values()];
  const order = (all.length > lanesOnScreen ? conflictFirst(groups, part) : groups).flat();
  for (const [index, { operations }] of order.entries()) {
    for (const op of operations) laneOf[op] = index;
  }
  return { lanes: order, laneOf };
}

function barEnds(
  part: PartData,
  all: readonly Lane[],
  { start, end }: Pick<Layout, 'start' | 'end'>,
): Float64Array {
  const bars = end.slice();
  for (const { operations } of all) {
    for (const [nth, op] of operations.entries()) {
      const next = operations[nth + 1];
      if (part.return[op] === null && next !== undefined) bars[op] = start[next] ?? Infinity;
    }
  }
  return bars;
}

export function layout(part: PartData, axis: Axis): Layout {
  const laid = lanes(part);
  const placed = axis === 'order' ? byOrder(part) : byTime(part);
  return { ...laid, ...placed, barEnd: barEnds(part, laid.lanes, placed) };
}

/**
 * Chooses non-decreasing linearization points inside the operations' intervals. Points that would
 * coincide are spread over their common interval.
 */
export function moments(
  order: readonly number[],
  { start, end, width }: Pick<Layout, 'start' | 'end' | 'width'>,
): Float64Array<ArrayBuffer> {
  const at = new Float64Array(order.length);
  let latest = 0;
  for (const [step, op] of order.entries()) {
    latest = Math.max(latest, start[op] ?? 0);
    at[step] = latest;
  }
  for (let from = 0; from < order.length;) {
    const moment = at[from] ?? 0;
    let to = from;
    let room = width;
    while (to < order.length && at[to] === moment) {
      room = Math.min(room, end[order[to] as number] ?? width);
      to += 1;
    }
    if (to < order.length) room = Math.min(room, at[to] ?? width);
    const share = Math.max(0, room - moment) / (to - from);
    for (let step = from; step < to; step += 1) at[step] = moment + share * (step - from + 0.5);
    from = to;
  }
  return at;
}
