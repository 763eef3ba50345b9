# One node of server.js, whose capacity is 1000 / (serviceMs + stallMs / every) per second.
name: queue
command: node server.js {client.host} {client.port} {serviceMs} {stallMs} {every}
options: { serviceMs: 10, stallMs: 0, every: 400 }
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}/{value}' }
