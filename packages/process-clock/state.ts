/** Encodes and decodes `struct state` of `blob/state.h`, the clock state in a patched process. */

import { big64, struct, u8 } from '../struct-layout/struct.ts';
import type { LinearClock } from './line.ts';

/**
 * A process's wall clock (CLOCK_REALTIME and variants) and monotonic clock (CLOCK_MONOTONIC and
 * variants).
 */
export interface Clocks {
  readonly wall: LinearClock;
  readonly monotonic: LinearClock;
}

const line = struct({ sinceNs: big64, shownNs: big64, rateBefore: big64, rate: big64 });
const clocks = struct({ wall: line, monotonic: line });
const state = struct({ sequence: u8, even: clocks, odd: clocks });

export const stateBytes = state.sizeof;

/** The state is double-buffered: the sequence number's low bit selects the active buffer. */
export const clocksOffset = (sequence: number): number =>
  (sequence & 1 ? state.odd : state.even).offset;

export const nextSequence = (sequence: number): number => (sequence + 1) & 0xff;

export const encodeClocks = (lines: Clocks): Buffer => clocks.encode(lines);

/** An initial state with these clocks. */
export const encodeState = (lines: Clocks): Buffer => state.encode({ even: lines });

/** The sequence number and the active clocks. Throws RangeError if the buffer is too short. */
export function decodeState(bytes: Buffer): { readonly sequence: number; readonly lines: Clocks } {
  const sequence = state.sequence.get(bytes);
  return { sequence, lines: clocks.decode(bytes, clocksOffset(sequence)) };
}
