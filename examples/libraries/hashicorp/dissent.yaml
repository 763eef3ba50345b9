# Hunts fail, because this release has bugs: see docs/findings.md.
name: hashicorp-raft
build: go build -o hashicorp-raft .
stepped:
  command: ./hashicorp-raft
  operations: [read, write, cas, delete, add, append, transfer, membership, learners, rejoin]
electionTimeoutMs: 1000
events: { messages: hashicorp-raft }
options: { snapshotEvery: 1000, trailingLogs: 10240, batch: 64, preVote: true, fastPath: true, oldSnapshots: true }
hunt:
  options: { snapshotEvery: [4, 1000], trailingLogs: [2, 10240], batch: [4, 64], preVote: [false, true] }
