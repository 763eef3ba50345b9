name: small-paxos
stepped:
  module: ./paxos.ts
  operations: [decide]
electionTimeoutMs: 1000 # about the longest wait before a proposer retries
