/** A temporary directory for each node, as each would have on a machine of its own. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Guardian } from './guardian.ts';

export type FolderGuardian = Pick<Guardian, 'guardFolder' | 'releaseFolder'>;

/**
 * Removed with `owner`, or by `guardian` if the harness dies. It is not in the run folder, whose
 * path can be too long for the Unix sockets that servers put there. So can the name of an
 * `ownedFolder`.
 */
export async function temporaryFolder(
  node: string,
  owner: AsyncDisposableStack,
  guardian: FolderGuardian | undefined,
): Promise<string> {
  const path = await mkdtemp(join(tmpdir(), `dissent-${node}-`));
  owner.defer(async () => {
    await rm(path, { recursive: true, force: true });
    // The guardian may have ended first.
    await guardian?.releaseFolder(path).catch(() => undefined);
  });
  await guardian?.guardFolder(path);
  return path;
}
