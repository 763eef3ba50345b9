/** Each scheduler starts the second build of a stepped node. */

import assert from 'node:assert/strict';
import { writeProject } from '../../../bench/catalogue/all.ts';
import { useProjects } from './support.ts';

describe('the upgrade of a stepped node', () => {
  const project = useProjects();
  const flags = '--nodes 3 --time 6 --rate 5 --seed 1 --schedule s.json';
  const upgrade = (at) => ({ at, for: 1500, fault: 'upgrade', target: 'all' });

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
  }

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
