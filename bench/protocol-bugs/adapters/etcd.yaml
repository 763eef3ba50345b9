name: etcd-raft-kv
command: >-
  ./server etcd --id={number} --dir={dir} --http={client} --listen={peer} {peers}
  --snapshot-entries={snapshotEntries} --batch={batch} --pre-vote={preVote}
peers: --peer={number}={host}:{port}
env: { PLANTED_BUG: '{bug}' }
options: { bug: none, snapshotEntries: 10000, batch: 1048576, preVote: false }
leads: { GET: /status, field: leads }
transfer: { POST: '/admin/transfer/{number}' }
hunt:
  limits: { snapshotEntries: [5, 50], batch: [1, 256] }
  options: { preVote: [false, true] }
  coverage: { snapshot: installed snapshot at }
client:
  read: { GET: '/kv/{key}' }
  write: { PUT: '/kv/{key}', body: '{value}' }
  cas: { POST: '/kv/{key}', body: "{from}\n{to}", no: 409 }
  refused: 503
  indeterminate: 504
  leader: { field: leader }
