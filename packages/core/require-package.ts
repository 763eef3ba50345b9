/** Loads a dependency that few commands need, so that it does not slow the start of the others. */

import { createRequire } from 'node:module';

/** Returns the exports of one of Dissent's CommonJS dependencies. */
export const requirePackage = (name: string): unknown =>
  createRequire(import.meta.resolve('dissent/package.json'))(name);
