/**
 * Temporary folders that are named after their process. A process that is killed cannot remove its
 * own, so the next one does.
 */

import { hash } from 'node:crypto';
import { mkdtempSync, readdirSync, readlinkSync, rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';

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

/** Only ESRCH proves it. A process may live although its entry in /proc cannot be read. */
function isGone(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

/** Removes the folders of dead processes, whatever their purpose, which may never recur. */
function removeAbandoned(parent: string, space: string): void {
  const owned = new RegExp(`^dissent-[a-z]+-${space}-(\\d+)-[A-Za-z\\d]{6}$`);
  try {
    for (const entry of readdirSync(parent, { withFileTypes: true })) {
      const [, pid] = owned.exec(entry.name) ?? [];
      if (pid !== undefined && entry.isDirectory() && isGone(Number(pid)))
        rmSync(join(parent, entry.name), { recursive: true, force: true });
    }
  } catch {
    // A folder that stays does no harm to this process.
  }
}

/**
 * Creates a folder, which the caller removes. The first call removes those of dead processes, so it
 * must hold nothing that is kept for the user. `purpose` is one word in lower case.
 */
export function ownedFolder(purpose: string, parent: string = tmpdir()): string {
  const space = processSpace();
  if (!swept.has(parent)) removeAbandoned(parent, space);
  swept.add(parent);
  return mkdtempSync(join(parent, `dissent-${purpose}-${space}-${process.pid}-`));
}
