/** The options of Omni-Paxos. */

import { quorumsOption } from '../../../src/builtin/consensus/flexible-quorums.ts';
import { type OptionTable, readOptions } from '../../../src/builtin/consensus/options.ts';

export interface OmniPaxosOptions {
  /**
   * - `quorum`: the leader serves a read once a quorum has confirmed its ballot after the read
   *   arrived.
   * - `local-leader`: the leader serves it immediately, even if deposed. This demonstrates stale
   *   reads.
   */
  readonly reads: 'quorum' | 'local-leader';
  /**
   * Whether only quorum-connected nodes are elected, which is the paper's main idea. Turning it off
   * demonstrates that a live leader without a quorum is never replaced.
   */
  readonly quorumFlag: boolean;
  /**
   * `majority`, or the election and replication quorum sizes, such as `4/2`. Must be equal on all
   * nodes and never change.
   */
  readonly quorums: string;
}

export const omniPaxosOptionTable: OptionTable<OmniPaxosOptions> = {
  reads: {
    values: ['quorum', 'local-leader'],
    default: 'quorum',
    about: 'read mode',
  },
  quorumFlag: {
    values: [true, false],
    default: true,
    about: 'only a quorum-connected node is elected',
  },
  quorums: quorumsOption,
};

/** Applies defaults. Throws RangeError for an unknown option or value. */
export const omniPaxosOptions = (given: Readonly<Record<string, unknown>>): OmniPaxosOptions =>
  readOptions('omni-paxos', omniPaxosOptionTable, given);
