/** Each scheduler starts the second build of a stepped node. */

import assert from 'node:assert/strict';
import { writeProject } from '../../../bench/catalogue/all.ts';
import { useProjects } from './support.ts';

describe('the upgrade of a stepped node', () => {
  const project = useProjects();
  const flags = '--nodes 3 --time 6 --rate 5 --seed 1 --schedule s.json';
  const upgrade = (at) => ({ at, for: 1500, fault: 'upgrade', target: 'all' });

  function withUpgradedOptions() {
    const made = project();
    const { adapter } = writeProject('upgrade-drops-entries', made.cwd, 'twin');
    made.edit('dissent.yaml', /upgrade: .*/, 'upgrade: { batch: 2 }');
    return { ...made, adapter };
  }

  for (const sim of ['{"stepLoop":{}}', '{}']) {
    it(`runs the other build, and rolls it back, with ${sim}`, async () => {
      for (const [bug, variant, times, exitCode] of [
        ['upgrade-drops-entries', 'bug', [2000], 1],
        ['rollback-drops-entries', 'bug', [2000], 0],
        ['rollback-drops-entries', 'bug', [500, 4000], 1],
        ['rollback-drops-entries', 'twin', [500, 4000], 0],
      ] as const) {
        const { cwd, dissent, schedule } = project();
        const { adapter } = writeProject(bug, cwd, variant);
        schedule(...times.map(upgrade));
        const printed = await dissent(`test ${adapter} ${flags} --sim-options ${sim}`, exitCode);
        if (exitCode === 0) assert.equal(printed.includes('(a rollback)'), times.length > 1);
      }
    });

    it(`does not count one that the test's options have already made, with ${sim}`, async () => {
      const { dissent, schedule, adapter } = withUpgradedOptions();
      schedule(upgrade(2000));
      const printed = await dissent(
        `test ${adapter} ${flags} --sim-options ${sim} --system-options {"batch":2}`,
        2,
      );
      assert.match(printed, /n\d would be started with the same options/);
    });
  }

  it("does not count one that a hunt's options have already made", async () => {
    const { dissent, adapter } = withUpgradedOptions();
    const upgrades = async (batch: number, exitCode: number) =>
      dissent(
        `hunt ${adapter} --nemesis upgrade --runs 4 --system-options {"batch":${batch}}`,
        exitCode,
      );
    assert.match(await upgrades(64, 0), /1 of 1 fault kind/);
    assert.match(await upgrades(2, 2), /0 of 1 fault kind/);
  });

  for (const [field, problem] of [
    ['{ bacth: 2 }', /other values for command, module, batch/],
    ['{ batch: 64 }', /other values for/],
    ['{ module: ./chunked.ts }', /other values for/],
    ['{ module: a.ts, command: b }', /either `command` or `module`/],
    ['{ module: 3 }', /upgrade.module .*a TypeScript or JavaScript file/],
    ['next', /upgrade is "next"/],
  ] as const) {
    it(`refuses \`upgrade: ${field}\``, async () => {
      const { cwd, dissent, edit } = project();
      const { adapter } = writeProject('upgrade-drops-entries', cwd, 'twin');
      edit('dissent.yaml', /upgrade: .*/, `upgrade: ${field}`);
      assert.match(await dissent(`test ${adapter}`, 254), problem);
    });
  }
});
