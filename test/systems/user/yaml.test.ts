/** YAML adapters: placeholders, quotes, groups, headers, encodings and response fields. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describedSystem } from '#src/adapter/described';
import { wordsOf } from '#src/adapter/template';
import { systemNamed } from '#src/run/spec/system-files';

const address = (port) => ({ host: '127.0.0.1', port });
const ports = { peer: 10, election: 20 };
const at = (more = {}) => ({
  node: 'n2',
  number: 2,
  nodes: ['n1', 'n2', 'n3'],
  groups: { voter: ['n1', 'n3'] },
  options: {},
  dir: '/a folder',
  listen: { client: address(1), peer: address(2) },
  peers: {},
  peer: (node, port = 'peer') => address(ports[port] + Number(node.slice(1))),
  ...more,
});
const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } };
const adapter = (more) => describedSystem({ name: 'x', command: 'x', client, ...more }, 'x.yaml');

describe('placeholders of a YAML adapter', () => {
  it('are filled whatever an option is called', () => {
    const options = { sync_mode: 'always', 'read-mode': 'leader', v2: true, größe: 3, from: 'me' };
    const command = 'x {sync_mode} {read-mode} {v2} {größe} {from}';
    assert.deepEqual(adapter({ command, options }).command(at({ options })), [
      'x',
      'always',
      'leader',
      'true',
      '3',
      'me',
    ]);
  });

  it('are refused wherever they are misspelt', () => {
    const wrong = '{client_port}';
    const places = {
      command: { command: `x ${wrong}` },
      init: { init: ['x', wrong] },
      env: { env: { PORT: wrong } },
      config: { config: { 'a.conf': wrong } },
      ready: { ready: { GET: `/${wrong}` } },
      'leads.run': { leads: { run: `x ${wrong}` } },
      'groups.a.command': { groups: { a: { command: `x ${wrong}` } } },
      'lists.all.each': { lists: { all: { each: wrong } } },
      'client.headers': { client: { ...client, headers: { a: wrong } } },
    };
    for (const [where, fields] of Object.entries(places)) {
      assert.throws(
        () => adapter(fields),
        (error) => error.message.includes(`${where} has ${wrong}; there are:`),
        where,
      );
    }
    assert.throws(() => adapter({ command: 'x {dir|b64}' }), /the filter "b64"; there are: base64/);
    assert.throws(() => adapter({ command: 'x --peers={peers}' }), /only as a whole word/);
  });

  it('leave shell variables and literal braces alone', () => {
    const command = ['sh', '-c', `echo $\{MY_DIR} {lbrace}tag1} {"a":{number}}`];
    assert.equal(adapter({ command }).command(at())[2], `echo $\{MY_DIR} {tag1} {"a":2}`);
  });

  it('list nodes in one argument', () => {
    const system = adapter({
      command: 'x --all={all} {others} {voters}',
      ports: ['election'],
      peerPorts: ['peer', 'election'],
      groups: { voter: {} },
      lists: {
        all: { each: '{node}={peer}:{election.port}' },
        others: { each: '{number}', of: 'others', join: ' ' },
        voters: { each: '{port}', of: 'voter' },
      },
    });
    assert.deepEqual(system.command(at()), [
      'x',
      '--all=n1=127.0.0.1:11:21,n2=127.0.0.1:12:22,n3=127.0.0.1:13:23',
      '1 3',
      '11,13',
    ]);
  });
});

describe('a command line of a YAML adapter', () => {
  it('is split as the shell splits it', () => {
    const lines = [
      String.raw`a "{\"id\":1}" My\ Files Jo\'s`,
      String.raw`'a\b' "a\b" "a\\b" a\\b "it's" 'say "x"'`,
      `a '' "" b'c d'"e f" \\\n g\th`,
    ];
    for (const line of lines) {
      const printed = execFileSync('sh', ['-c', `printf '%s\\0' ${line}`], { encoding: 'utf8' });
      assert.deepEqual(wordsOf(line), printed.split('\0').slice(0, -1), line);
    }
    assert.deepEqual(wordsOf(String.raw`.\bin\kv.exe x`), [String.raw`.\bin\kv.exe`, 'x']);
  });

  it('is refused if a quote is never closed', () => {
    for (const field of ['command', 'init', 'peers', 'form']) {
      assert.throws(
        () => adapter({ [field]: "x --owner=Jo's" }),
        new RegExp(`${field} has a ' that is never closed.*as a list`),
      );
    }
  });
});

describe('the requests of a YAML adapter', () => {
  let server: Server;
  let port = 0;
  let requests = [];
  const values = new Map();
  before(async () => {
    // Like etcd's gateway, it omits fields that are empty or false.
    const serve = async (request, response) => {
      const body = (await request.toArray()).join('');
      requests.push(request);
      const value = values.get(request.url);
      const [from, to] = body.split(' ');
      const isSwap = request.method === 'POST' && value === from;
      if (request.method === 'PUT' || isSwap) values.set(request.url, to ?? from);
      const item = value === undefined ? {} : { item: [{ value }] };
      response.end(JSON.stringify({ role: { is: 'n2' }, ...item, ...(isSwap && { ok: true }) }));
    };
    server = createServer((request, response) => void serve(request, response)).listen(
      0,
      '127.0.0.1',
    );
    await once(server, 'listening');
    ({ port } = server.address());
  });
  beforeEach(() => {
    requests = [];
  });
  after(() => {
    server.close();
    server.closeAllConnections();
  });
  const connect = (field, casField = 'ok') =>
    adapter({
      options: { token: 't' },
      client: {
        headers: { Authorization: 'Bearer {token}', 'X-Kind': 'any' },
        read: { GET: '/{key|hex}', field, decode: 'base64' },
        write: { PUT: '/{key|hex}', body: '{value|base64}', headers: { 'x-kind': 'write' } },
        cas: { POST: '/{key|hex}', body: '{from|base64} {to|base64}', field: casField },
      },
    }).connect(address(port), at({ options: { token: 't' } }));

  it('have headers and encodings, and follow a path into the response', async () => {
    for (const field of ['item[0].value', 'item.0.value']) {
      const one = await connect(field);
      await one.write('k', [4]);
      const { url, headers } = requests.at(-1);
      assert.deepEqual(
        [url, headers.authorization, headers['x-kind']],
        ['/6b', 'Bearer t', 'write'],
      );
      assert.equal(await one.read('none'), null);
      assert.deepEqual(await one.read('k'), [4]);
      assert.equal(await one.cas('k', 1, 2), false);
      assert.equal(await one.cas('k', [4], 5), true);
    }
  });

  it('report a wrong field path as an adapter bug, quoting the response', async () => {
    await assert.rejects((await connect('item.value')).read('none'), {
      name: 'Mistake',
      message: /client\.read\.field is "item\.value".* no such field: 200: .*"item":\[/,
    });
    await assert.rejects((await connect('item.0.value', 'okay')).cas('none', 1, 2), {
      name: 'Mistake',
      message: /client\.cas\.field is "okay".*"ok":true/,
    });
  });

  it('detect readiness and leadership by a field, a port or a command', async () => {
    const here = at({ listen: { client: address(1), admin: address(port) } });
    const leads = async (probe) =>
      (await adapter({ ports: ['admin'], leads: probe }).leads(here)).leads;
    const status = { GET: '/', port: 'admin', field: 'role.is' };
    assert.equal(await leads({ ...status, is: '{node}' }), true);
    assert.equal(await leads({ ...status, is: 'n1' }), false);
    assert.equal(await leads({ run: 'echo {node}', has: 'n2' }), true);
    assert.equal(await adapter({ ready: { run: 'false' } }).ready(here), false);
    assert.equal(await adapter({ ready: { run: 'true' } }).ready(here), true);
  });
});

describe('the file of an adapter', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-yaml-'));
  });
  after(() => rmSync(folder, { recursive: true }));
  const saved = (name, bytes) => {
    writeFileSync(join(folder, name), bytes);
    return systemNamed(join(folder, name));
  };

  it('may have CRLF and an upper-case extension, but not be UTF-16', async () => {
    const text = readFileSync('examples/systems/etcd-gateway.yaml', 'utf8').replaceAll(
      '\n',
      '\r\n',
    );
    assert.equal(await saved('KV.YAML', text), 'etcd-gateway');
    await assert.rejects(saved('wide.yml', Buffer.from(`\ufeff${text}`, 'utf16le')), /not UTF-8/);
  });

  it('names a no-break space, and a number in quotes', async () => {
    await assert.rejects(
      saved('pasted.yaml', 'name:\u00a0x\ncommand: x\n'),
      /:1: .*no-break space/,
    );
    assert.throws(
      () => adapter({ startTimeoutMs: '500' }),
      /is "500"; allowed: a number .*, without quotes/,
    );
  });

  it('names the cause if Node.js cannot load it as a module', async () => {
    const text = 'export default {};';
    await assert.rejects(saved('KV.MJS', text), /rename it to end with \.mjs/);
    await assert.rejects(saved('wide.mjs', Buffer.from(`\ufeff${text}`, 'utf16le')), /UTF-16/);
  });
});
