/** A program whose peer loses power must print the same between namespaces and in simulation. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { join } from 'node:path';
import { execa } from 'execa';
import { buildGo } from '#src/adapter/go/build';
import { reserveSubnet } from '#src/cluster/network/namespaces/addresses';
import { NamespacePower } from '#src/cluster/network/namespaces/power';
import { createNamespaces } from '#src/cluster/network/namespaces/spaces';
import { needGo, sourceOf } from '../sim-go/support.ts';
import { compile, needCompiler, sharedDirectory } from '../sim-native/support.ts';
import { needsNamespaces } from './support.ts';

const fixtures = join(import.meta.dirname, 'half-open');

const start = ([file, ...args]: readonly string[]) =>
  execa(file, args, { reject: false, timeout: 100_000 });

async function onLinux(words: readonly string[]): Promise<string> {
  using subnet = await reserveSubnet();
  await using spaces = await createNamespaces(2, subnet);
  const nodes = spaces.nodes.map((space, i) => ({
    node: `n${i + 1}`,
    host: subnet.node(i),
    space,
  }));
  const power = new NamespacePower(spaces.router, nodes);
  const listen = 'net.createServer().listen(7000, console.log)';
  const server = start(nodes[0].space.wrap([process.execPath, '-e', listen]));
  using _ = { [Symbol.dispose]: () => void server.kill() };
  await once(server.stdout, 'data');
  const lines: string[] = [];
  for await (const line of start(nodes[1].space.wrap([...words, nodes[0].host]))) {
    lines.push(line);
    if (line === 'power on') await power.on('n1');
    if (line !== 'power off') continue;
    const dropConnections = await power.off('n1');
    server.kill('SIGKILL');
    await server;
    assert.ok((await dropConnections()) > 0);
  }
  return lines.join('\n');
}

async function simulated(command: object): Promise<string> {
  const flags = ['--no-warnings', '--experimental-import-meta-resolve'];
  const main = join(fixtures, 'simulate-main.ts');
  return (await execa(process.execPath, [...flags, main, JSON.stringify(command)])).stdout;
}

const simulatedHost = '127.0.1.1';

describe('half-open connections', () => {
  before(function () {
    needsNamespaces(this);
  });

  it('end by keepalive, user timeout or reset in a native program', async function () {
    needCompiler(this);
    using directory = sharedDirectory();
    const file = await compile('../network/half-open/peer.c', directory.path);
    const expected = await onLinux([file]);
    assert.match(expected, /ETIMEDOUT.*power on.*events_of\(idle\) = 4\n.*ECONNRESET/s);
    assert.equal(await simulated({ words: [file, simulatedHost] }), expected);
  });

  it('end by keepalive or reset in a Node program', async () => {
    const file = join(fixtures, 'peer.mjs');
    const expected = await onLinux([process.execPath, file]);
    assert.match(expected, /ETIMEDOUT.*open\nECONNRESET$/s);
    assert.equal(await simulated({ words: ['node', file, simulatedHost] }), expected);
  });

  it('end likewise in a Go program, and after 15 s by default', async function () {
    needGo(this);
    const source = sourceOf(join(fixtures, 'go'));
    const expected = await onLinux([(await buildGo(source, 'real')).file]);
    const { file: goModule } = await buildGo(source, 'sim');
    assert.equal(
      await simulated({ words: ['peer', simulatedHost, 'default'], goModule }),
      `${expected}\nconnection reset by peer after 15s`,
    );
  });
});
