// A client program for kv-server.js. One in Python costs many times more to simulate.
import { createInterface } from 'node:readline';

for await (const line of createInterface({ input: process.stdin })) {
  const { f, key, value } = JSON.parse(line);
  const request = f === 'write' ? { method: 'PUT', body: JSON.stringify(value) } : {};
  const response = await fetch(`http://${process.argv[2]}/kv/${encodeURIComponent(key)}`, request);
  const outcome = { 200: { type: 'ok', value: await response.json() }, 500: { type: 'info' } };
  console.log(JSON.stringify(outcome[response.status] ?? { type: 'fail', retry: true }));
}
