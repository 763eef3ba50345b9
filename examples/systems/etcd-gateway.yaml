# An installed etcd, through its HTTP gateway: `dissent test ./etcd-gateway.yaml --nemesis partition,kill`.
name: etcd-gateway
server: { program: etcd, minimumVersion: '3.4' }
install: apt-get install etcd-server
addresses: http-proxy
options: { serializable: false }
flags: [{ flag: --serializable, option: serializable, description: 'reads from local state, which may be stale' }]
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
members: { POST: /v3/cluster/member/list, field: members, name: name, id: ID }
add: { POST: /v3/cluster/member/add, body: { peerURLs: ['{advertised}'] }, beforeStart: true, ok: [200, { status: [400, 412], has: already exists }] }
whenAdded: --initial-cluster-state existing
remove: { POST: /v3/cluster/member/remove, body: { ID: '{id}' } }
transfer: { POST: /v3/maintenance/transfer-leadership, body: { targetID: '{id}' } }
maintenance: { defragment: { POST: /v3/maintenance/defragment } }
client:
  headers: { content-type: application/json }
  read:
    POST: /v3/kv/range
    body: '{"key":"{key|base64}","serializable":{serializable}}'
    field: kvs[0].value
    decode: base64
  write:
    POST: /v3/kv/put
    body: '{"key":"{key|base64}","value":"{value|base64}"}'
    empty: missing # the gateway omits an empty field
  delete: { POST: /v3/kv/deleterange, body: '{"key":"{key|base64}"}' }
  cas:
    POST: /v3/kv/txn
    body: >-
      {"compare":[{"key":"{key|base64}","target":"VALUE","value":"{from|base64}"}],
       "success":[{"request_put":{"key":"{key|base64}","value":"{to|base64}"}}]}
    field: succeeded
    ifMissing:
      POST: /v3/kv/txn
      body: >-
        {"compare":[{"key":"{key|base64}","target":"VERSION","version":0}],
         "success":[{"request_put":{"key":"{key|base64}","value":"{to|base64}"}}]}
