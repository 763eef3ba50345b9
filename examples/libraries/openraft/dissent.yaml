name: openraft
build: cargo build
stepped:
  command: target/debug/openraft-node
  operations: [read, write, cas, delete, add, append, transfer, membership, learners]
electionTimeoutMs: 1000 # The leader's lease. A follower's own timeout begins when that ends.
options: { batch: 300, snapshotEvery: 1000, preVote: false, heartbeatMs: 500, minTimeoutMs: 600 }
hunt:
  options: { batch: [4, 300], snapshotEvery: [4, 16, 1000], preVote: [false, false, true] }
events:
  stateless: [PreVote, Transfer]
  messages:
    requestVote:
      type: Vote
      term: request.vote.leader_id.term
      lastIndex: request.last_log_id.index
      lastTerm: request.last_log_id.leader_id
    vote: { when: { response.vote_granted: true } }
    appendEntries:
      type: Append
      term: request.vote.leader_id.term
      prevIndex: request.prev_log_id.index ?? -1
      prevTerm: request.prev_log_id.leader_id?
      commit: request.leader_commit.index?
      entries: request.entries
      entryTerm: log_id.leader_id
      entryValue: payload
    appended: { when: { response.result: Success } }
    rejected: { when: { response.result: Conflict } }
    installSnapshot:
      type: InstallSnapshot
      term: request.vote.leader_id.term
      lastIndex: request.meta.last_log_id.index
      lastTerm: request.meta.last_log_id.leader_id
