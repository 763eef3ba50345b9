/** Hunts of nodes whose messages fit several readings in the trial runs. */

import assert from 'node:assert/strict';
import { useProjects } from './support.ts';

const hunt = 'hunt --workers 1 --shrink-budget 0 --seed 1 --runs';

describe('a hunt whose inferred mapping may be wrong', () => {
  const create = useProjects();
  function unmappedRaft() {
    const project = create('typescript');
    project.edit('dissent.yaml', /events:.*/s, '');
    return project;
  }

  /** Without an entry of its own, a new leader does not replace the tail of a follower's log. */
  function raftWithEndOfLog(usedField: string) {
    const { edit, dissent } = unmappedRaft();
    edit('raft.ts', 'this.broadcast({ term: this.term });', 'this.broadcast();');
    edit('raft.ts', 'success, index });', 'success, upTo: index, lastIndex: log.length });');
    edit('raft.ts', 'm.success, m.index)', `m.success, m.success ? m.${usedField} : m.upTo)`);
    return dissent;
  }

  it('corrects a match index that the leader ignores', async () => {
    const output = await raftWithEndOfLog('upTo')(`${hunt} 4`);
    assert.match(output, /inferred: lastIndex is no match index/);
  });

  it('keeps one that the leader uses, although another field would violate nothing', async () => {
    // The first harm is either a lost entry or a follower that is stuck.
    const output = await raftWithEndOfLog('lastIndex')(`${hunt} 20`, [1, 3]);
    assert.match(output, /acknowledged index \d+ in term \d+, but never received/);
    assert.doesNotMatch(output, /is no match index/);
  });

  it('does not pass a node that violates a rule even without faults', async () => {
    const { edit, dissent } = unmappedRaft();
    edit('raft.ts', 'this.isQuorum(holders.length)', 'true');
    assert.match(await dissent(`${hunt} 1 --nodes 5 --nemesis none`, 2), /commit-quorum/);
  });

  it('does not pass a node that violates an invariant even without faults', async () => {
    const { edit, dissent } = unmappedRaft();
    // No node reads `command`, so the entries that differ do no harm.
    edit(
      'raft.ts',
      'prevTerm, entries, commit });',
      'prevTerm, entries: entries.map((one) => ({ ...one, command: peer })), commit });',
    );
    assert.match(await dissent(`${hunt} 1 --nodes 3 --nemesis none`, 2), /log-matching/);
  });

  it('reads the pre-votes that only the second build of an upgrade sends', async () => {
    const { edit, dissent } = unmappedRaft();
    edit('dissent.yaml', /^options: \{/m, 'upgrade: { polls: true }\n$& polls: false,');
    edit('raft.ts', 'for (const record of records)', 'this.polls = options.polls; $&');
    edit(
      'raft.ts',
      '    this.save({ term: this.term + 1, votedFor: this.io.name });',
      `this.hasPolled = this.polls && !this.hasPolled;
      if (this.hasPolled) {
        this.ticksLeft = 2;
        for (const to of this.peers) this.io.send(to, { type: 'RequestVote', term: this.term + 1, lastIndex: 0, lastTerm: 0, trial: true });
        return;
      }
      $&`,
    );
    edit(
      'raft.ts',
      '  receive(from: string, m: Message): void {',
      "$& if (m.trial) return void (m.type === 'RequestVote' && this.io.send(from, { type: 'Vote', term: m.term, granted: true, trial: true }));",
    );
    assert.match(await dissent('adapter'), /trial\?'?: false/);
    assert.doesNotMatch(await dissent(`${hunt} 2 --nemesis upgrade`), /corrected/);
  });
});
