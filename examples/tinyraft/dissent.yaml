name: tinyraft
world: sim
repros: repros
build: cargo build --target-dir target
command: target/debug/tinyraft {number} {dir} {client} {peer} {peers}
peers: '{number}={host}:{port}'
client:
  read: { GET: '/kv/{key}' }
  write: { PUT: '/kv/{key}', body: '{value}' }
  refused: 421
  leader: { field: leader }
electionTimeoutMs: 500
maxValueSize: 1024
events:
  leader: 'became leader in term (?<term>\d+)'
  candidate: 'became candidate in term (?<term>\d+)'
  follower: 'became follower in term (?<term>\d+)'
  vote: { pattern: 'voted for (?<candidate>\d+) in term (?<term>\d+)', durable: true }
  apply: 'applied (?<index>\d+) (?<value>.+)'
