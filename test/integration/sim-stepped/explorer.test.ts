/** The explorer finds bugs of the catalogue that need a rare order of events. */

import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { drawTest } from '#src/batch/hunt/strategies';
import { runTest } from '#src/run/run-test';
import { withDefaults } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { writeProject } from '../../../bench/catalogue/all.ts';
import { useProjects } from './support.ts';

describe('the explorer', () => {
  const project = useProjects();

  async function subjectOf(bug, variant) {
    const { adapter } = writeProject(bug, project().cwd, variant);
    writeFileSync(
      adapter,
      readFileSync(adapter, 'utf8').replace(/^name: .*/m, `name: ${bug}-${variant}`),
    );
    return { system: await loadSystemFile(adapter) };
  }

  const verdictOf = async (subject, seed) =>
    (await runSimulated(drawTest(subject, seed))).verdict.kind;

  // Each search starts at a seed that is known to find its bug. The catalogue measures the rates.
  const firstSeeds = {
    'deposed-reads': 1,
    'vote-not-stored': 10,
    'stale-written': 1,
    'ack-before-sync': 2,
    'concurrent-changes': 15,
    'fixed-quorum': 2,
    'forgets-config': 1,
    'promise-not-stored': 10,
    'late-request-lowers-session': 1,
    'snapshot-omits-sessions': 3,
    'stale-ack': 20,
    'match-kept': 1,
    'rollback-drops-entries': 31,
  };

  for (const [bug, firstSeed] of Object.entries(firstSeeds)) {
    it(`finds ${bug}, and passes its twin with the same seed`, async () => {
      const [faulty, twin] = [await subjectOf(bug, 'bug'), await subjectOf(bug, 'twin')];
      for (let seed = firstSeed; seed < firstSeed + 200; seed += 1) {
        if ((await verdictOf(faulty, seed)) !== 'failed') continue;
        // An idle twin is no control.
        const control = await verdictOf(twin, seed);
        if (control !== 'idle') return assert.equal(control, 'passed');
      }
      assert.fail('no test found it');
    });
  }

  it('leaves a test that can be stored and run, although a fault hit a joining node', async () => {
    const twin = await subjectOf('install-skips-state', 'twin');
    for (let seed = 1; seed < 200; seed += 1) {
      const { search: _, ...episode } = drawTest(twin, seed).episode;
      if (episode.spares === 0) continue;
      const { shortened } = await runSimulated({ ...drawTest(twin, seed), episode, time: 15 });
      const spare = `n${shortened.nodes + 1}`;
      if (!shortened.schedule.some(({ target }) => [target].flat().includes(spare))) continue;
      const stored = withDefaults(JSON.parse(JSON.stringify(shortened)), 'a repro');
      const { cwd } = project();
      return assert.notEqual((await runTest(stored, { store: cwd })).results.valid, false);
    }
    assert.fail('no fault hit a joining node');
  });
});

describe('a decommissioned node', () => {
  const project = useProjects();

  for (const sim of ['{"stepLoop":{}}', '{}']) {
    it(`no longer votes for a node that has forgotten its removal, with ${sim}`, async () => {
      for (const [variant, decommission, exitCode] of [
        ['bug', false, 0],
        ['bug', true, 3],
        ['twin', true, 0],
      ] as const) {
        const { cwd, dissent, schedule } = project();
        const { adapter } = writeProject('forgets-config', cwd, variant);
        schedule(
          {
            at: 500,
            for: 100,
            fault: { kind: 'membership', change: 'remove', decommission },
            target: 'leader',
          },
          { at: 1100, for: 100, fault: 'kill', target: 'all' },
        );
        const flags = '--nodes 2 --time 5 --rate 5 --seed 1 --recovery-timeout 8 --schedule s.json';
        await dissent(`test ${adapter} ${flags} --sim-options ${sim}`, exitCode);
      }
    });
  }
});
