/** Names each mocha worker after its current file, for `cpu-by-file.ts` and for `ps`. */

import { relative } from 'node:path';

const loading = 'mocha-loading';
if (process.env['MOCHA_WORKER_ID'] !== undefined) process.title = loading;

export const mochaHooks = {
  beforeAll(this: Mocha.Context): void {
    const { suites, tests } = this.runnable().parent;
    const file = (suites[0] ?? tests[0])?.file;
    if (file !== undefined) process.title = relative('.', file);
  },
  afterAll(): void {
    process.title = loading;
  },
};
