name: omnipaxos
build: cargo build
stepped:
  command: target/debug/omni-paxos
  fifo: true
  operations: [read, write, cas, delete, add, append]
electionTimeoutMs: 1000 # ten ticks
options: { batch: 1 }
hunt:
  options: { batch: [1, 4] }
# Sequence Paxos sends no slots with its entries, so values cannot be compared.
events:
  messages:
    prepare: { type: Prepare, ballot: &ballot [message.msg.n.n, message.msg.n.pid] }
    promise: { type: Promise, ballot: *ballot, acceptedBallot: [message.msg.n_accepted.n, message.msg.n_accepted.pid] }
    accept:
      - { type: AcceptSync, ballot: *ballot }
      - { type: AcceptDecide, ballot: *ballot }
    accepted: { type: Accepted, ballot: *ballot }
