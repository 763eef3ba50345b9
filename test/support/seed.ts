/**
 * Property tests and commands use fixed seeds, so that results are reproducible. DISSENT_SEED
 * changes them, as in the nightly runs.
 */

import * as fc from 'fast-check';
import { pinDefaultSeeds, suiteSeed } from './default-seeds.ts';
import { currentFile } from './worker-title.ts';

fc.configureGlobal({ seed: suiteSeed });

export const mochaHooks = {
  beforeAll(this: Mocha.Context): void {
    pinDefaultSeeds(currentFile(this));
  },
  beforeEach(this: Mocha.Context): void {
    pinDefaultSeeds(this.currentTest.fullTitle());
  },
};
