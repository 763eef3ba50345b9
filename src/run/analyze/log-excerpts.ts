/** Reads the parts of a node's log that surround its crashes, in bounded memory. */

import { stripVTControlCharacters } from 'node:util';
import type { NodeLog } from '#checkers/checker';

/** Lines that are read on each side of a match. Java prints up to 1024 frames. */
const contextLines = 1100;
const lineLengthMax = 1000;

/** Consecutive lines of a node's log. */
export interface Excerpt {
  readonly lines: string[];
  /** The number of its first line. */
  readonly first: number;
}

/** One excerpt for each run of nearby lines. `numbers` must ascend. */
export async function excerptsAround(
  log: NodeLog | undefined,
  numbers: readonly number[],
): Promise<readonly Excerpt[]> {
  const excerpts: Excerpt[] = [];
  let next = 0;
  await log?.((text, number) => {
    while ((numbers[next] ?? Infinity) + contextLines < number) next += 1;
    if (number < (numbers[next] ?? Infinity) - contextLines) return next < numbers.length;
    let last = excerpts.at(-1);
    if (last === undefined || number - last.first - last.lines.length > contextLines) {
      last = { first: number, lines: [] };
      excerpts.push(last);
    }
    while (last.lines.length < number - last.first) last.lines.push('');
    last.lines.push(stripVTControlCharacters(text.slice(0, lineLengthMax)).trimEnd());
    return true;
  });
  return excerpts;
}

/**
 * The log up to an exit, whose `error` ends with the lines that the process printed last. Without
 * such lines, the end of the log.
 */
export async function excerptBefore(log: NodeLog | undefined, error: string): Promise<Excerpt> {
  let [last, quoted, best, end] = [0, 0, 1, 0];
  await log?.((text, number) => {
    const line = `; ${text.slice(0, lineLengthMax)}`;
    last = number;
    quoted = error.includes(line) ? quoted + 1 : 0;
    if (quoted >= best && error.endsWith(line)) [best, end] = [quoted, number];
    return true;
  });
  const [{ lines, first } = { lines: [], first: 1 }] = await excerptsAround(log, [end || last]);
  return { lines: lines.slice(0, (end || last) - first + 1), first };
}
