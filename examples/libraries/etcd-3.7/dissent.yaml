name: etcd-raft
build: go build -o etcd-raft .
stepped:
  command: ./etcd-raft
  operations: [read, write, cas, delete, add, append, transfer, membership, learners, rejoin]
electionTimeoutMs: 1000 # ten ticks
events: { messages: etcd }
options: { snapshotEvery: 1000, batchBytes: 65536, preVote: false }
hunt:
  options: { snapshotEvery: [4, 16, 1000], batchBytes: [1, 65536], preVote: [false, false, true] }
