/** Writes files so that a full disk leaves no partial file, and hides no failure of the system. */

import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HarnessFailure, messageOf } from '#packages/core/errors';
import { warn } from '#packages/core/invocation';

type Content = string | Uint8Array;

function removeIfPossible(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The original error is the one to report.
  }
}

/**
 * Writes atomically, through a temporary file and a rename. Throws the error of the file system.
 */
export function replaceFile(path: string, content: Content): void {
  const fresh = join(dirname(path), `.${basename(path)}-${process.pid}.new`);
  try {
    writeFileSync(fresh, content);
    renameSync(fresh, path);
  } catch (error) {
    removeIfPossible(fresh);
    throw error;
  }
}

/** Returns false if the file exists already. Throws any other error of the file system. */
export function createFile(path: string, content: Content): boolean {
  try {
    writeFileSync(path, content, { flag: 'wx' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    removeIfPossible(path);
    throw error;
  }
}

/**
 * Runs `write`, which stores a verdict. If that is a failure, an error in writing only causes a
 * warning, because the failure must decide the exit code.
 */
export function writeVerdict(valid: boolean | 'unknown', write: () => void): void {
  try {
    write();
  } catch (error) {
    const isOfWriting =
      error instanceof HarnessFailure ||
      'syscall' in Object(error) ||
      'syscall' in Object(Object(error).cause);
    if (valid !== false || !isOfWriting) throw error;
    warn(messageOf(error));
  }
}
