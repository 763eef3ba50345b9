/**
 * The glue for a library with its own sockets, in each language. The test plays the library: the
 * program prints each proposal, and makes each call that it reads, after which it prints its
 * snapshot. A proposal that ends in `/refuse`, `/fail` or `/block` does that.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { executableIn } from '#packages/core/executable';
import { connectResp } from '#src/adapter/resp';
import { reservePorts } from '#src/cluster/ports';
import { built } from '#test/support/built';
import { skip } from '#test/support/skip';
import { until } from '../../safety/support/counting-cluster.ts';
import { temporaryStore } from '../../safety/support.ts';

const fixture = (name: string): string => join(import.meta.dirname, 'own-sockets', name);
const compiled = async (...build: Parameters<typeof built>) => [
  join(await built(...build), 'main'),
];

const programs = {
  go: () =>
    compiled(
      'go build -o main main.go dissent_server.go',
      fixture('main.go'),
      'sdk/go/dissent_server.go',
    ),
  node: async () => [process.execPath, fixture('main.mjs')],
  python3: async () => ['python3', '-B', fixture('main.py')],
  rustc: () =>
    compiled('rustc --edition 2021 main.rs', fixture('main.rs'), 'sdk/rust/src/dissent_server.rs'),
};

async function startNode(
  words: readonly string[],
  dir: string,
  owner: AsyncDisposableStack,
  env = {},
) {
  const [port] = owner.use(await reservePorts(1)).ports;
  const args = [...words.slice(1), '2', dir, `127.0.0.1:${port}`, '127.0.0.1:2', '1=127.0.0.1:1'];
  const child = spawn(words[0], args, {
    env: { ...process.env, PYTHONPATH: 'sdk/python', ...env },
  });
  const closed = once(child, 'close');
  let log = '';
  child.stderr.on('data', (text) => (log += text));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const next = async (): Promise<string> => (await lines.next()).value;
  const ended = () => closed.then(() => log);
  function stop() {
    child.kill('SIGKILL');
    return ended();
  }
  owner.defer(async () => {
    await stop();
  });
  async function connect() {
    const connection = await connectResp({ host: '127.0.0.1', port });
    owner.defer(() => connection.close());
    const send = (command: string) => connection.send([command]).catch(({ message }) => message);
    return Object.assign(send, { close: () => connection.close() });
  }
  const isReady = () =>
    connect().then(
      async (send) => (await send('PING')) === 'PONG',
      () => false,
    );
  await until('the node listens', isReady, 60_000);
  function call(name: string, text = '') {
    child.stdin.write(`${name} ${text}\n`);
    return next();
  }
  return { connect, next, call, stop, ended };
}

type Node = Awaited<ReturnType<typeof startNode>>;

/** Returns a client of a node that has applied its probe. */
async function serving(node: Node) {
  const send = await node.connect();
  assert.match(await send('write/1.1/k/0'), /^REFUSED /);
  await node.call('apply', await node.next());
  return send;
}

for (const [tool, program] of Object.entries(programs)) {
  describe(`the glue for own sockets with ${tool}`, () => {
    let words: readonly string[];
    let owner: AsyncDisposableStack;
    let start: (env?: object) => Promise<Node>;
    before(async function () {
      if (!executableIn(process.env['PATH'] ?? '', tool)) skip(this, `no ${tool}`);
      words = await program();
    });
    beforeEach(() => {
      owner = new AsyncDisposableStack();
      const folder = owner.adopt(temporaryStore(), (one) => one.remove());
      start = (env) => startNode(words, folder.path, owner, env);
    });
    afterEach(() => owner.disposeAsync());

    it('responds to each command when it is applied, and to a read on request', async () => {
      const node = await start();
      const send = await serving(node);
      for (const [command, reply] of [
        ['read/1.2/k', null],
        ['cas/1.3/k/null/%22%C3%A9%2F%22', 1],
        ['cas/1.4/k/null/5', 0],
        ['read/1.5/k', '"é/"'],
        ['delete/1.6/k', 1],
        ['add/1.7/k/-2', 1],
        ['add/1.8/k/9', 1],
        ['read/1.9/k', '7'],
      ] as const) {
        const response = send(command);
        await node.call('apply', await node.next());
        assert.equal(await response, reply, command);
      }
      const response = send('read/1.10/k');
      assert.match(await node.call('read', await node.next()), /,8\.$/);
      assert.equal(await response, '7');
    });

    it('refuses only what the library has not taken', async () => {
      const node = await start();
      const send = await serving(node);
      assert.match(await send('write/1.2/k/fail'), /^UNKNOWN .*lost leadership/);
      assert.doesNotMatch(await send('write/1.3/k/1'), /^(?:REFUSED|UNKNOWN)/, 'it is closed');
      const other = await node.connect();
      await node.call('apply', 'probe/9.9/1');
      assert.match(await other('write/2.4/k/1'), /^REFUSED .*last proposal/);
    });

    it('stops proposing for clients once one has left without a response', async () => {
      const node = await start();
      const send = await serving(node);
      void send('write/1.2/k/block');
      await node.next();
      send.close();
      let request = 2;
      const isRefusing = async () =>
        /last proposal/.test(await (await node.connect())(`write/2.${++request}/k/fail`));
      await until('the node refuses', isRefusing, 60_000);
      assert.match(await (await node.connect())('write/3.999/k/1'), /^REFUSED/);
    });

    it('leaves refusals to a library that has refused', async () => {
      const node = await start();
      const send = await serving(node);
      assert.equal(await send('write/1.2/k/refuse'), 'REFUSED not the leader');
      assert.match(await send('write/1.3/k/fail'), /^UNKNOWN/);
      assert.match(await (await node.connect())('write/2.4/k/fail'), /^UNKNOWN/);
    });

    it('logs commands, roles and duplicates, also after a snapshot', async () => {
      const node = await start();
      for (const entry of ['', 'no-op', 'add/1.1/k/1']) await node.call('apply', entry);
      for (const role of ['Leader', 'leader']) await node.call('role', role);
      const snapshot = await node.call('apply', 'add/1.2/k/1');
      assert.equal(await node.call('restore'), '0.');
      await node.call('restore', snapshot);
      assert.equal(await node.call('apply', 'add/1.1/k/1'), snapshot);
      void node.call('restore', snapshot.slice(0, -1));
      const [events, end] = (await node.ended()).split(/(?<=order: .*\n)/);
      assert.deepEqual(
        events
          .replaceAll("'", '"')
          .split(/\n?event: |\n/)
          .filter(Boolean),
        [
          'ignored "no-op"',
          'applied 1 add/1.1/k/1',
          'leader in term 3',
          'applied 2 add/1.2/k/1',
          'installed snapshot 0',
          'installed snapshot 2',
          'applied twice or out of order: add/1.1/k/1',
        ],
      );
      assert.match(end, /the snapshot is damaged/);
    });

    it('recovers a persistent state, and skips only the commands that it has', async () => {
      const first = await start();
      await first.call('persist');
      const snapshot = await first.call('apply', 'add/1.1/k/1');
      await first.stop();
      const second = await start();
      assert.equal(await second.call('persist'), snapshot);
      for (const id of ['1.1', '1.2', '1.2']) await second.call('apply', `add/${id}/k/1`);
      assert.match(await second.stop(), /snapshot 1\n.*applied 2 .*\n.*twice.*1\.2.*\n$/);
    });

    if (tool === 'go' || tool === 'rustc')
      it('assembles a command from its integers in any order, but not from a mixture', async () => {
        const node = await start({ INTEGERS: '1' });
        const send = await node.connect();
        async function integersOf(command: string): Promise<string[]> {
          const integers = [];
          while (2 * integers.length < command.length + 5) integers.push(await node.next());
          return integers;
        }
        await send('read/1.1/k');
        for (const one of await integersOf('probe/1.1/2')) await node.call('integer', one);
        void send('write/1.4096/k/1');
        const abandoned = await integersOf('write/1.4096/k/1');
        const response = (await node.connect())('write/2.6144/k/2');
        const [first, ...rest] = await integersOf('write/2.6144/k/2');
        let snapshot = '';
        for (const one of ['0', first, ...abandoned.slice(1), ...rest.slice(1).reverse()])
          snapshot = await node.call('integer', one);
        assert.doesNotMatch(snapshot, /v\//);
        await node.call('restore', snapshot);
        assert.match(await node.call('integer', rest[0]), /^(?=.*v\/k\/2,)[^p]*,1\.$/);
        assert.equal(await response, 1);
      });
  });
}
