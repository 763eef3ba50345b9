/** The options of Disk Paxos. */

import { type OptionTable, readOptions } from '../../../src/builtin/consensus/options.ts';

export interface DiskPaxosOptions {
  /**
   * The number of disks, which are the last nodes. 0 means three, or one in a cluster of up to
   * three.
   */
  readonly disks: number;
  /**
   * - `quorum`: the leader serves a read once a majority of disks, read after it arrived, shows no
   *   higher ballot.
   * - `local-leader`: the leader serves it immediately, even if deposed. This demonstrates stale
   *   reads.
   */
  readonly reads: 'quorum' | 'local-leader';
}

export const diskPaxosOptionTable: OptionTable<DiskPaxosOptions> = {
  disks: {
    from: 0,
    below: 31,
    default: 0,
    about: 'number of disk nodes; 0 means three, or one in a cluster of up to three',
  },
  reads: {
    values: ['quorum', 'local-leader'],
    default: 'quorum',
    about: 'read mode',
  },
};

/** Applies defaults. Throws RangeError for an unknown option or value. */
export function diskPaxosOptions(given: Readonly<Record<string, unknown>>): DiskPaxosOptions {
  const options = readOptions('disk-paxos', diskPaxosOptionTable, given);
  if (Number.isInteger(options.disks)) return options;
  throw new RangeError(`option disks of disk-paxos is ${options.disks}; a whole number is needed`);
}
