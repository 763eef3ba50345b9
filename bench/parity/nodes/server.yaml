# ../ways.ts adds what all ways have in common.
name: server
world: sim
command: node main.ts {node} {dir} {client} {peer} {peers}
peers: '{node}={host}:{port}'
tolerates: minority
events:
  apply: 'event: applied (?<index>\d+) (?<value>\S+)'
ready: { GET: /ready }
client:
  read: { GET: '/read/{key}/{clientId}/{requestNumber}' }
  write: { PUT: '/write/{key}/{clientId}/{requestNumber}', body: '{value}' }
  cas: { POST: '/cas/{key}/{clientId}/{requestNumber}', body: "{from}\n{to}", no: 409 }
  delete: { DELETE: '/delete/{key}/{clientId}/{requestNumber}' }
  add: { PATCH: '/add/{key}/{clientId}/{requestNumber}', body: '{delta}' }
  refused: 421
  leader: { field: leader }
