/** Workloads adapt to the operations that an adapter's client supports. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { compareCommand } from '#src/batch/compare/command';
import { realStrategy } from '#src/batch/hunt/generate/real';
import { fittedTest, fittedToAll, servedBy, workloadsFor } from '#src/run/spec/abilities';
import { buildSpec, type TestRequest } from '#src/run/spec/build-spec';
import { loadMachineFile, loadSystemFile } from '#src/run/spec/system-files';

const store = resolve('examples/tutorial/notes.mjs');
const description = `
name: plain
command: ${process.execPath} ${store} --name={node} --port={client.port} --peer-port={peer.port} {peers}
peers: --peer={node}={host}:{port}
client:
  read: { GET: '/kv/{key}', missing: 404 }
  write: { PUT: '/kv/{key}', body: '{value}' }
`;

describe('clients that only read and write', () => {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-abilities-'));
  const file = join(folder, 'plain.yaml');
  before(async () => {
    writeFileSync(file, description);
    await loadSystemFile(file);
  });
  after(() => rmSync(folder, { recursive: true, force: true }));

  const readsAndWrites = {
    serves: ({ f }: { readonly f: string }) => f === 'read' || f === 'write',
  };

  it('get only compatible workloads, with cas disabled', () => {
    assert.deepEqual(workloadsFor(readsAndWrites.serves), ['register', 'causal']);
    const spec = buildSpec({ system: 'plain', nodes: 3 }, 1);
    assert.equal(fittedTest(spec, readsAndWrites).workloadOptions['cas'], false);
    assert.deepEqual(fittedTest(spec, {}), spec);
    const explicit = buildSpec({ system: 'plain', workloadOptions: { cas: true } }, 1);
    assert.deepEqual(fittedTest(explicit, readsAndWrites), explicit, 'an explicit option wins');
  });

  it('are detected by starting the system once, for hunts and comparisons', async () => {
    const { workloads } = await servedBy('plain', {});
    assert.deepEqual(workloads, ['register', 'causal']);
    assert.equal(await servedBy('raft', {}), undefined);
    const subject = {
      system: 'plain',
      systemOptions: undefined,
      workload: undefined,
      nemesis: undefined,
    };
    const drawn = Array.from({ length: 60 }, (_, seed) =>
      realStrategy.generate({ ...subject, workloads }, seed),
    );
    assert.deepEqual(new Set(drawn.map(({ workload }) => workload)), new Set(workloads));
    assert.equal(resolve(drawn[0]?.systemFile ?? ''), file, 'the repro of a failure has it too');
    const request: Pick<TestRequest, 'workloadOptions'> = {};
    const { workloadOptions } = await fittedToAll(request, ['raft', 'plain'], {});
    assert.deepEqual(workloadOptions, { cas: false });
  });
});

describe('the command of a comparison', () => {
  it("includes the custom state machine's file", async () => {
    const file = 'examples/machines/bank.ts';
    const names = [await loadMachineFile(file, 'raft'), await loadMachineFile(file, 'paxos')];
    const systems = [`${names[0]}:preVote=false`, ...names.slice(1)];
    const spec = buildSpec({ system: names[0] ?? '' }, 1);
    const command = compareCommand({ systems, rounds: 1, seed: 1 }, spec, 'store');
    assert.match(
      command,
      /^npx dissent compare raft:preVote=false paxos --machine examples\/machines\/bank\.ts /,
    );
  });
});
