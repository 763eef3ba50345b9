/** The stderr of client programs, as a log file and in messages. */

import { createWriteStream, type WriteStream } from 'node:fs';
import { limits } from '../../cluster/limits.ts';

/** How many characters are kept for messages. */
export const stderrKept = 16_000;

/** Java and JavaScript print these after the exception, which they would push out of a quotation. */
const stackFrame = /^(?:n\d+: )?\s+at /;

/** The last lines, to append to a message. */
export function quotedStderr(stderr: string): string {
  if (stderr.trim() === '') return '';
  const lines = stderr
    .trimEnd()
    .split(/\r?\n/)
    .filter((line) => !stackFrame.test(line))
    .slice(-limits.logTailLines);
  return `\nIts stderr ends:${lines.map((line) => `\n    ${line}`).join('')}`;
}

export interface StderrLog extends AsyncDisposable {
  /** `node` is the one that the process talks to. */
  readonly add: (node: string, line: string) => void;
  tail(): string;
}

/** The file is created with its first line. It is only a diagnostic, so a failure to write it is ignored. */
export function stderrLog(path: string): StderrLog {
  let file: WriteStream | undefined;
  let tail = '';
  return {
    add(node, line) {
      file ??= createWriteStream(path, { flags: 'a' }).on('error', () => undefined);
      file.write(`${node}: ${line}\n`);
      tail = `${tail}${node}: ${line}\n`.slice(-stderrKept);
    },
    tail: () => quotedStderr(tail),
    [Symbol.asyncDispose]: () =>
      new Promise((resolve) => (file ? file.close(() => resolve()) : resolve())),
  };
}
