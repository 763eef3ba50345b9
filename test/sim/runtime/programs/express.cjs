const express = require('express');

const app = express().use(express.json());
const notes = new Map();
app.put('/notes/:key', (request, response) => {
  notes.set(request.params.key, request.body);
  response.sendStatus(201);
});
app.get('/notes/:key', (request, response) => response.json(notes.get(request.params.key)));
app.use((error, _request, response, _next) => response.status(error.status).send(error.type));

const server = app.listen(0, '127.0.0.1', async () => {
  const headers = { 'content-type': 'application/json' };
  const requests = [
    ['/notes/a', { method: 'PUT', headers, body: '{"milk":1}' }],
    ['/notes/a', { method: 'PUT', headers, body: '{broken' }],
    ['/notes/a'],
    ['/elsewhere'],
  ];
  for (const [path, init] of requests) {
    const response = await fetch(`http://127.0.0.1:${server.address().port}${path}`, init);
    console.log(response.status, response.headers.get('etag'), await response.text());
  }
  server.close();
});
