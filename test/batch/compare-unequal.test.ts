/** Comparisons of systems that differ in what they report and in what they persist. */

import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compareSummary } from '#reports/compare/console';
import { verdictName } from '#reports/compare/text';
import { compare } from '#src/batch/compare/compare';
import { durabilityWarning } from '#src/batch/compare/durability';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

/** n1 is its leader. It logs every write, and syncs none. */
const server = `
  import { appendFileSync } from 'node:fs';
  import { createServer } from 'node:http';
  const [node, dir, host, port] = process.argv.slice(2);
  const values = {};
  createServer(({ url }, response) => {
    const [key, value] = url.split('?');
    if (node !== 'n1') return response.writeHead(503).end();
    if (value) appendFileSync(dir + '/log', (values[key] = value));
    response.end(values[key] ?? 'null');
  }).listen(Number(port), host);`;

describe('a comparison of unequal systems', () => {
  useWarmWorker();
  const store = mkdtempSync(join(tmpdir(), 'dissent-unequal-'));
  before(() => writeFileSync(join(store, 'kv.mjs'), server));
  after(() => rmSync(store, { recursive: true }));
  const schedule = [{ at: 1000, for: 500, fault: { kind: 'pause' }, target: 'leader' }];

  async function withRaft(name, declared, faults) {
    const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}?{value}' }, refused: 503 };
    const command = 'node kv.mjs {node} {dir} {client.host} {client.port}';
    writeFileSync(
      join(store, `${name}.yaml`),
      JSON.stringify({ name, command, client, ...declared }),
    );
    const systems = ['raft', await loadSystemFile(join(store, `${name}.yaml`))];
    const load = { nodes: 3, clients: 3, rate: 10, time: 3, seed: 1, rounds: 1, world: 'sim' };
    const { folder, result } = await compare({ systems, ...load, ...faults }, { store });
    const [round] = JSON.parse(readFileSync(join(folder, 'schedules.json'), 'utf8'));
    const rows = result.table.filter(({ fault, isMain }) => fault === 'pause' && isMain);
    return {
      text: compareSummary(result).replace(/\s+/g, ' '),
      role: round.systems[name][0].resolved[0].role,
      roles: rows.filter(({ values }) => values[name]).map(({ role }) => role),
      isCompared: rows.every(({ verdict }) => verdict.kind !== 'unlike-hits'),
    };
  }

  it('gives no role to a node whose leader is unknown', async () => {
    const { text, ...found } = await withRaft('silent', {}, { schedule });
    assert.deepEqual(found, { role: 'unknown', roles: ['one'], isCompared: false });
    assert.match(text, /The leader of silent is unknown/);
    assert.match(text, /Durability may differ: silent called no fsync\./);
  });

  it('then aims generated faults at random nodes of all systems', async () => {
    const { roles, isCompared } = await withRaft('blind', {}, { nemesis: ['pause'], time: 10 });
    assert.ok(isCompared && roles.includes('one'), roles.join());
    assert.doesNotMatch(roles.join(), /leader|follower/);
  });

  it('lets any node of a leaderless system stand in for the leader', async () => {
    const { text, ...found } = await withRaft('peers', { leaderless: true }, { schedule });
    assert.deepEqual(found, { role: 'peer', roles: ['leader'], isCompared: true });
    assert.doesNotMatch(text, /is unknown/);
  });

  it('warns about real nodes that store nothing, unless all do', () => {
    const run = (system, data) => {
      const folder = join(store, system);
      mkdirSync(join(folder, 'nodes/n1/data'), { recursive: true });
      writeFileSync(join(folder, 'nodes/n1/data/log'), data);
      return {
        system,
        folder,
        spec: { system, world: 'real' },
        results: { cost: {}, counts: { ok: 1 } },
      };
    };
    assert.match(
      durabilityWarning([run('a', ''), run('b', 'x')]),
      /: a left its data directories empty\./,
    );
    for (const data of ['', 'x'])
      assert.equal(durabilityWarning([run('a', data), run('b', data)]), undefined);
  });

  it('names a panic and a crash', () => {
    const failed = { valid: false, exitCode: 1, checkers: { 'log-pattern': { valid: false } } };
    const names = ["thread 'main' panicked at a.rs:1:1", 'it ended by SIGSEGV'].map((explanation) =>
      verdictName({ ...failed, failure: { by: 'crash', explanation } }, []),
    );
    assert.deepEqual(names, ['panicked', 'crashed']);
  });
});
