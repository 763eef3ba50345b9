name: known-server
command: node server.js {client.host} {client.port} {latencyMs} {outageMs}
options: { latencyMs: 80, outageMs: 600 }
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}/{value}' }
