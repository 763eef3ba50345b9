/** Leads through the commands: the search for their harm, and what remains without it. */

import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { useProjects } from './support.ts';

const hunt = 'hunt --workers 1 --shrink-budget 0 --nodes 3 --runs';

describe('a lead', () => {
  const create = useProjects();
  function editedRaft(events: string, ...edits: (readonly [string, string])[]) {
    const project = create('typescript');
    project.edit('dissent.yaml', /events:.*/s, events);
    for (const [old, replacement] of edits) project.edit('raft.ts', old, replacement);
    return project;
  }

  const bugs = {
    'commit-own-term': [' && this.termAt(index) === this.term', ''],
    'up-to-date-vote': [' && isUpToDate', ''],
    'promise-respected': ["this.become('follower');\n  }\n\n  termAt", "this.votedFor = ''; $&"],
  } as const;

  for (const [rule, edit] of Object.entries(bugs))
    it(`of ${rule} under an inferred mapping reaches harm, and is shown as its cause`, async () => {
      const { cwd, dissent } = editedRaft('', edit);
      const output = await dissent(`${hunt} 60`, 1);
      assert.match(output, new RegExp(`likely cause \\(${rule}\\): n\\d`));
      assert.doesNotMatch(output, new RegExp(`signature: .*${rule}`));
      await dissent(`replay ${globSync('store/hunt/*.repro.json', { cwd })[0]}`, 1);
    });

  it('gets the source lines, instead of its harm', async () => {
    const { dissent } = editedRaft('', bugs['up-to-date-vote']);
    const output = await dissent('hunt --workers 1 --nodes 3 --nemesis partition --runs 20', 1);
    assert.match(
      output,
      /^ +([\d.]+ s) +likely cause .*^ +\1 +n\d sent (Vote|Append) to n\d at raft\.ts/ms,
    );
  });

  // A candidate that has not won gives its own vote to a rival, and stops counting votes.
  const concession = [
    "['', from].includes(this.votedFor)",
    "($& || this.role === 'candidate')",
  ] as const;

  it('of a safe design is inconclusive, until one line dismisses or confirms it', async () => {
    const { edit, dissent } = editedRaft('$&  unconfirmed: true\n', concession);
    const output = await dissent(`${hunt} 3`, 2);
    assert.match(output, /^\? a lead without harm \(promise-respected\): n\d voted for both/m);
    assert.match(output, /guessed what these messages mean:\n(.*\n)* +- vote: \{ type: Vote/);
    assert.match(
      output,
      /\d{3} continuations reached no harm\n.*`skipRules: \[promise-respected\]`/,
    );
    edit('dissent.yaml', / {2}confirmedRules.*\n/, '  skipRules: [promise-respected]\n');
    await dissent(`${hunt} 3`);
    edit('dissent.yaml', 'skipRules', 'confirmedRules');
    assert.match(await dissent(`${hunt} 3`, 1), /signature: invariant: I26 promise-respected/);
  });

  it('leaves `test` and `adapter` inconclusive under an unconfirmed mapping', async () => {
    const { edit, dissent, schedule } = create('typescript');
    // Nodes send the length of their log plus one, which the mapping takes for its last index.
    edit('raft.ts', 'lastIndex: this.log.length,', 'lastIndex: this.log.length + 1,');
    edit('raft.ts', 'm.lastIndex - log.length', 'm.lastIndex - 1 - log.length');
    schedule({ at: 500, for: 3000, target: 'leader', fault: 'kill' });
    const commands = ['test --seed 1 --nodes 3 --time 4 --rate 10 --schedule s.json', 'adapter'];
    for (const command of commands) assert.match(await dissent(command, 1), /candidate-log/);
    edit('dissent.yaml', 'events:', '$&\n  unconfirmed: true');
    for (const command of commands)
      assert.match(await dissent(command, 2), /`confirmedRules: \[candidate-log\]`/);
  });
});
