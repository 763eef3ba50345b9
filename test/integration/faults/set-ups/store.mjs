// A store in which n1 keeps the data and the others forward to it. $SETUP selects how it escapes
// its faults, joined by "+".
import { createSocket } from 'node:dgram';
import { appendFileSync, existsSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { text } from 'node:stream/consumers';

// An import would also load undici, which doubles the cost of a start.
const http = process.getBuiltinModule('node:http');

const [node, dir, client, peer, first] = process.argv.slice(2);
const has = (word) => process.env.SETUP.split('+').includes(word);
const parse = (address) => ({ host: address.split(':')[0], port: Number(address.split(':')[1]) });

const places = { tmpdir: `${tmpdir()}/`, cwd: './', sibling: dir, far: '../' };
const file = `${places[Object.keys(places).find(has)] ?? `${dir}/`}${node}.wal`;
const stored = existsSync(file) ? readFileSync(file, 'utf8') : '';
const values = new Map(stored.match(/^\["[^\0]*?"\]$/gm)?.map((line) => JSON.parse(line)));
const wal = has('open') ? openSync(file, 'a') : file;
if (has('pid-file')) writeFileSync(`${dir}/pid`, `${process.pid}\n`.repeat(200));
if (has('udp')) createSocket('udp4').bind(parse(peer).port, parse(peer).host);
if (has('timer')) setInterval(() => {}, 50);

function execute({ method, url: key }, body) {
  if (method === 'GET') return values.get(key) ?? 'null';
  if (has('log-inside')) appendFileSync(`${dir}/access.log`, `${key}\n`);
  if (has('log-outside')) appendFileSync(`${tmpdir()}/access.log`, `${key}\n`);
  if (!has('memory'))
    appendFileSync(wal, `\n${JSON.stringify([key, body])}\n`, { flush: !has('no-sync') });
  values.set(key, body);
  return '';
}

/** On a new connection each time. */
const send = (to, { method, url: path }, body) =>
  new Promise((resolve, reject) => {
    const options = { ...parse(to), method, path, agent: false };
    http
      .request(options, (response) => resolve(text(response)))
      .on('error', reject)
      .end(body);
  });

let advertised;

async function respond(request) {
  const body = await text(request);
  if (request.url === '/address') return client;
  if (request.url === '/role') return node === 'n1' ? 'leader' : 'follower';
  if (node === 'n1') return execute(request, body);
  if (has('advertised')) advertised ??= await send(first, { method: 'GET', url: '/address' });
  return send(advertised ?? first, request, body);
}

function serve(request, response) {
  response.sendDate = false;
  if (has('alone') && node !== 'n1') return response.writeHead(503).end();
  respond(request).then(
    (body) => response.end(body),
    () => response.writeHead(500).end(),
  );
}

for (const address of [client, peer]) http.createServer(serve).listen(parse(address));
