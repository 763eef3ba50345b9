/**
 * Runs whose nodes do not use their links are inconclusive, whichever server or network carries the
 * links.
 */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '#src/cluster/ports';
import { findRealServer } from '#src/cluster/toxiproxy/discover';
import { buildSpec, loadSystemFile, runTest } from '#src/index';
import { skip } from '#test/support/skip';
import { assertPasses, between, link, needsNamespaces, startEchoing, until } from './support.ts';

async function provesTraffic(toxiproxy) {
  await using running = await startEchoing({ toxiproxy });
  const { links } = running.cluster;
  const unused = /the nodes do not use these links/;
  await assert.rejects(links.cut('a', between('n1', 'n2'), 'hold'), unused);
  await links.heal('a');
  // One connection stays open, and the other has ended.
  assertPasses(await running.echo('n1', 'n2', { keep: 'open' }));
  assertPasses(await running.echo('n1', 'n3'));
  await links.cut('b', [link('n1', 'n2')], 'hold');
  await links.cut('c', [link('n1', 'n3')], 'hold');
  await assert.rejects(links.cut('d', between('n2', 'n3'), 'hold'), unused);
}

describe('evidence of traffic with upstream Toxiproxy', () => {
  before(function () {
    if (findRealServer() === undefined) skip(this, 'toxiproxy-server was not found');
    if (process.platform !== 'linux') skip(this, 'needs Linux');
  });

  it('comes from the socket table', () => provesTraffic('real'));

  it('ignores its metrics, which count a connection only when it has ended', async () => {
    const [port] = await freePorts(1);
    const args = ['-host', '127.0.0.1', '-port', String(port), '-proxy-metrics'];
    using server = spawn(findRealServer(), args, { stdio: 'ignore' });
    const url = `http://127.0.0.1:${port}`;
    await until(`pid ${server.pid}`, () => fetch(`${url}/version`).catch(() => false));
    await provesTraffic(url);
  });
});

describe('nodes that replicate nothing', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-unused-'));
  after(() => rmSync(folder, { recursive: true }));

  async function run(name, peerPort, { network, more = '' } = {}) {
    const file = join(folder, `${name}.yaml`);
    const program = JSON.stringify(join(import.meta.dirname, 'lone-node.mjs'));
    writeFileSync(
      file,
      `name: ${name}
command: node ${program} {client.host} {client.port} ${peerPort} {peers}
peers: '{host}:{port}'
client: { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } }
${more}`,
    );
    await loadSystemFile(file);
    const request = { system: name, nodes: 2, time: 2, rate: 50, recoveryTimeoutMs: 2000 };
    return (await runTest(buildSpec(request, 1), { store: folder, network })).results;
  }

  it('violate linearizability if they reach each other', async () => {
    assert.equal((await run('connected', '{peer.port}')).exitCode, 1);
  });

  for (const network of ['proxies', 'namespaces']) {
    it(`are not blamed if the addresses of their peers lead nowhere, with ${network}`, async function () {
      if (network === 'namespaces') needsNamespaces(this);
      const { exitCode, reasons } = await run(`lone-${network}`, 'none', { network });
      assert.equal(exitCode, 2);
      assert.match(reasons[0], /no traffic was seen between n1, n2 and any other node/);
    });
  }

  it('are told about a source address that `addresses: shared` cannot attribute', async function () {
    if (process.platform !== 'linux') skip(this, 'needs Linux');
    const file = join(folder, 'stranger.mjs');
    const program = JSON.stringify(join(import.meta.dirname, 'lone-node.mjs'));
    writeFileSync(
      file,
      `export default {
        name: 'stranger',
        addresses: 'shared',
        command: ({ listen }) => ['node', ${program}, listen.client.host, \`\${listen.client.port}\`, \`\${listen.peer.port}\`],
        form: ([at]) => fetch(\`http://\${at.host('n2')}:\${at.port('n2')}/\`),
        connect: () => ({}),
      };`,
    );
    await loadSystemFile(file);
    const running = runTest(buildSpec({ system: 'stranger', nodes: 2 }, 1), { store: folder });
    await assert.rejects(running, /closed a connection from 127\.0\.0\.1 to 127\.0\.1\.2:.*`from`/);
  });
});
