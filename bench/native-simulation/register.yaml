# The Rust service of bench/native-simulation.ts, which builds it.
name: tokio-register
defaults: { nodes: 3 }
workloads: [register]
command: target/release/register {dir} {client} {peers}
peerPorts: [client]
peers: '{host}:{port}'
hunt: { nodes: [3] }
client:
  read: { send: [GET, '{key}'] }
  write: { send: [SET, '{key}', '{value}'] }
