name: raft-kv-operations
# Without PreVote, a removed node that never learns of its removal disrupts the others for ever.
command: >-
  ./server raft --id={number} --dir={dir} --http={client} --listen={peer} {peers}
  --snapshot-entries={snapshotEntries} --batch={batch} --pre-vote=true --addresses={addresses}
whenAdded: --join=true
peers: --peer={number}={host}:{port}
lists: { addresses: { each: '{number}={host}:{port}', of: potential } }
env: { PLANTED_BUG: '{bug}' }
options: { bug: none, snapshotEntries: 10000, batch: 1048576 }
leads: { GET: /status, field: leads }
members: { GET: /admin/voters }
add: &add [{ POST: '/admin/add-learner/{number}' }, { POST: '/admin/promote/{number}' }]
rejoin: *add
remove: { POST: '/admin/remove/{number}' }
demote: { POST: '/admin/demote/{number}' }
promote: { POST: '/admin/promote/{number}' }
transfer: { POST: '/admin/transfer/{number}' }
maintenance: { snapshot: { POST: /admin/snapshot } }
hunt:
  limits: { snapshotEntries: [5, 50], batch: [1, 256] }
  coverage: { snapshot: installed snapshot at }
client:
  read: { GET: '/kv/{key}' }
  write: { PUT: '/kv/{key}', body: '{value}' }
  cas: { POST: '/kv/{key}', body: "{from}\n{to}", no: 409 }
  refused: 503
  indeterminate: 504
  leader: { field: leader }
