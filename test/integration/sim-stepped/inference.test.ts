/** Hunts of adapters that map no messages. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useProjects } from './support.ts';

const hunt = 'hunt --workers 1 --shrink-budget 0 --runs';
const resultIn = (cwd: string) =>
  JSON.parse(readFileSync(join(cwd, globSync('store/hunt/*/*/results.json', { cwd })[0]), 'utf8'));
const isTested = ({ claims }, name: string): boolean =>
  claims.some((one) => one.name === name && one.observation.kind === 'observed');

describe('a hunt without a mapping', () => {
  const create = useProjects();
  function unmappedRaft() {
    const project = create('typescript');
    project.edit('dissent.yaml', /events:.*/s, '');
    return project;
  }

  it('finds a violation of a confirmed rule, shows its assumption, and stores it in the repro', async () => {
    const { cwd, edit, dissent } = create('single-decree');
    edit('paxos.ts', ' || ballot !== proposal.ballot) return', ') return');
    edit('dissent.yaml', /$/, 'events: { confirmedRules: [proposal-quorum, decision-quorum] }\n');
    const output = await dissent(`${hunt} 100 --seed 10`, 1);
    assert.match(output, /inferred: the mapping of Paxos's messages \(prepare, promise, accept/);
    assert.match(
      output,
      /assumes an inferred mapping.*\n(?: +\w+: \{.*\n)* +(promise|accepted): \{ type: /,
    );
    const [repro] = globSync('store/hunt/*.repro.json', { cwd });
    const { spec, failure } = JSON.parse(readFileSync(join(cwd, repro), 'utf8'));
    assert.equal(spec.inferred.messages.promise.type, 'Promise');
    assert.match(failure.signature, /-quorum/);
    assert.match(await dissent(`replay ${repro}`, 1), /-quorum/);
  });

  it('takes the roles from the messages, if the nodes report none', async () => {
    const { cwd, edit, dissent } = unmappedRaft();
    edit('raft.ts', 'this.io.role(role, this.term);', '');
    assert.match(await dissent(`${hunt} 2`), /inferred: who leads/);
    const result = resultIn(cwd);
    assert.ok(isTested(result, 'election-safety') && isTested(result, 'commit-quorum'));
    assert.ok(Object.keys(result.protocol.elections).some((count) => Number(count) > 0));
  });

  it('takes them from a written mapping too, in a single test', async () => {
    const { edit, dissent } = create('typescript');
    edit('raft.ts', 'this.io.role(role, this.term);', '');
    const test = 'test --seed 1 --nodes 3 --time 2 --nemesis none --sim-options {"stepLoop":{}}';
    assert.match(await dissent(test), /election-safety +tested/);
  });

  it('extends the mapping by a message that only a restarted node sends', async () => {
    const { cwd, edit, dissent } = create('single-decree');
    edit('paxos.ts', 'this.io = io;', '$& this.announces = records.length > 0;');
    edit(
      'paxos.ts',
      'this.broadcast({ type, key, ballot, value: proposal.value });',
      "if (type === 'Decided' && !this.announces) return this.learn(key, proposal.value); $&",
    );
    await dissent(`${hunt} 12`);
    assert.equal(resultIn(cwd).protocol.inferred.messages.decide.type, 'Decided');
  });

  it('passes a correct node whose messages change with an option', async () => {
    const { cwd, edit, dissent } = unmappedRaft();
    // With `batch: 2`, a candidate first polls its peers for a term that it does not take yet.
    edit(
      'raft.ts',
      '    this.save({ term: this.term + 1, votedFor: this.io.name });',
      `if (this.batch === 2 && !this.hasPolled) {
        const last = { lastIndex: this.log.length, lastTerm: this.termAt(this.log.length) };
        [this.hasPolled, this.ticksLeft] = [true, 2];
        for (const to of this.peers) this.io.send(to, { type: 'RequestVote', term: this.term + 1, ...last, trial: true });
        return;
      }
      this.hasPolled = false;
      $&`,
    );
    edit(
      'raft.ts',
      '  receive(from: string, m: Message): void {',
      "$& if (m.trial) return void (m.type === 'RequestVote' && this.io.send(from, { type: 'Vote', term: m.term, granted: true, trial: true }));",
    );
    await dissent(`${hunt} 6`);
    assert.deepEqual(resultIn(cwd).protocol.inferred.messages.requestVote.when, {
      'trial?': false,
    });
  });

  it('passes a correct node that tells every peer of its vote, and maps no vote', async () => {
    const { edit, dissent } = unmappedRaft();
    edit(
      'raft.ts',
      "this.io.send(from, { type: 'Vote', term, granted });",
      "for (const to of this.peers) this.io.send(to, { type: 'Vote', term, granted, winner: from });",
    );
    edit('raft.ts', '&& m.granted)', '&& m.granted && m.winner === this.io.name)');
    assert.match(await dissent(`${hunt} 2`), /Raft's messages \(requestVote, appendEntries/);
  });

  it('saves no mapping that a run without faults violates', async () => {
    const { cwd, edit, dissent } = unmappedRaft();
    edit('raft.ts', '!this.isQuorum(this.votes.size)', 'this.ticksLeft < 0');
    edit('raft.ts', '10 + 10 * Math.random()', '5 * Number(this.io.name.slice(1)) + 5');
    assert.match(await dissent('adapter --save-mapping', 2), /even a run without faults violates/);
    assert.doesNotMatch(readFileSync(join(cwd, 'dissent.yaml'), 'utf8'), /messages:/);
  });
});
