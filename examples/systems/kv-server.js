/**
 * A replicated key-value store over HTTP, in plain Node. Each key is an independent CASPaxos
 * register: a proposer collects promises from a majority, applies the change to the value with the
 * highest ballot, and has a majority accept it. The leader is only an optimization.
 *
 *     node kv-server.js --name n1 --port 8001 --peer-port 9001 --data DIR --peer n2=127.0.0.1:9002 --peer n3=127.0.0.1:9003
 *
 * It listens on --host, by default 127.0.0.1.
 *
 *     GET, PUT or DELETE /kv/KEY   POST /kv/KEY {"from": ..., "to": ...}   GET /status
 *     421 or 503: definite failure.   409: precondition failed.   500: indeterminate.
 */

import { mkdir, open, readFile, rename, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { isDeepStrictEqual, parseArgs } from 'node:util';

const word = { type: 'string' };
const { values: options } = parseArgs({
  options: {
    name: word,
    host: { ...word, default: '127.0.0.1' },
    port: word,
    'peer-port': word,
    data: word,
    peer: { ...word, multiple: true },
  },
});
const me = options.name;
const peers = new Map((options.peer ?? []).map((peer) => peer.split('=')));
const names = [me, ...peers.keys()].sort();
const majority = Math.floor(names.length / 2) + 1;

/** The acceptor state of each key, and the highest known ballot. */
const registers = new Map();
let highest = 0;
await mkdir(options.data, { recursive: true });
const path = `${options.data}/log`;
// A power loss can cut the last append short, or leave zeros in it. That append was never
// acknowledged.
const [text] = (await readFile(path, { encoding: 'utf8', flag: 'a+' })).split('\0', 1);
const whole = text.slice(0, text.lastIndexOf('\n') + 1);
// After a crash or a failed sync, the end of the log may be only in the page cache, so it is
// written again.
await writeFile(`${path}.new`, whole, { flush: true });
await rename(`${path}.new`, path);
const directory = await open(options.data);
await directory.sync();
await directory.close();
const log = await open(path, 'a');
for (const line of whole.split('\n').slice(0, -1)) {
  const [key, register] = JSON.parse(line);
  registers.set(key, register);
  highest = Math.max(highest, register.promised);
}

/**
 * Group commit: `saved` resolves when the line is durable. Lines that arrive during a sync share
 * the next one.
 */
let waiting = '';
let flushed = Promise.resolve();
let next;
function saved(line) {
  waiting += line;
  next ??= flushed = flushed.then(async () => {
    const lines = waiting;
    [waiting, next] = ['', undefined];
    await log.appendFile(lines);
    await log.datasync();
  });
  return next;
}

/**
 * The acceptor: handles a prepare or accept request. Returns its previous state or, to reject, only
 * the promised ballot.
 */
async function vote({ key, ballot, accept, value }) {
  const register = registers.get(key) ?? { promised: 0, accepted: 0, value: null };
  if (accept ? ballot < register.promised : ballot <= register.promised)
    return { promised: register.promised };
  const next = accept
    ? { promised: ballot, accepted: ballot, value }
    : { ...register, promised: ballot };
  registers.set(key, next);
  await saved(`${JSON.stringify([key, next])}\n`);
  return register;
}

const ask = async (node, path, body) => {
  const signal = AbortSignal.timeout(400);
  const answer = await fetch(`http://${peers.get(node)}${path}`, { method: 'POST', body, signal });
  return answer.json();
};

/**
 * Runs one phase. Resolves with the votes once a majority has granted them, or with fewer once all
 * requests have settled.
 */
function votes(proposal) {
  const { promise, resolve } = Promise.withResolvers();
  const given = [];
  let open = names.length;
  const count = (answer) => {
    if (answer?.accepted !== undefined) given.push(answer);
    else if (answer !== undefined) highest = Math.max(highest, answer.promised);
    open -= 1;
    if (given.length === majority || open === 0) resolve(given);
  };
  vote(proposal).then(count, () => count());
  for (const node of peers.keys())
    ask(node, '/vote', JSON.stringify(proposal)).then(count, () => count());
  return promise;
}

/**
 * The proposer: returns the HTTP status and the previous value. `change` returns the new value, or
 * undefined if its precondition fails.
 */
async function perform(key, change) {
  highest = (Math.floor(highest / 100) + 1) * 100 + names.indexOf(me);
  const ballot = highest;
  const promises = await votes({ key, ballot });
  if (promises.length < majority) return [503, null];
  const { value } = promises.reduce((a, b) => (b.accepted > a.accepted ? b : a));
  const next = change(value);
  const accepted = await votes({
    key,
    ballot,
    accept: true,
    value: next === undefined ? value : next,
  });
  if (accepted.length < majority) return [500, null];
  return [next === undefined ? 409 : 200, value];
}

/** Serializes the operations on each key, so that a node does not preempt its own ballots. */
const queues = new Map();
function inTurn(key, work) {
  const turn = (queues.get(key) ?? Promise.resolve()).then(work);
  queues.set(
    key,
    turn.catch(() => {}),
  );
  return turn;
}

/**
 * The leader is the first node, by name, that reaches a majority. Only it proposes, which avoids
 * duelling proposers.
 */
const sound = new Set();
let reached = 0;
const leader = () => names.find((node) => (node === me ? reached >= majority : sound.has(node)));
setInterval(async () => {
  const looks = [...peers.keys()].map(async (node) => {
    const isSound = await ask(node, '/ping').catch(() => undefined);
    if (isSound) sound.add(node);
    else sound.delete(node);
    return isSound === undefined ? 0 : 1;
  });
  reached = 1 + (await Promise.all(looks)).reduce((a, b) => a + b, 0);
}, 100);

const changes = {
  GET: () => (value) => value,
  PUT: (value) => () => value,
  DELETE: () => () => null,
  POST:
    ({ from, to }) =>
    (value) =>
      isDeepStrictEqual(value, from) ? to : undefined,
};

/**
 * Skips a queued request whose client has disconnected, so that it does not delay the requests
 * behind it.
 */
async function answerClient({ method, url }, body, isGone) {
  if (url === '/status') return [200, { leader: leader() }];
  if (leader() !== me) return [421, { leader: leader() }];
  const key = decodeURIComponent(url.slice('/kv/'.length));
  const change = changes[method](body && JSON.parse(body));
  return inTurn(key, () => (isGone() ? [503, null] : perform(key, change)));
}

const answerPeer = async ({ url }, body) => [
  200,
  url === '/vote' ? await vote(JSON.parse(body)) : reached >= majority,
];

function listen(port, answer) {
  const server = createServer(async (request, response) => {
    // A connection may break in the middle of a large body.
    const chunks = await request.toArray().catch(() => undefined);
    if (chunks === undefined) return;
    const body = Buffer.concat(chunks).toString();
    const [status, value] = await answer(request, body, () => response.destroyed);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
  });
  server.listen(Number(port), options.host);
}
listen(options['peer-port'], answerPeer);
listen(options.port, answerClient);
