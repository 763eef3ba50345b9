/** The evidence of a stall names the lines at which each runtime's threads wait. */

import assert from 'node:assert/strict';
import { useWarmWorker } from '#test/support/warm-worker';
import { binary, c, expected, type Program, stall } from './deadlock.ts';

const java = (flags: string): Program => ({
  source: 'Server.java',
  build: 'javac Server.java',
  adapter: { command: `java ${flags} Server {client.port}` },
});

const python = (interpreter: string): Program => ({
  source: 'server.py',
  build: `${interpreter} -m venv --without-pip venv`,
  adapter: { command: 'venv/bin/python server.py {client.port}' },
});

const programs: Readonly<Record<string, Program>> = {
  c: c('-g'),
  'stripped-go': {
    source: 'go/main.go',
    build: 'go build -C go -ldflags=-s -o ../server',
    adapter: binary,
  },
  'wasm-go': {
    source: 'go/main.go',
    build: 'go version',
    adapter: { go: './go', command: 'server {client.port}' },
  },
  // The program's methods are compiled, and those of the JDK interpreted.
  java: java('-Xcomp -XX:TieredStopAtLevel=1 -XX:CompileCommand=compileonly,Server::*'),
  // The layouts of CPython differ by release, and the system's is usually older than the default.
  'asyncio-system': python('/usr/bin/python3'),
  asyncio: python('python3'),
};

describe('the threads at a stall', () => {
  useWarmWorker();
  for (const [name, program] of Object.entries(programs)) {
    it(`are grouped by their lines, without changing the execution: ${name}`, async function () {
      const text = await stall(this, name, program, 'sim');
      assert.match(text, new RegExp(`^n1 \\(\\d\\d+ \\w+s\\) ${expected(program).source}`, 'm'));
    });
  }

  it('are addresses in a stripped program, which is named as such', async function () {
    const text = await stall(this, 'stripped', c('-s'), 'sim');
    assert.match(text, /waiting for a lock at \? \(server\+0x\w+\)/);
    assert.match(text, /server is stripped/);
  });
});
