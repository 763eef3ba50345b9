/**
 * Assertion lines have no timestamps, so their files are polled and each change of size is recorded
 * with its time.
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { assertionFiles, type Growth } from '#checkers/assertions';

const everyMs = 100;

/**
 * Polls the sizes of the nodes' assertion files, and passes each change as a JSON line to `append`,
 * which must not throw. Returns the function that stops the polling.
 */
export function watchAssertions(
  folder: string,
  nowNs: () => number,
  append: (lines: string) => void,
): () => void {
  const known = new Map<string, number>();
  const poll = (): void => {
    const timeNs = nowNs();
    for (const file of assertionFiles(folder)) {
      const bytes = statSync(join(folder, file), { throwIfNoEntry: false })?.size ?? 0;
      if (bytes === (known.get(file) ?? 0)) continue;
      known.set(file, bytes);
      append(`${JSON.stringify({ timeNs, file, bytes } satisfies Growth)}\n`);
    }
  };
  poll();
  const timer = setInterval(poll, everyMs);
  return () => {
    clearInterval(timer);
    poll();
  };
}
