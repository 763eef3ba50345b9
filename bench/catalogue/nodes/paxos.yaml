name: sequence-paxos
stepped:
  module: ./paxos.ts
  operations: [read, write, cas]
electionTimeoutMs: 1000
events:
  messages:
    prepare: { type: Prepare, ballot: ballot }
    promise: { type: Promise, ballot: ballot, acceptedBallot: acceptedBallot }
    accept: { type: Accept, ballot: ballot }
    accepted: { type: Accepted, ballot: ballot }
