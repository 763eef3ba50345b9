/** Finds a JSON object or array in a stream. */

import { parseJson } from '#reports/trace/message-text';
import type { ReadFrame } from './frame.ts';

const [quote, backslash, openBrace, closeBrace, openBracket, closeBracket, tab] =
  Buffer.from('"\\{}[]\t');

/** Separators, and then a decimal length or a word that names the message. */
const lead =
  /^[\s,]*(?:Content-Length: \d+\r\n\r\n|\d+[:#\s]{0,2}|([a-z][\w.-]*)[ :|\t])?(?=[{[])/i;
const leadBytesMax = 64;

/** Beyond this length, a native search is faster. */
const shortString = 32;

/** The offset of the closing quote, or else the end of the bytes. */
function stringEnd(bytes: Buffer, start: number): number {
  for (let at = start + 1; at < bytes.length; at += 1) {
    if (at > start + shortString) at = bytes.indexOf(quote as number, at);
    if (at === -1) break;
    if (bytes[at] !== quote) continue;
    let escapes = 0;
    while (bytes[at - 1 - escapes] === backslash) escapes += 1;
    if (escapes % 2 === 0) return at;
  }
  return bytes.length;
}

function valueEnd(bytes: Buffer, start: number): number | undefined {
  let depth = 0;
  for (let at = start; at < bytes.length; at += 1) {
    const byte = bytes[at] as number;
    if (byte < (tab as number)) return undefined;
    if (byte === quote) at = stringEnd(bytes, at);
    else if (byte === openBrace || byte === openBracket) depth += 1;
    else if ((byte === closeBrace || byte === closeBracket) && --depth === 0) return at + 1;
  }
  return undefined;
}

/** Whether an object begins after at most a tag and a length, and has not ended. */
export function isUnfinishedJson(bytes: Buffer): boolean {
  const start = bytes.subarray(0, 16).indexOf('{"');
  return start >= 0 && valueEnd(bytes, start) === undefined && !bytes.includes(0, start);
}

/**
 * Reads a JSON value as a frame, with the name that may precede it and the newline that may follow.
 */
export const jsonAt: ReadFrame = (bytes, at) => {
  const [skipped, name] = lead.exec(bytes.toString('latin1', at, at + leadBytesMax)) ?? [];
  if (skipped === undefined) return undefined;
  const end = valueEnd(bytes, at + skipped.length);
  if (end === undefined) return undefined;
  const payload = bytes.subarray(at + skipped.length, end);
  const value = parseJson(payload.toString());
  // A receiver of lines has the message only with its newline.
  const [newline = ''] = /^\r?\n/.exec(bytes.toString('latin1', end, end + 2)) ?? [];
  return value === undefined ? undefined : { end: end + newline.length, payload, value, name };
};
