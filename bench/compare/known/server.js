// A key-value server that responds after LATENCY_MS, and once drops all requests for OUTAGE_MS.
//
//     node server.js HOST PORT LATENCY_MS OUTAGE_MS

import { createServer } from 'node:http';
import { outageOf } from './outage.js';

const [host, port, latencyMs, outageMs] = process.argv.slice(2);
const isDown = outageOf(Number(outageMs));
const values = new Map();

createServer((request, response) => {
  if (isDown(performance.now())) return;
  const [, key, value] = request.url.split('/');
  setTimeout(() => {
    if (value !== undefined) values.set(key, decodeURIComponent(value));
    response.statusCode = values.has(key) ? 200 : 404;
    response.end(values.get(key));
  }, Number(latencyMs));
}).listen(Number(port), host);
