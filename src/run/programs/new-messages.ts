/**
 * Recognizes the first message of each shape, for the trigger `message: new`. A shape approximates
 * the type of a message in any wire format, so it needs no mapping and no decoder. A poor
 * approximation only aims a fault less well.
 */

/** A type's name is near the start, and later fields vary with the client's command. */
const prefix = { bytes: 128, letters: 32 };

/** A write with fewer letters is binary. Its length then tells most small messages apart. */
const lettersMin = 8;
const lengthMax = 64;

/** Bounds the memory for a format in which every message begins with a random ID. */
const shapesMax = 1000;

const isLetter = (byte: number): boolean => (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7a;

/** Returns the first letters of a write, which omit its terms and indices, or else its length. */
function shapeOf(bytes: Uint8Array): string | number {
  const letters: number[] = [];
  const end = Math.min(bytes.length, prefix.bytes);
  for (let at = 0; at < end && letters.length < prefix.letters; at += 1)
    if (isLetter(bytes[at] as number)) letters.push(bytes[at] as number);
  return letters.length < lettersMin
    ? Math.min(bytes.length, lengthMax)
    : String.fromCharCode(...letters);
}

/** Returns a function that tells whether no earlier write between nodes had this one's shape. */
export function newMessageTest(): (bytes: Uint8Array) => boolean {
  const seen = new Set<string | number>();
  return (bytes) => seen.size < shapesMax && seen.size < seen.add(shapeOf(bytes)).size;
}
