name: go-signals
go: { package: ./kv, tags: [signals] }
command: kv -node={node} -dir={dir} -listen={client.host}:{client.port},{peer.host}:{peer.port} -peers={all}
lists:
  all: { each: '{host}:{port}' }
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}', body: '{value}' }
