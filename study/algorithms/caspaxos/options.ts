/** The options of CASPaxos. */

import type { OptionTable } from '../../../src/builtin/consensus/options.ts';

export interface CasPaxosOptions {
  /**
   * Piggybacks the next prepare on each accept, so a proposer's next change takes one round trip
   * instead of two.
   */
  readonly oneRoundTrip: boolean;
  /** A read skips phase 2 if a majority reports the same accepted ballot. */
  readonly quickReads: boolean;
}

export const casPaxosOptionTable: OptionTable<CasPaxosOptions> = {
  oneRoundTrip: {
    values: [true, false],
    default: true,
    about: 'consecutive changes by one proposer take one round trip each',
  },
  quickReads: {
    values: [true, false],
    default: true,
    about: 'a read takes one round trip if a majority agrees',
  },
};
