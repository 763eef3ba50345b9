/** The bug of the catalogue that needs each move and probe of the explorer's adversary. */

interface Need {
  readonly bug: string;
  /** The seed of a test that showed the need. The search begins there. */
  readonly seed: number;
  /** The test's only kinds of fault, if other faults could stand in for the move. */
  readonly nemesis?: readonly string[];
}

/** A move whose entry is undefined has no evidence yet. */
export const bugOfMove: Readonly<Record<string, Need | undefined>> = {
  isolate: { bug: 'deposed-reads', seed: 1 },
  split: { bug: 'deposed-reads', seed: 3 },
  strand: { bug: 'install-keeps-commit', seed: 213 },
  bridge: { bug: 'timeout-refuses', seed: 105, nemesis: ['partition'] },
  cutLinks: { bug: 'votes-twice', seed: 40 },
  heal: { bug: 'stale-append-truncates', seed: 140 },
  crash: { bug: 'vote-not-stored', seed: 97 },
  tear: { bug: 'ack-before-sync', seed: 2 },
  outage: { bug: 'loses-last-write', seed: 34 },
  pause: { bug: 'lease-survives-pause', seed: 50 },
  timeOut: { bug: 'votes-twice', seed: 10, nemesis: ['clock'] },
  clockBack: { bug: 'lease-trusts-clock', seed: 88 },
  redeliver: { bug: 'duplicate-vote-counted', seed: 68 },
  update: { bug: 'burst-overflows', seed: 40 },
  read: { bug: 'deposed-reads', seed: 1 },
  operate: { bug: 'transfer-skips-election', seed: 3 },
  upgrade: { bug: 'upgrade-drops-entries', seed: 1, nemesis: ['upgrade'] },
  slowLink: { bug: 'timeout-refuses', seed: 2, nemesis: ['slow-link'] },
  loss: { bug: 'timeout-refuses', seed: 1, nemesis: ['loss'] },
  flapping: { bug: 'timeout-refuses', seed: 6, nemesis: ['flapping'] },
  reset: { bug: 'timeout-refuses', seed: 1, nemesis: ['reset'] },
  bandwidth: { bug: 'timeout-refuses', seed: 1, nemesis: ['bandwidth'] },
  slowCpu: { bug: 'timeout-refuses', seed: 2, nemesis: ['slow-cpu'] },
  clientCut: undefined,
  slowDisk: { bug: 'timeout-refuses', seed: 3, nemesis: ['disk'] },
  minority: { bug: 'fixed-quorum', seed: 125 },
  succession: { bug: 'install-skips-state', seed: 8 },
  reelection: { bug: 'match-kept', seed: 55, nemesis: ['partition', 'clock'] },
  interruptedCatchUp: { bug: 'keeps-chunks', seed: 40 },
  recovery: { bug: 'ack-before-sync', seed: 2 },
  interruption: { bug: 'deposed-reads', seed: 12 },
};
