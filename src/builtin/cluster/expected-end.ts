/** Recognizes exits of a built-in node that an injected fault caused, which are not failures. */

import type { ExpectedExit } from '../../cluster/node-process.ts';
import { fatalMarks, injectedMark } from '../node/error-message.ts';

/** The exit code of a built-in node after it logs a FATAL line. */
const fatalCode = 70;

/**
 * Classifies an exit by the last FATAL line. Injected disk errors are marked as such, and a corrupt
 * WAL is expected only after injected corruption. Any other exit is a failure, whatever faults are
 * active.
 */
export function classifyExit(
  code: number | null,
  lines: readonly string[],
  isDamaged: boolean,
): ExpectedExit | undefined {
  const line = lines.findLast((text) => text.startsWith('FATAL '));
  if (code !== fatalCode || line === undefined) return undefined;
  if (line.startsWith(`FATAL ${fatalMarks.disk}`) && line.endsWith(injectedMark))
    return { kind: 'stopped', line };
  return isDamaged && line.startsWith(`FATAL ${fatalMarks.corruptWal}`)
    ? { kind: 'lost', line }
    : undefined;
}
