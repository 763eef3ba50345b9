/** Describes why a stepped node or its program has failed. */

import { isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { causeIn } from '../../sim/runtime/exit-reason.ts';
import { outside } from '../../sim/runtime/kernel/running.ts';
import { fileOfFrame, programFrames } from '../../sim/runtime/loader/stacks.ts';

/**
 * The folders of Dissent's own code, whose stack frames are skipped. In a build, the code that
 * several entry points use is in `shared`.
 */
const ownFolders = ['.', '../../../sdk/', '../../../shared/'].map((path) =>
  fileURLToPath(new URL(path, import.meta.resolve('#src/adapter/stepped/module-main'))),
);

function isInProgram(frame: string): boolean {
  const file = fileOfFrame(frame);
  const isOwn = ownFolders.some((folder) => file.startsWith(folder));
  return isAbsolute(file) && /\.[cm]?[jt]s$/.test(file) && !isOwn;
}

/**
 * Replaces the file URLs in a stack trace with paths. Node.js names a module by its URL, and the
 * simulated runtime by its path.
 */
const withPaths = (stack: string): string =>
  stack.replace(/file:\/\/\/[^\s()]+/g, (url) => {
    try {
      return fileURLToPath(url);
    } catch {
      return url;
    }
  });

/** Returns a panic's message and its place in the program, in one line. */
export function summaryOf(panic: string): string {
  const [frame] = outside(() => programFrames(withPaths(panic), isInProgram));
  const [message = ''] = panic.split('\n');
  return frame === undefined
    ? (causeIn(panic) ?? message).slice(0, 500)
    : `${message.slice(0, 500)} ${frame}`;
}
