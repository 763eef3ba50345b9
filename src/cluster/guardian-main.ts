/**
 * The guardian process. The harness registers its child processes over stdin, and the guardian
 * kills them when stdin closes, that is, when the harness exits or is killed. Nodes cannot do this
 * themselves, because they may be paused.
 *
 * Input lines: `+ROOT`, where ROOT is a `TreeRoot` as JSON, and `-PID`. It prints `ready` once.
 */

import { createInterface } from 'node:readline';
import { eventually } from '#packages/process-clock/proc';
import { ProcessTree, type TreeRoot } from '#packages/process-clock/tree';
import { limits } from './limits.ts';

const guarded = new Map<number, TreeRoot>();

async function killAll(): Promise<void> {
  const trees = [...guarded.values()].map((root) => new ProcessTree(root));
  for (const tree of trees) tree.signal('SIGKILL');
  await eventually(() => trees.filter((tree) => !tree.isEmpty()).length === 0, limits.signalSeen);
}

// A terminal sends these to the whole process group, but the guardian must run until stdin closes.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);

const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  if (line.startsWith('+') && line.endsWith('}')) {
    const root = JSON.parse(line.slice(1)) as TreeRoot;
    guarded.set(root.pid, root);
  } else if (line.startsWith('-')) guarded.delete(Number(line.slice(1)));
});
lines.on('close', () => void killAll().finally(() => process.exit(0)));
process.stdin.on('error', () => lines.close());
process.stdout.on('error', () => undefined);
process.stdout.write('ready\n');
