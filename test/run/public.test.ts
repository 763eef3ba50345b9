import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { analyze, buildSpec, loadSystemFile, runTest } from 'dissent';
import { judge, simulate } from 'dissent/sim';
import { useWarmWorker } from '#test/support/warm-worker';

const surface = readFileSync('test/released/surface.txt', 'utf8');

const unreleased = (name: string, result: object) =>
  Object.keys(result).filter((key) => !new RegExp(` ${name}\\(\\) ${key}\\??$`, 'm').test(surface));

describe('public results', () => {
  useWarmWorker();
  const store = mkdtempSync(`${tmpdir()}/dissent-public-`);
  after(() => rmSync(store, { recursive: true }));
  const small = { world: 'sim', nodes: 3, time: 0.5, rate: 20 } as const;

  it('of a simulated program have no internal fields', async () => {
    const system = await loadSystemFile('test/fixtures/verdicts/raft.yaml');
    const spec = buildSpec({ ...small, system }, 1);
    assert.deepEqual(unreleased('simulate', await simulate(spec)), []);
    assert.deepEqual(unreleased('judge', await judge(spec)), []);
  });

  it('of a run folder have no internal fields', async () => {
    const ran = await runTest(buildSpec({ ...small, system: 'raft' }, 1), { store });
    assert.deepEqual(unreleased('runTest', ran), []);
    assert.deepEqual(unreleased('analyze', await analyze(ran.folder)), []);
  });
});
