/** Recognizes the node that `init` writes, for as long as its user has not filled it in. */

import fs, { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { nodeFolder } from '../sdk/files.ts';

const marker = 'TODO: delete this line once the node runs your algorithm';

/**
 * Returns an error message if the node is still the starter that `init` wrote. The starter does not
 * replicate, so it would be blamed for the outage that any fault causes.
 */
export function starterProblem(cwd: string, command: string): string | undefined {
  if (!command.includes(nodeFolder)) return undefined;
  for (const path of fs.globSync(`${nodeFolder}/{.,src}/{main,node}.{go,mts,py,rs}`, { cwd })) {
    const file = relative('.', join(cwd, path));
    const lines = readFileSync(file, 'utf8').split('\n');
    const line = lines.findIndex((text) => text.includes(marker)) + 1;
    if (line > 0)
      return `${file} is still the starter, which tolerates no fault.\nnext: connect your algorithm at the lines marked TODO, and then delete line ${line}`;
  }
  return undefined;
}
