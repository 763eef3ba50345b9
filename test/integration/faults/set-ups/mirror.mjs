// Nodes announce their client addresses in heartbeats. n1 sends each write there, on a new
// connection, and never retries: a replica that is partitioned misses writes for good.
import net from 'node:net';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

// An import would also load undici, which doubles the cost of a start.
const http = process.getBuiltinModule('node:http');

const [node, client, peer, ...peers] = process.argv.slice(2);
const parse = (address) => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) });
const [values, replicas, ignore] = [new Map(), new Set(), () => {}];

function announce(to) {
  const socket = net.connect(parse(to)).on('error', ignore);
  const timer = setInterval(() => socket.write(`${client}\n`), 100);
  socket.on('close', () => clearInterval(timer)).on('close', () => setTimeout(announce, 100, to));
}

const push = (to, path, body) =>
  new Promise((resolve) => {
    const options = { ...parse(to), path, method: 'POST', agent: false };
    http
      .request(options, (response) => resolve(response.resume()))
      .on('error', resolve)
      .end(body);
  });

peers.forEach(announce);
net
  .createServer((input) =>
    createInterface({ input })
      .on('line', (line) => replicas.add(line))
      .on('error', ignore),
  )
  .listen(parse(peer));
http
  .createServer(async (request, response) => {
    const [{ method, url }, body] = [request, await text(request).catch(ignore)];
    if (body === undefined) return;
    if (method === 'GET') return response.end(values.get(url) ?? 'null');
    if (method === 'PUT' && (node !== 'n1' || replicas.size < peers.length))
      return response.writeHead(421).end();
    values.set(url, body);
    if (method === 'PUT') await Promise.all([...replicas].map((to) => push(to, url, body)));
    response.end();
  })
  .listen(parse(client));
