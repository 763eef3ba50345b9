/** Encodes and decodes `struct state` of `blob/clock.c`, the clock state in a patched process. */

import type { LinearClock } from './line.ts';

/**
 * A process's wall clock (CLOCK_REALTIME and variants) and monotonic clock (CLOCK_MONOTONIC and
 * variants).
 */
export interface Clocks {
  readonly wall: LinearClock;
  readonly monotonic: LinearClock;
}

const lineBytes = 32;
const linesBytes = 2 * lineBytes;
const headBytes = 8;

export const stateBytes = headBytes + 2 * linesBytes;

/** The state is double-buffered: the sequence number's low bit selects the active buffer. */
export const clocksOffset = (sequence: number): number => headBytes + (sequence & 1) * linesBytes;

export const nextSequence = (sequence: number): number => (sequence + 1) & 0xff;

function writeLine(line: LinearClock, to: Buffer, at: number): void {
  to.writeBigInt64LE(line.sinceNs, at);
  to.writeBigInt64LE(line.shownNs, at + 8);
  to.writeBigInt64LE(line.rateBefore, at + 16);
  to.writeBigInt64LE(line.rate, at + 24);
}

const readLine = (from: Buffer, at: number): LinearClock => ({
  sinceNs: from.readBigInt64LE(at),
  shownNs: from.readBigInt64LE(at + 8),
  rateBefore: from.readBigInt64LE(at + 16),
  rate: from.readBigInt64LE(at + 24),
});

export function encodeClocks({ wall, monotonic }: Clocks): Buffer {
  const bytes = Buffer.alloc(linesBytes);
  writeLine(wall, bytes, 0);
  writeLine(monotonic, bytes, lineBytes);
  return bytes;
}

/** An initial state with these clocks. */
export function encodeState(lines: Clocks): Buffer {
  const bytes = Buffer.alloc(stateBytes);
  encodeClocks(lines).copy(bytes, clocksOffset(0));
  return bytes;
}

/** The sequence number and the active clocks. Throws RangeError if the buffer is too short. */
export function decodeState(bytes: Buffer): { readonly sequence: number; readonly lines: Clocks } {
  const sequence = bytes.readUInt8(0);
  const at = clocksOffset(sequence);
  return {
    sequence,
    lines: { wall: readLine(bytes, at), monotonic: readLine(bytes, at + lineBytes) },
  };
}
