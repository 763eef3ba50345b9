/**
 * The guardian process. The harness registers its child processes over stdin, and the guardian
 * kills them when stdin closes, that is, when the harness exits or is killed. Nodes cannot do this
 * themselves, because they may be paused. It then removes their temporary folders.
 *
 * Input lines: `+ROOT`, where ROOT is a `TreeRoot` as JSON, and `-PID`; for a folder, `+PATH` and
 * `-PATH`, where PATH is a JSON string. It prints `ready` once.
 */

import { rm } from 'node:fs/promises';
import { createInterface } from 'node:readline';
import { eventually } from '#packages/process-clock/proc';
import { ProcessTree, type TreeRoot } from '#packages/process-clock/tree';
import { limits } from './limits.ts';

const guarded = new Map<number, TreeRoot>();
const folders = new Set<string>();

async function cleanUp(): Promise<void> {
  const trees = [...guarded.values()].map((root) => new ProcessTree(root));
  for (const tree of trees) tree.signal('SIGKILL');
  const isOver = (): boolean => trees.filter((tree) => !tree.isEmpty()).length === 0;
  // A process that survives may still use its folder.
  if (!(await eventually(isOver, limits.signalSeen))) return;
  await Promise.allSettled([...folders].map((path) => rm(path, { recursive: true, force: true })));
}

// A terminal sends these to the whole process group, but the guardian must run until stdin closes.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);

const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  // The last line of a killed harness may be incomplete, and then matches no pattern.
  if (/^[+-]"([^"\\]|\\.)+"$/.test(line)) {
    const path = JSON.parse(line.slice(1)) as string;
    if (line.startsWith('+')) folders.add(path);
    else folders.delete(path);
  } else if (line.startsWith('+') && line.endsWith('}')) {
    const root = JSON.parse(line.slice(1)) as TreeRoot;
    guarded.set(root.pid, root);
  } else if (line.startsWith('-')) guarded.delete(Number(line.slice(1)));
});
lines.on('close', () => void cleanUp().finally(() => process.exit(0)));
process.stdin.on('error', () => lines.close());
process.stdout.on('error', () => undefined);
process.stdout.write('ready\n');
