/** The evidence of a stall names the lines at which each runtime's threads wait. */

import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { stringify } from 'yaml';
import { executableIn } from '#packages/core/executable';
import { threadSteps } from '#reports/threads/steps';
import { simulate } from '#src/run/execute/simulate';
import { readRecorded } from '#src/run/folder/recorded';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { readThreads } from '#src/run/threads/file';
import { skip } from '#test/support/skip';
import { needCompiler, sharedDirectory } from './support.ts';

interface Program {
  readonly source: string;
  readonly build: string;
  readonly adapter: object;
}

const sources = join(import.meta.dirname, 'deadlocks');
const binary = { command: './server {client.port}' };
const c = (flags: string): Program => ({
  source: 'server.c',
  build: `gcc ${flags} -pthread -o server server.c`,
  adapter: binary,
});
const java = (flags: string): Program => ({
  source: 'Server.java',
  build: 'javac Server.java',
  adapter: { command: `java ${flags} Server {client.port}` },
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
  asyncio: {
    source: 'server.py',
    build: 'python3 --version',
    adapter: { command: '/usr/bin/python3 server.py {client.port}' },
  },
};

async function stall(
  context: Mocha.Context,
  name: string,
  program: Program,
  world: 'sim' | 'real',
) {
  const [tool = ''] = program.build.split(' ');
  needCompiler(context);
  if (!executableIn(process.env['PATH'] ?? '', tool)) skip(context, `needs ${tool}`);
  using home = sharedDirectory();
  cpSync(sources, home.path, { recursive: true });
  await execa(program.build, { cwd: home.path, shell: true });
  const file = join(home.path, 'dissent.yaml');
  const client = { read: { PUT: '/{key}' }, write: { PUT: '/{key}/{value}' } };
  writeFileSync(
    file,
    stringify({ name: `blocked-${name}`, ready: { GET: '/' }, client, ...program.adapter }),
  );
  const system = await loadSystemFile(file);
  const load = { nodes: 1, clients: 4, rate: 50, time: 2, schedule: [] };
  const spec = buildSpec({ system, world, ...load, opTimeoutMs: 200, recoveryTimeoutMs: 1000 }, 1);
  const { results, folder } = await runTest(spec, { store: join(home.path, 'store') });
  if (world === 'sim') {
    assert.ok(readThreads(folder, 'workload'), 'the run went on after a dump');
    const { traceHash } = await simulate(spec, { core: 'all', hash: true });
    assert.equal((await readRecorded(folder)).circumstances.traceHash, traceHash);
  }
  const dump = readThreads(folder, 'recovery');
  assert.ok(dump);
  // A busy host or an unsupported call makes a stall inconclusive, which has no evidence.
  return (results.evidence?.steps ?? threadSteps(dump)).map(({ text }) => text).join('\n');
}

function expected({ source }: Program): RegExp {
  const lines = readFileSync(join(sources, source), 'utf8').split('\n');
  const place = (mark: string): string =>
    `\\(${basename(source)}:${1 + lines.findIndex((line) => line.endsWith(mark))}\\)`;
  return new RegExp(
    `waiting for a lock at \\S*put ${place('waits')} ← \\S*serve ${place('calls')}`,
  );
}

describe('the threads at a stall', () => {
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

  it('are read from a real process', async function () {
    const program = c('-g -fomit-frame-pointer');
    assert.match(await stall(this, 'real', program, 'real'), expected(program));
  });
});
