/** The order of a node's file operations at startup, shared by real and simulated nodes. */

import { type Files, inFolder } from './durable-file.ts';
import { nextIncarnation, wasStartedBefore } from './incarnation.ts';
import { WalCorrupt, walFileName } from './log-file.ts';

export interface Started<Log> {
  readonly incarnation: number;
  readonly log: Log;
}

/**
 * `recoverLog` creates the log if there is none. `hasRun` marks a restart even if the disk is
 * empty. Throws WalCorrupt if a restarted node's log is missing, and propagates I/O errors.
 */
export function start<Log>(
  directory: string,
  wallClockMs: number,
  files: Files,
  recoverLog: () => Log,
  hasRun = false,
): Started<Log> {
  // The log is created before the incarnation is recorded, so a missing log here means lost
  // promises.
  const wasStarted = hasRun || wasStartedBefore(directory, files);
  if (wasStarted && !files.exists(inFolder(directory, walFileName))) {
    throw new WalCorrupt(
      0,
      'it is gone, and with it what this node has promised: it can come back as a new member only, under a new name',
    );
  }
  const log = recoverLog();
  return { incarnation: nextIncarnation(directory, wallClockMs, files), log };
}
