/** Scenarios that were written for a bug, and the mutants that each of them catches. */

export interface Directed {
  /** File name in examples/scenarios, without `.yaml`. */
  readonly scenario: string;
  /** The schedule that it reproduces, from the list of known bugs. */
  readonly schedule?: string;
  readonly catches: readonly string[];
}

export const directed: readonly Directed[] = [
  { scenario: 'caspaxos-change-asked-again', catches: ['K01', 'K08', 'K16', 'K21'] },
  { scenario: 'caspaxos-late-read', catches: ['K24'] },
  { scenario: 'caspaxos-lost-proposer', catches: ['K02', 'K21'] },
  { scenario: 'caspaxos-slow-disk', catches: ['K06'] },
  { scenario: 'disk-paxos-highest-ballot', catches: ['G06', 'G11'] },
  { scenario: 'disk-paxos-last-processor', catches: ['G11'] },
  { scenario: 'disk-paxos-two-phases', catches: ['G01'] },
  { scenario: 'disk-paxos-write-then-read', catches: ['G02', 'G06'] },
  { scenario: 'omni-paxos-chained', catches: ['O12', 'O16'] },
  { scenario: 'omni-paxos-constrained-election', catches: ['O01'] },
  { scenario: 'omni-paxos-longer-log', catches: ['O02', 'O06', 'O17'] },
  { scenario: 'omni-paxos-quorum-loss', catches: ['O07', 'O22'] },
  { scenario: 'omni-paxos-stop-sign', catches: ['O26', 'O27', 'O28'] },
  { scenario: 'slow-proposer-disk', catches: ['T13'] },
  { scenario: 'raft-figure-8-counted', schedule: 'S1', catches: ['R23'] },
  { scenario: 'raft-divergent-tail', schedule: 'S3', catches: ['R21', 'R21h'] },
  { scenario: 'paxos-fewer-decide', catches: ['F06', 'F08'] },
  { scenario: 'paxos-forgotten-promise', schedule: 'S6', catches: ['P08', 'P38p', 'P06'] },
  { scenario: 'paxos-restarted-leader', schedule: 'S7', catches: ['P10', 'P08'] },
  { scenario: 'paxos-lagging-leader', schedule: 'S8', catches: ['P19', 'P43'] },
  { scenario: 'paxos-leader-change', catches: ['P01', 'P02', 'P03', 'P18g', 'P26', 'P33n'] },
  { scenario: 'paxos-compacted-acceptor', catches: ['P49a', 'P03'] },
  { scenario: 'paxos-new-members', catches: ['P22', 'P46'] },
  { scenario: 'paxos-old-members', catches: ['P53o'] },
  { scenario: 'paxos-restart-after-catch-up', catches: ['P31d', 'P39r', 'P39p'] },
  { scenario: 'paxos-stale-leader', catches: ['P28'] },
  { scenario: 'paxos-three-ballots', catches: ['P04', 'P04f', 'P03'] },
  { scenario: 'paxos-two-halves', catches: ['P29q'] },
  { scenario: 'pbft-next-primary-lies', catches: ['BF04', 'BF15'] },
  { scenario: 'pbft-primary-lies', catches: ['BF07'] },
  { scenario: 'pbft-two-proofs', catches: ['BF14'] },
  { scenario: 'pbft-wrong-state', catches: ['BF16'] },
  { scenario: 'raft-duplicated-vote', catches: ['R09'] },
  { scenario: 'raft-fewer-decide', catches: ['F01', 'F02', 'F04', 'F05'] },
  { scenario: 'raft-first-read', catches: ['R41', 'R43'] },
  { scenario: 'raft-early-change-corrected', catches: ['R50', 'R53c', 'R53u', 'R54l'] },
  { scenario: 'raft-figure-4-7', catches: ['R52j', 'R54l', 'R59'] },
  { scenario: 'raft-figure-7', catches: ['R18', 'R35', 'R39d'] },
  { scenario: 'raft-late-append', catches: ['R19', 'R19c'] },
  { scenario: 'raft-late-vote', catches: ['R08'] },
  { scenario: 'raft-own-term', catches: ['R24', 'R24n', 'R33'] },
  { scenario: 'raft-pre-vote-behind', catches: ['R15'] },
  { scenario: 'raft-slow-follower-disk', catches: ['R26'] },
  { scenario: 'raft-slow-leader-disk', catches: ['R25', 'R37q'] },
  { scenario: 'raft-snapshot-divergent-tail', catches: ['R64t'] },
  { scenario: 'raft-split-vote', catches: ['R04', 'R05m'] },
  { scenario: 'raft-stale-leader', catches: ['R22q', 'R40', 'R42o', 'R42q'] },
  { scenario: 'raft-two-logs', catches: ['R01', 'R02', 'R20i', 'R20v'] },
  { scenario: 'viewstamped-longer-log', catches: ['VR02', 'VR03', 'VR07', 'VR19'] },
  { scenario: 'viewstamped-normal', catches: ['VR08', 'VR13'] },
  { scenario: 'viewstamped-primary-lost', catches: ['VR04', 'VR09'] },
  { scenario: 'viewstamped-state-transfer-corrected', catches: ['VR01', 'VR21', 'VR22'] },
];
