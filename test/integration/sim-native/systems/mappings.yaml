name: mappings
command: sh -c 'program=$PWD/mappings; cd {dir}; exec $program {client.port}'
defaults: { nodes: 1 }
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}/{value}' }
