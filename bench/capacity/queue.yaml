# One node of server.js, whose capacity is 1000 / serviceMs per second.
name: queue
command: node server.js {client.host} {client.port} {serviceMs}
options: { serviceMs: 10 }
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}/{value}' }
