/** A written schedule can give a removed stepped node an empty disk. */

import assert from 'node:assert/strict';
import { writeProject } from '../../../bench/catalogue/all.ts';
import { useProjects } from './support.ts';

describe('the replacement of a stepped node in a schedule', () => {
  const project = useProjects();
  const flags = '--nodes 3 --time 6 --rate 5 --seed 1 --schedule s.json --json';
  const entry = (at, fault, target = 'n3') => ({ at, for: 100, fault, target });
  const change = (at, name, target?) => entry(at, { kind: 'membership', change: name }, target);
  const wiped = entry(2000, { kind: 'damage', mode: 'wiped' });
  const held = { ...entry(500, { kind: 'partition', direction: 'out', style: 'hold' }), for: 3000 };

  for (const [title, entries, exitCode] of [
    ['erases it amid its old messages', [held, change(1500, 'erase')], 0],
    ['wipes its disk after its removal', [change(500, 'remove'), wiped], 0],
    [
      'cannot wipe its disk after the removal of another',
      [change(500, 'remove', 'n2'), wiped],
      254,
    ],
  ] as const) {
    it(title, async () => {
      const { cwd, dissent, edit, schedule } = project();
      const { adapter } = writeProject('stale-ack', cwd, 'twin');
      edit('dissent.yaml', 'membership, replace', '$&, rejoin');
      schedule(...entries, change(3000, 'restore', 'n1'));
      const output = await dissent(`test ${adapter} ${flags}`, exitCode);
      assert.match(output, exitCode === 0 ? /views compared": ?3/ : /"change": "erase"/);
    });
  }
});
