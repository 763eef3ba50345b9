/** The simulation process that a mocha worker keeps for all its files. */

import { SharedWorker } from '#src/run/programs/shared-worker';
import { v8Flags } from './v8-flags.cjs';

const flags = [...v8Flags, 'no-incremental-marking'].map((flag) => `--${flag}`);

export const warmWorker = new SharedWorker(flags);

/** For commands with variables of their own, which would restart the other one twice. */
export const spareWorker = new SharedWorker(flags);

/**
 * Gives it to the library calls of a suite; `dissentInProcess` has it anyway. Not for tests of
 * workers, checkpoints or determinism across processes.
 */
export function useWarmWorker(): void {
  let use: Disposable | undefined;
  before(() => {
    use = warmWorker.use();
  });
  after(() => use?.[Symbol.dispose]());
}
