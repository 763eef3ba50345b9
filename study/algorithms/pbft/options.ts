/** The settings of PBFT. */

import { type OptionTable, readOptions } from '../../../src/builtin/consensus/options.ts';

export interface PbftOptions {
  /**
   * `ordered`: reads get sequence numbers as writes do. `local`: each node serves them from local
   * state. Unsafe (stale reads); for demonstration.
   */
  readonly reads: 'ordered' | 'local';
  /** The checkpoint interval in sequence numbers. The water marks are twice this far apart. */
  readonly checkpointEvery: number;
  /**
   * How many nodes a test harness may make Byzantine. `one-more` than f is unsafe; for
   * demonstration.
   */
  readonly liars: 'withstood' | 'one-more';
}

export const pbftOptionTable: OptionTable<PbftOptions> = {
  reads: {
    values: ['ordered', 'local'],
    default: 'ordered',
    about: 'read mode',
  },
  checkpointEvery: {
    from: 1,
    below: 1025,
    default: 64,
    about: 'checkpoint interval in sequence numbers',
  },
  liars: {
    values: ['withstood', 'one-more'],
    default: 'withstood',
    about: 'Byzantine nodes: f, or f + 1 (unsafe)',
  },
};

/** Applies defaults. Throws RangeError for an unknown option or value. */
export function pbftOptions(given: Readonly<Record<string, unknown>>): PbftOptions {
  const options = readOptions('pbft', pbftOptionTable, given);
  if (Number.isInteger(options.checkpointEvery)) return options;
  throw new RangeError(
    `option checkpointEvery of pbft is ${options.checkpointEvery}; allowed are integers`,
  );
}
