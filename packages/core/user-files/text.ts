/**
 * Reads the text files that users write by hand: schedules, scenarios, adapters and budgets.
 * Histories are streamed by `porcupine-ts`.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { BadInput } from '../errors.ts';

/** The largest file that is read, in MiB. */
export const maxFileMiB = 16;

const causes: ReadonlyMap<unknown, string> = new Map([
  ['ENOENT', 'there is no such file'],
  ['EISDIR', 'it is a directory'],
  ['EACCES', 'this user has no permission to read it'],
]);

/** At most `limit` bytes. Pipes have no size to check beforehand. */
function firstBytes(path: string, limit: number): Uint8Array {
  const descriptor = openSync(path, 'r');
  try {
    // Allocating the limit at once would force a full garbage collection every few files.
    let bytes = Buffer.allocUnsafe(Math.min(limit, 2 ** 14));
    let length = 0;
    for (let read = -1; read !== 0 && length < limit; length += read) {
      if (length === bytes.length) bytes = Buffer.concat([bytes], Math.min(limit, 4 * length));
      read = readSync(descriptor, bytes, length, bytes.length - length, null);
    }
    return bytes.subarray(0, length);
  } finally {
    closeSync(descriptor);
  }
}

/** From the byte order mark, or from the zero bytes that UTF-16 has in ASCII characters. */
export function encodingOf([a, b, c, d]: Uint8Array): string {
  if (a === 0 && b === 0) return 'UTF-32';
  if (c === 0 && d === 0) return 'UTF-32';
  if ((a === 0xff && b === 0xfe) || b === 0) return 'UTF-16LE';
  if ((a === 0xfe && b === 0xff) || a === 0) return 'UTF-16BE';
  return 'UTF-8';
}

/** The 1-based line of a position in a text. */
export const lineAt = (text: string, position: number): number =>
  text.slice(0, position).split('\n').length;

/**
 * The text of a UTF-8 or UTF-16 file, without a byte order mark and with `\n` line endings. `what`
 * names the file in errors, such as `the schedule`. Throws BadInput.
 *
 * Bytes of a legacy encoding are tolerated in lines that are `#` comments, where they cannot change
 * a value.
 */
export function readUserText(path: string, what: string): string {
  const refusal = (why: string, cause?: unknown): BadInput =>
    new BadInput(`cannot read ${what} ${path}: ${why}.`, { cause });
  const limit = maxFileMiB * 2 ** 20;
  let bytes: Uint8Array;
  try {
    bytes = firstBytes(path, limit + 1);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw refusal(causes.get(code) ?? message, error);
  }
  if (bytes.length > limit) throw refusal(`it is larger than the limit of ${maxFileMiB} MiB`);
  const encoding = encodingOf(bytes);
  if (encoding === 'UTF-32') throw refusal('it is binary or UTF-32. Save it as UTF-8');
  const text = new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n');
  const [before] = /^\s*(?=```|~~~)/.exec(text) ?? [];
  if (before !== undefined) {
    const line = lineAt(text, before.length);
    throw refusal(`line ${line} is a Markdown code fence. Remove it and the closing fence`);
  }
  if (isValid(bytes, encoding)) return text;
  const line = text.split('\n').findIndex((one) => one.includes('\ufffd') && !/^\s*#/.test(one));
  if (line < 0) return text;
  throw refusal(`line ${line + 1} is not valid ${encoding}. Save the file as UTF-8`);
}

function isValid(bytes: Uint8Array, encoding: string): boolean {
  try {
    new TextDecoder(encoding, { fatal: true }).decode(bytes);
    return true;
  } catch {
    return false;
  }
}
