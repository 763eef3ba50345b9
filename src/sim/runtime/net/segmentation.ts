/**
 * Chooses the short reads and writes of one direction of a connection. An event for every segment
 * would make large messages costly, so a write is cut at no more than one segment boundary.
 */

import { happens, mix } from '../../mix.ts';

/** The maximum segment sizes of IPv4 by default, and of Ethernet with timestamps. */
export const usualSegmentBytes = [536, 1448] as const;

/** Between the two parts: the time of one segment at 1 Gbit/s. */
export const segmentGapNs = 12_000;

const shortReads = { share: 0.5, salt: 101 };
const shortWrites = { share: 0.25, salt: 102 };
const placeSalt = 103;

export class Segmentation {
  /** Decided in advance, because the results of a native program's writes are predicted. */
  mayWriteShort: boolean;
  readonly segmentBytes: number;
  #hasLongWrites = false;
  #bits: number;

  constructor(segmentBytes: number, key: number) {
    this.segmentBytes = segmentBytes;
    this.#bits = key;
    this.mayWriteShort = happens(shortWrites.share, key, shortWrites.salt);
  }

  /** How much of a non-blocking write is accepted. */
  accepted(length: number): number {
    return this.mayWriteShort ? this.#cut(length) : length;
  }

  /** Registers a write, and returns how much of it arrives ahead of the rest. */
  write(length: number, bits: number): number {
    this.#bits = bits;
    this.#hasLongWrites ||= length >= this.segmentBytes;
    this.mayWriteShort = this.#hasLongWrites && happens(shortWrites.share, bits, shortWrites.salt);
    return happens(shortReads.share, bits, shortReads.salt) ? this.#cut(length) : length;
  }

  #cut(length: number): number {
    const boundaries = Math.ceil(length / this.segmentBytes) - 1;
    if (boundaries <= 0) return length;
    return (1 + (mix(this.#bits, placeSalt) % boundaries)) * this.segmentBytes;
  }
}
