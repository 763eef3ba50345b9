/** 64-bit words as numbers, without the cost of BigInt. */

const highMax = 2 ** 21 - 1;

/** Beyond 2^53 the value saturates, but keeps its low 32 bits. */
export function joinWord(low: number, high: number): number {
  if (high === low >> 31) return low;
  return Math.max(-highMax, Math.min(highMax, high)) * 2 ** 32 + (low >>> 0);
}

export const getWord = (bytes: Buffer, at: number): number =>
  joinWord(bytes.readInt32LE(at), bytes.readInt32LE(at + 4));

export function setWord(bytes: Buffer, at: number, value: number): void {
  bytes.writeInt32LE(value | 0, at);
  bytes.writeInt32LE(Math.floor(value / 2 ** 32) | 0, at + 4);
}

/** A struct of 64-bit fields. */
export function words(...values: readonly number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (const [i, value] of values.entries()) setWord(bytes, 8 * i, value);
  return bytes;
}
