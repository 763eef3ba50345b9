name: c-store
init: sh -c 'mkdir {dir}/keys && sync {dir}'
command: ./store {client.port}
cwd: '{dir}'
defaults: { nodes: 1 }
client:
  read: { GET: '/kv/{key}' }
  write: { PUT: '/kv/{key}', body: '{value}' }
