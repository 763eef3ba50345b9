/** Fails a file of the CPU-bound pool if it, or one of its commands, starts a real cluster. */

import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { currentFile } from '../worker-title.ts';
import { watchStarts } from './watch.ts';

const marker = join(tmpdir(), `dissent-cluster-${crypto.randomUUID()}`);
if (process.env['DISSENT_TEST_POOL'] === 'cpu-bound')
  process.env['DISSENT_TEST_CLUSTER_MARKER'] = marker;
watchStarts();

export const mochaHooks = {
  afterAll(this: Mocha.Context): void {
    if (!existsSync(marker)) return;
    rmSync(marker);
    throw new Error(
      `${currentFile(this)} starts a real cluster in the CPU-bound pool: simulate it, or move the test to real/`,
    );
  },
};
