# An installed etcd, over gRPC: `dissent test ./etcd-grpc.yaml --nemesis partition,kill`.
name: etcd-grpc
server: { program: etcd, minimumVersion: '3.4' }
addresses: http-proxy
defaults: { nodes: 3 }
lists:
  cluster: { each: '{node}=http://{peer}' }
  advertised: { each: 'http://{peer}', of: self }
command: >-
  {server} --name {node} --data-dir {dir} --heartbeat-interval 50 --election-timeout 500
  --listen-client-urls http://{client} --advertise-client-urls http://{client}
  --listen-peer-urls http://{peer} --initial-advertise-peer-urls {advertised} --initial-cluster {cluster}
electionTimeoutMs: 500
leads: { GET: /metrics, has: etcd_server_is_leader 1 }
proto: etcd-kv.proto
client:
  read: { rpc: Range, body: { key: '{key}' }, field: 'kvs[0].value' }
  write: { rpc: Put, body: { key: '{key}', value: '{value}' } }
