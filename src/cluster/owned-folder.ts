/**
 * Temporary folders that are named after their process. A process that is killed cannot remove its
 * own, so the next one does.
 */

import { hash } from 'node:crypto';
import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { isAlive } from '#packages/process-clock/proc';

const swept = new Set<string>();

/** Containers may share a temporary directory, but each has process ids of its own. */
function processSpace(): string {
  let namespace = '';
  try {
    namespace = readlinkSync('/proc/self/ns/pid');
  } catch {
    // Only Linux has namespaces.
  }
  return hash('sha256', `${hostname()} ${namespace} ${process.getuid?.()}`).slice(0, 8);
}

function removeAbandoned(parent: string, prefix: string): void {
  try {
    for (const name of readdirSync(parent).filter((one) => one.startsWith(prefix))) {
      if (!isAlive(Number.parseInt(name.slice(prefix.length), 10)))
        rmSync(join(parent, name), { recursive: true, force: true });
    }
  } catch {
    // A folder that stays does no harm to this process.
  }
}

/** Creates a folder, which the caller removes. The first call removes those of dead processes. */
export function ownedFolder(purpose: string, parent: string = tmpdir()): string {
  const prefix = `dissent-${purpose}-${processSpace()}-`;
  if (!swept.has(join(parent, prefix))) removeAbandoned(parent, prefix);
  swept.add(join(parent, prefix));
  return mkdtempSync(join(parent, `${prefix}${process.pid}-`));
}
