name: go-kv
go: ./kv
command: kv -node={node} -dir={dir} -listen={client.host}:{client.port},{peer.host}:{peer.port} -peers={all} -bug={bug}
lists:
  all: { each: '{host}:{port}' }
options:
  bug: [none, no-sync, race, panic, loop, tight-loop, frequent-sync]
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}', body: '{value}' }
  cas: { POST: '/{key}', body: '{"from":{from},"to":{to}}', no: 409 }
