import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import {
  analyze,
  buildSpec,
  chaos,
  compare,
  compareAcross,
  compareCapacity,
  failover,
  loadSystemFile,
  runTest,
  sweep,
} from 'dissent';
import { hunt, huntReal, judge, simulate } from 'dissent/sim';
import { enterCommandScope } from '#packages/core/command-scope';
import { invocation } from '#packages/core/invocation';
import { useWarmWorker } from '#test/support/warm-worker';

const surface = readFileSync('test/released/surface.txt', 'utf8');

/** The result types declare these fields, but no page names them, so they are not promised. */
const undocumented = ['endNs', 'electedNs', 'logTimesMs', 'isNative', 'owing', 'brokenNodes'];

const unreleased = (name: string, result: object) =>
  Object.keys(result)
    .filter((key) => !undocumented.includes(key))
    .filter((key) => !new RegExp(` ${name}\\(\\) ${key}\\??$`, 'm').test(surface));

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

  it('come with the caveats of a hunt, and a warning for each ignored option', async () => {
    using _ = enterCommandScope();
    let stderr = '';
    Object.assign(invocation(), { stderr: { write: (text: string) => (stderr += text) } });
    const test = { ...small, system: 'raft' };
    await hunt(Object({ ...test, world: 'real', runs: 1, workers: 1, out: store }));
    assert.match(stderr, /hunt of raft: 1 test .*\n {2}not tested/s);
    await assert.rejects(huntReal(Object({ system: 'raft', coverage: true })), /needs a limit/);
    await judge(buildSpec(Object({ ...test, faults: ['kill'] }), 1), Object({ seed: 2 }));
    assert.deepEqual(
      [...stderr.matchAll(/(\w+)\(\) ignores the option (\w+)/g)].map(
        ([, f, name]) => `${f} ${name}`,
      ),
      ['hunt world', 'huntReal coverage', 'buildSpec faults', 'judge seed'],
    );
  });

  it('of a measurement come with a warning for each ignored option', async () => {
    using _ = enterCommandScope();
    let stderr = '';
    Object.assign(invocation(), { stderr: { write: (text: string) => (stderr += text) } });
    for (const run of [compare, compareAcross, compareCapacity, failover, sweep, chaos]) {
      const subject = run === sweep ? { system: 'none' } : { systems: ['none'] };
      stderr = '';
      await assert.rejects(
        run(Object({ ...subject, seed: 1, faults: [] }), Object({ store, out: '' })),
      );
      assert.deepEqual(
        stderr.match(/\w+\(\) ignores the option \w+/g),
        ['faults', 'out'].map((name) => `${run.name}() ignores the option ${name}`),
      );
    }
  });

  it('of a run folder have no internal fields', async () => {
    const ran = await runTest(buildSpec({ ...small, system: 'raft' }, 1), { store });
    assert.deepEqual(unreleased('runTest', ran), []);
    assert.deepEqual(unreleased('analyze', await analyze(ran.folder)), []);
  });
});
