/**
 * Reads the text files that users write by hand: schedules, scenarios, adapters and budgets.
 * Histories are streamed by `porcupine-ts`.
 */

import { isUtf8 } from 'node:buffer';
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

/** The 1-based line of a position in a text. */
export const lineAt = (text: string, position: number): number =>
  text.slice(0, position).split('\n').length;

/**
 * Decodes UTF-8, without a byte order mark. Throws RangeError with the first line that is something
 * else. A zero byte counts as such, because it is the only sign of UTF-16 without a mark.
 */
export function utf8Text(bytes: Uint8Array): string {
  const text = new TextDecoder().decode(bytes);
  if (isUtf8(bytes) && !bytes.includes(0)) return text;
  const line = lineAt(text, text.replaceAll('\0', '\ufffd').indexOf('\ufffd'));
  throw new RangeError(
    `line ${line} is not UTF-8 text. Save the file as UTF-8, or convert it with iconv`,
  );
}

/**
 * Returns the text of a UTF-8 file, with `\n` line endings. `what` names the file in errors, such
 * as `the schedule`. Throws BadInput.
 */
export function readUserText(path: string, what: string): string {
  const refusal = (why: string, cause?: unknown): BadInput =>
    new BadInput(`cannot read ${what} ${path}: ${why}.`, { cause });
  const limit = maxFileMiB * 2 ** 20;
  let text: string;
  try {
    const bytes = firstBytes(path, limit + 1);
    if (bytes.length > limit)
      throw new RangeError(`it is larger than the limit of ${maxFileMiB} MiB`);
    text = utf8Text(bytes).replace(/\r\n?/g, '\n');
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw refusal(causes.get(code) ?? message, error);
  }
  const [before] = /^\s*(?=```|~~~)/.exec(text) ?? [];
  if (before !== undefined) {
    const line = lineAt(text, before.length);
    throw refusal(`line ${line} is a Markdown code fence. Remove it and the closing fence`);
  }
  return text;
}
