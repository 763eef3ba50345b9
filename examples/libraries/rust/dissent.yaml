name: raft-rs
build: cargo build
stepped:
  command: target/debug/raft-rs
  operations: [read, write, cas, delete, add, append, transfer, membership, learners, rejoin]
electionTimeoutMs: 1000 # ten ticks
events: { messages: raft-rs }
options: { snapshotEvery: 1000, batchBytes: 65536, preVote: false }
hunt:
  options: { snapshotEvery: [4, 16, 1000], batchBytes: [1, 65536], preVote: [false, true] }
