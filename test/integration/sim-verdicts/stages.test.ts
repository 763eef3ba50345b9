/** An unfinished Raft is tested for what it has implemented, and for nothing else. */

import assert from 'node:assert/strict';
import { useProjects } from '../sim-stepped/support.ts';
import { type Edit, useUnfinishedRaft } from './unfinished-raft.ts';

const hunt = 'hunt --seed 1 --workers 1 --shrink-budget 0 --recovery-timeout 8s';

describe('an unfinished Raft with its own sockets', () => {
  const run = useUnfinishedRaft();

  it('passes a hunt of its elections, which names the next stage', async () =>
    assert.match(
      await run('elections', `${hunt} --runs 8`, 0),
      /not tested.*\n +requests and restarts, .*: the next stage is `implemented: replication`/,
    ));

  it('passes the checks of its adapter', async () => {
    const text = await run('elections', 'adapter', 0);
    assert.match(text, /\? events.apply matches no line/);
    assert.match(text, /✓ the cluster elects a leader\n.*the messages look like Raft/s);
    assert.doesNotMatch(text, /serves requests|unchecked, since/);
  });

  it('is down from the isolation of its leader until the next election', async () => {
    const compare =
      'compare dissent.yaml --scenario leader-isolated --world sim --rounds 1 --seed 1';
    assert.match(
      await run('elections', compare, 0),
      /leader-isolated +recovers: (\d{3} ms|[12]\.\d+ s)/,
    );
  });

  it('needs no client, and may have a mapping with the fields of a log', async () => {
    const noClient: Edit = ['dissent.yaml', /^client:.*\n( .*\n)*/m, ''];
    const messages = `messages:
    requestVote: { type: RequestVote, term: term, lastIndex: lastLogIndex, lastTerm: lastLogTerm }
    vote: { type: Vote, when: { granted: true }, term: term }
    appendEntries: { type: AppendEntries, term: term, entries: entries, entryIndex: index, entryTerm: term }
    appended: { type: Appended, term: term, index: matchIndex }`;
    const mapping: Edit = ['dissent.yaml', /^events:.*/m, `events:\n  ${messages}`];
    const test = 'test --world sim --nodes 3 --seed 1 --time 4 --schedule s.json';
    assert.match(await run('elections', test, 0, noClient, mapping), /election-safety +tested/);
    assert.match(await run('replication', test, 254, noClient), /client is missing/);
  });

  it('fails if it votes twice in a term', async () => {
    const edit: Edit = ['src/raft.js', '(votedFor ?? from) === from && ', ''];
    assert.match(await run('elections', `${hunt} --runs 100`, 1, edit), /both became leader/);
  });

  it('fails if a deposed leader does not step down', async () => {
    const edit: Edit = [
      'src/raft.js',
      'if (term > this.#storage.term) {',
      "if (this.#role === 'leader') return; $&",
    ];
    const test = 'test --world sim --nodes 3 --seed 1 --recovery-timeout 8s --schedule s.json';
    assert.match(await run('elections', test, 3, edit), /n\d and n\d lead at once/);
  });

  it('fails if its followers never suspect their leader', async () => {
    const edit: Edit = ['src/raft.js', 'return; //', 'clearTimeout(this.#timer); $&'];
    assert.match(
      await run('elections', `${hunt} --runs 8`, 3, edit),
      /no node leads|no leader reaches a quorum/,
    );
  });

  it('is refused if it reports no leaders', async () => {
    const test = 'test --world sim --nodes 3 --seed 1 --time 1';
    const noLeader: Edit = ['dissent.yaml', / leader: 'event.*/, ''];
    assert.match(await run('elections', test, 254, noLeader), /events.leader is missing/);
  });

  it('passes a hunt of its replication without persistence, and is never restarted', async () => {
    assert.match(await run('replication', `${hunt} --runs 6`, 0), /the next stage is persistence/);
    assert.match(
      await run('replication', 'test --world sim --nemesis kill', 254),
      /through `implemented: replication`, excludes the fault kill/,
    );
  });
});

describe('a stepped node that only elects', () => {
  const create = useProjects();

  it('is down while its leader has no quorum, and passes in the step loop', async () => {
    const { edit, dissent, schedule } = create('typescript');
    edit('dissent.yaml', /$/, '\nimplemented: elections\n');
    // The followers still hear this leader, so it stays.
    const compare =
      'compare dissent.yaml --scenario leader-inbound-cut --rounds 1 --seed 1 --time 10 --world sim';
    assert.match(await dissent(compare), /leader-inbound-cut +down until healed/);
    schedule({ at: 2000, for: 4000, target: 'leader', fault: { kind: 'partition' } });
    const test = 'test --nodes 3 --seed 1 --time 8 --schedule s.json --sim-options {"stepLoop":{}}';
    assert.match(await dissent(test), /no leader reaches a quorum/);
  });
});
