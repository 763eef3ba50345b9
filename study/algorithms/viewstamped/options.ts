/** The settings of Viewstamped Replication. */

import { type OptionTable, readOptions } from '../../../src/builtin/consensus/options.ts';

export interface ViewstampedOptions {
  /**
   * - `quorum`: the primary serves a read once a majority has confirmed its view after the read
   *   arrived.
   * - `local-leader`: the primary serves it immediately, even if deposed. This demonstrates stale
   *   reads.
   */
  readonly reads: 'quorum' | 'local-leader';
  /** Whether a primary that loses its majority starts a view change. In the paper, it does not. */
  readonly checkQuorum: boolean;
  /**
   * How a replica catches up after missing a view change.
   * - `corrected`: it keeps its log until it has the new one.
   * - `published`: it first truncates to its commit-number, as in the paper. This demonstrates lost
   *   operations.
   */
  readonly stateTransfer: 'corrected' | 'published';
}

export const viewstampedOptionTable: OptionTable<ViewstampedOptions> = {
  reads: {
    values: ['quorum', 'local-leader'],
    default: 'quorum',
    about: 'read mode',
  },
  checkQuorum: {
    values: [true, false],
    default: true,
    about: 'a primary without a majority starts a view change',
  },
  stateTransfer: {
    values: ['corrected', 'published'],
    default: 'corrected',
    about: 'whether a replica that missed a view keeps its log until it has the new one',
  },
};

/** Applies defaults. Throws RangeError for an unknown option or value. */
export const viewstampedOptions = (given: Readonly<Record<string, unknown>>): ViewstampedOptions =>
  readOptions('viewstamped', viewstampedOptionTable, given);
