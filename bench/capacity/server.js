// A key-value server with a known capacity: it serves one request at a time, and each takes
// SERVICE_MS without using the CPU. After EVERY requests it stops for STALL_MS, as for a snapshot.
//
//     node server.js HOST PORT SERVICE_MS STALL_MS EVERY

import { createServer } from 'node:http';

const [host, port, serviceMs, stallMs, every] = process.argv.slice(2);
const values = new Map();
let freeAtMs = 0;
let count = 0;

createServer((request, response) => {
  const [, key, value] = request.url.split('/');
  // Deadlines are absolute, so that late timers do not add up.
  freeAtMs = Math.max(freeAtMs, performance.now()) + Number(serviceMs);
  if (++count % Number(every) === 0) freeAtMs += Number(stallMs);
  setTimeout(() => {
    if (value !== undefined) values.set(key, decodeURIComponent(value));
    response.statusCode = values.has(key) ? 200 : 404;
    response.end(values.get(key));
  }, freeAtMs - performance.now());
}).listen(Number(port), host);
