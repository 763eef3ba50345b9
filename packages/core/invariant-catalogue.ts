/** The name and statement of every invariant. Each violation refers to one of them. */

/** The invariants of consensus protocols, by ID. The IDs have gaps. */
export const catalogue = {
  I1: { name: 'election-safety', claim: 'at most one node leads a term or a ballot round' },
  I2: { name: 'leader-append-only', claim: 'a leader neither removes nor overwrites its entries' },
  I3: {
    name: 'log-matching',
    claim: 'two logs with the same term at an index are identical up to that index',
  },
  I4: {
    name: 'leader-completeness',
    claim: 'a leader has every entry that was committed in a lower term',
  },
  I5: {
    name: 'state-machine-safety',
    claim: 'all nodes commit and apply the same entry at an index',
  },
  I6: {
    name: 'determinism',
    claim: 'the same commands lead to the same results and states on every node',
  },
  I7: {
    name: 'monotone-commit',
    claim: 'commit and applied only grow, applied <= commit <= last index',
  },
  I8: {
    name: 'monotone-term',
    claim: 'term and promised ballot never decrease, even across restarts',
  },
  I9: {
    name: 'durability-before-reply',
    claim: 'a promise is durable before it is sent, and survives a restart',
  },
  I10: {
    name: 'commit-quorum',
    claim: 'a leader commits by an entry of its own term that is on a majority of disks',
  },
  I11: {
    name: 'more-up-to-date',
    claim: 'a vote goes to a log at least as up-to-date, which holds what the voter has committed',
  },
  I12: { name: 'no-stale-term', claim: 'a node never acts in a term below one it has seen' },
  I13: {
    name: 'match-index',
    claim: 'the match index is durable on the follower, only grows, and is below the next index',
  },
  I14: { name: 'own-term-append', claim: 'a leader appends only entries of its own term' },
  I15: {
    name: 'neighbouring-members',
    claim: 'majorities of consecutive configurations intersect',
  },
  I16: {
    name: 'snapshot-content',
    claim: 'two snapshots of the same index hold the same state, sessions included',
  },
  I17: {
    name: 'read-fence',
    claim: 'a read sees everything acknowledged before it, confirmed by a round begun after it',
  },
  I18: {
    name: 'lease-exclusivity',
    claim: 'while a leader serves lease reads, no later leader commits anything',
  },
  I19: {
    name: 'quorum-intersection',
    claim: 'every election quorum intersects every replication quorum',
  },
  I20: { name: 'exactly-once', claim: 'a command of a session changes the state once' },
  I21: { name: 'no-gap', claim: 'a node applies every index once and in order' },
  I22: { name: 'right-reply', claim: 'a client receives the result of its own command' },
  I23: {
    name: 'phase-quorum',
    claim: 'elected, adopted and chosen are backed by a majority of distinct nodes',
  },
  I24: {
    name: 'slot-agreement',
    claim: 'one command is chosen for a slot, and only it is decided',
  },
  I25: {
    name: 'highest-accepted-wins',
    claim: 'a leader proposes what its quorum accepted in the highest ballot',
  },
  I26: {
    name: 'promise-respected',
    claim: 'no node acts below a ballot it promised, or votes twice in a term',
  },
  I27: {
    name: 'one-command-per-ballot',
    claim: 'a ballot has one owner, and one command for a slot; only that is accepted',
  },
  I29: { name: 'passed-over', claim: 'slots that are skipped or called decided are chosen' },
  I30: {
    name: 'acknowledged-stays',
    claim: 'an acknowledged command is in the sequence of every later leader and node',
  },
  I33: {
    name: 'snapshot-whole',
    claim: 'every restored snapshot was taken by some node',
  },
  I34: {
    name: 'snapshot-chain',
    claim: 'a restored state reflects the commands that were committed up to its index',
  },
  I35: {
    name: 'one-change-at-a-time',
    claim:
      'membership changes only after the previous change and an entry of the current term are committed',
  },
  I36: {
    name: 'right-members',
    claim: 'only votes and replicas of the configuration in the local log count',
  },
  I37: {
    name: 'quiet-hand-over',
    claim:
      'during a leadership transfer the leader serves no lease reads and, in Raft, accepts no commands',
  },
  I38: {
    name: 'known-acceptors',
    claim: 'a leader proposes for a slot only after the acceptors of that slot are decided',
  },
  I39: {
    name: 'stop-sign',
    claim: 'nothing follows a stop-sign, and its configuration starts when it is decided',
  },
  I40: {
    name: 'unbroken-history',
    claim: 'a register is changed from the newest state that was chosen, never from an older one',
  },
  I41: {
    name: 'connected-leader',
    claim: 'a new leader has heard from a majority in its last heartbeat round',
  },
  I42: {
    name: 'whole-beginning',
    claim: 'a node that accepts in a ballot has the whole initial log of that ballot',
  },
  I43: {
    name: 'own-blocks',
    claim:
      'on each disk, a processor proposes in ballots that only grow, and no older write replaces a newer one',
  },
  I44: {
    name: 'write-before-read',
    claim:
      'a disk counts only if it held the blocks of the processor, was read afterwards, and showed no higher ballot',
  },
  I45: {
    name: 'one-proof',
    claim: 'in one view no two nodes hold conflicting prepared certificates for a sequence number',
  },
} as const;

export type InvariantId = keyof typeof catalogue;

/** Results and signatures say `I1 election-safety`. Users read the name alone. */
export const withoutInvariantId = (name: string): string => name.replace(/^I\d+ /, '');
