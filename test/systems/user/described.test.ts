/** Translation of a YAML adapter into command lines and requests. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttp } from 'node:http';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { parse } from 'yaml';
import { BadInput } from '#packages/core/errors';
import { describedSystem } from '#src/adapter/described';
import { parseReply, RespError } from '#src/adapter/resp';
import type { At } from '#src/adapter/system';
import { wordsOf } from '#src/adapter/template';

const address = (port: number) => ({ host: '127.0.0.1', port });

const atPort = (port: number): At => ({
  node: 'n2',
  number: 2,
  nodes: ['n1', 'n2'],
  options: {},
  joins: false,
  container: '',
  dir: '/a folder/data',
  listen: { client: address(port), peer: address(2) },
  peers: { n1: address(3) },
  host: () => '',
  port: () => 0,
  from: '',
  write: async () => '',
});

async function listening(server: Server): Promise<number> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return (server.address() as AddressInfo).port;
}

describe('a YAML adapter', () => {
  const file = 'examples/systems/kv.yaml';
  const kv: unknown = parse(readFileSync(file, 'utf8'));

  it('fills in placeholders, including paths with spaces', () => {
    assert.deepEqual(describedSystem(kv, file).command(atPort(1)), [
      'node',
      'kv-server.js',
      '--name=n2',
      '--data=/a folder/data',
      '--host=127.0.0.1',
      '--port=1',
      '--peer-port=2',
      '--peer=n1=127.0.0.1:3',
    ]);
    assert.deepEqual(wordsOf(`a "b c" --d='e f'`), ['a', 'b c', '--d=e f']);
  });

  it('is refused with the names of fields that are missing or empty', () => {
    const problems = (value: unknown): string => {
      try {
        return describedSystem(value, file).name;
      } catch (error) {
        return (error as Error).message;
      }
    };
    const { client, ...others } = kv as { readonly client: { readonly read: unknown } };
    assert.match(problems(others), /:\n {2}client is missing\nnext/);
    assert.match(
      problems({ ...others, client: { read: client.read } }),
      / {2}client\.write is missing/,
    );
    assert.match(problems({ ...others, client, command: undefined }), / {2}command is missing/);
    assert.match(problems({ ...others, client, name: null }), / {2}name is empty/);
    assert.match(
      problems({ ...others, client, name: 5 }),
      / {2}name is 5; allowed: lower case letters/,
    );
    assert.match(problems(parse('')), / {2}the file is empty/);
  });

  it('changes membership through commands, and reports their errors', async () => {
    const mine = describedSystem(
      {
        ...(kv as object),
        command: '{program} {peers}',
        options: { program: './old' },
        upgrade: { program: './new' },
        members: "echo 'n1 and n2, at {client}'",
        add: "sh -c 'exit 0' {leader}",
        remove: "sh -c 'echo {node} stays >&2; exit 3'",
      },
      file,
    );
    const [at, leader] = [atPort(1), { ...atPort(5), node: 'n1' }];
    assert.deepEqual(await mine.members?.(at), ['n1', 'n2']);
    let started = 0;
    await mine.add?.(at, [leader], async () => {
      started += 1;
    });
    assert.equal(started, 1);
    await assert.rejects(async () => mine.remove?.(at, [leader]), /exit code 3.*n2 stays/s);
    assert.equal(mine.command({ ...at, options: { program: './new' } })[0], './new');
    assert.throws(
      () => describedSystem({ ...(kv as object), add: 'add {leeder}' }, file),
      /add has \{leeder\}/,
    );
    assert.throws(
      () => describedSystem({ ...(kv as object), remove: 'remove {node}' }, file),
      /members is missing/,
    );
  });

  it('can run in containers named by its command', () => {
    const docker = 'examples/systems/kv-docker.yaml';
    const system = describedSystem(parse(readFileSync(docker, 'utf8')), docker);
    assert.equal(system.engine, 'docker');
    const command = system.command({ ...atPort(1), container: 'dissent-n2' });
    assert.deepEqual(command.slice(0, 5), ['docker', 'run', '--rm', '--name', 'dissent-n2']);
  });

  it('has all its errors reported at once', () => {
    const wrong = {
      name: 'x',
      command: 'x {port}',
      client: { read: { GET: '/{keys}' }, write: { PUT: '/{key}', send: ['SET'] } },
    };
    assert.throws(
      () => describedSystem(wrong, file),
      /client\.write is .*; allowed: exactly one of GET/,
    );
    const badPlaceholders = { ...wrong, client: { ...wrong.client, write: { PUT: '/{key}' } } };
    assert.throws(
      () => describedSystem(badPlaceholders, file),
      (error) =>
        error instanceof BadInput &&
        /command has \{port\}; there are: \{node\}/.test(error.message) &&
        /client\.read has \{keys\}/.test(error.message),
    );
  });

  it('maps HTTP statuses to definite failures, errors and failed preconditions', async () => {
    const requests: string[] = [];
    let status = 200;
    const server = createHttp((request, response) => {
      void request.toArray().then((parts) => {
        requests.push(`${request.method} ${request.url} ${parts.join('')}`);
        response.writeHead(status).end(request.url === '/status' ? '{"leader":"n2"}' : '7');
      });
    });
    const port = await listening(server);
    try {
      const system = describedSystem(kv, file);
      assert.deepEqual(await system.leads?.(atPort(port)), {
        leads: true,
        answer: 'it responded 200: {"leader":"n2"}',
      });
      const client = await system.connect(address(port), atPort(port));
      assert.deepEqual(await client.read?.('a/b'), 7);
      assert.equal(await client.cas?.('k', null, [1]), true);
      assert.deepEqual(requests.slice(1), ['GET /kv/a%2Fb ', 'POST /kv/k {"from":null,"to":[1]}']);
      status = 409;
      assert.equal(await client.cas?.('k', 1, 2), false);
      status = 503;
      await assert.rejects(async () => client.write?.('k', 1), { name: 'Refused' });
      status = 500;
      await assert.rejects(async () => client.write?.('k', 1), { name: 'Error' });
    } finally {
      server.close();
      server.closeAllConnections();
    }
  });

  it('supports the Redis protocol (RESP)', async () => {
    const replies = [
      '+OK\r\n',
      '$2\r\n17\r\n',
      '$-1\r\n',
      ':0\r\n',
      '-READONLY no\r\n',
      '-ERR no\r\n',
    ];
    const server = createServer((socket) => {
      socket.on('data', () => socket.write(replies.shift() ?? ''));
    });
    const port = await listening(server);
    const redis = {
      name: 'redis',
      command: 'redis-server',
      client: {
        read: { send: ['GET', '{key}'] },
        write: { send: ['SET', '{key}', '{value}'] },
        cas: { send: ['EVAL', 'script', 1, '{key}', '{from}', '{to}'], no: 0 },
        refused: 'READONLY',
      },
    };
    const client = await describedSystem(redis, 'redis.yaml').connect(address(port), atPort(port));
    try {
      await client.write?.('k', 17);
      assert.equal(await client.read?.('k'), 17);
      assert.equal(await client.read?.('none'), null);
      assert.equal(await client.cas?.('k', 1, 2), false);
      await assert.rejects(async () => client.write?.('k', 1), { name: 'Refused' });
      await assert.rejects(async () => client.write?.('k', 1), { name: 'Error' });
    } finally {
      await client.close?.();
      server.close();
    }
  });

  it('parses partial RESP replies', () => {
    const whole = Buffer.from('*3\r\n$6\r\nmaster\r\n:42\r\n*1\r\n$-1\r\n');
    for (let length = 0; length < whole.length; length += 1) {
      assert.equal(parseReply(whole.subarray(0, length)), undefined);
    }
    assert.deepEqual(parseReply(whole), [['master', 42, [null]], whole.length]);
    assert.ok(parseReply(Buffer.from('-ERR x\r\n'))?.[0] instanceof RespError);
    assert.throws(() => parseReply(Buffer.from('HTTP/1.1 400\r\n')), /not an answer/);
  });
});
