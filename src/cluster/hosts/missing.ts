/** Checks, before any node starts, that a host has the programs and files that a node needs. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { executableIn, isExecutable } from '#packages/core/executable';
import type { NodeCommand } from '../machine.ts';

/** Precedes the name of a missing file, as opposed to a program. */
export const missingFileMark = 'no such file: ';

/** One message per missing program or file. */
export function missingFiles(
  { file, cwd = '.', env }: NodeCommand,
  files: readonly string[],
): readonly string[] {
  const path = env?.['PATH'] ?? process.env['PATH'] ?? '';
  const program = file.includes('/')
    ? isExecutable(resolve(cwd, file))
    : executableIn(path, file, cwd) !== undefined;
  const where = file.includes('/') ? '' : ' on the PATH';
  return [
    ...(program ? [] : [`no such program${where}: ${file}`]),
    ...files
      .filter((one) => one !== file && !existsSync(resolve(cwd, one)))
      .map((one) => missingFileMark + one),
  ];
}
