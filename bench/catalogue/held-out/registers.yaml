name: paxos-registers
stepped:
  module: ./registers.ts
  operations: [read, write, cas]
leaderless: true
electionTimeoutMs: 1000 # about the longest wait before a coordinator retries
