/** Subjects a mocha worker, its commands and their threads to the rules of its pool. */

import { subscribe } from 'node:diagnostics_channel';
import { writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { inheritPriority } from './priority.ts';

export function watchStarts(): void {
  const marker = process.env['DISSENT_TEST_CLUSTER_MARKER'];
  if (marker) subscribe('dissent:cluster', () => writeFileSync(marker, ''));
  // Node publishes a child just before it spawns it.
  subscribe('child_process', ({ process: child }) =>
    queueMicrotask(() => inheritPriority(child.pid)),
  );
  // Files already run in parallel, and each of their hunts would start a worker for every core.
  const cores = Math.min(os.availableParallelism(), 2);
  os.availableParallelism = () => cores;
  syncBuiltinESMExports();
}
