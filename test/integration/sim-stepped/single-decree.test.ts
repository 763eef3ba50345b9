/** The example of docs/single-decree.md. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useProjects } from './support.ts';

const small = '--seed 1 --nodes 3 --clients 3 --time 2 --rate 15';
const inLoop = `test ${small} --sim-options {"stepLoop":{}}`;
const failover = `${inLoop} --nemesis none --final-checks failover`;
const during = (fault: object, target = 'all') => ({ at: 500, for: 1000, target, fault });
const latest = (cwd: string, file: string) => readFileSync(join(cwd, 'store/latest', file), 'utf8');

describe('a single-decree Paxos', () => {
  const create = useProjects();
  const project = () => create('single-decree');

  it("passes the guide's commands", async () => {
    const { cwd, dissent } = project();
    const guide = readFileSync('docs/single-decree.md', 'utf8');
    assert.ok(guide.includes(readFileSync(join(cwd, 'dissent.yaml'), 'utf8')));
    const [adapter, hunt, compare] = guide.match(/(?<=^dissent ).*/gm);
    await dissent(adapter);
    assert.doesNotMatch(await dissent(`${hunt} --runs 4 --workers 1`), /`append`/);
    await dissent(`${compare} ${small} --rounds 1 --nemesis none`);
  });

  it('fails a hunt if it ignores accepted values', async () => {
    const { cwd, edit, dissent } = project();
    edit('paxos.ts', 'proposal.value = reported.value;', '');
    const output = await dissent('hunt --runs 10 --workers 1 --shrink-budget 0', 1);
    assert.match(output, /signature: .*agreement/);
    // It violates that rule even without faults, which must not switch the rule off.
    assert.match(output, /highest-value/);
    assert.doesNotMatch(output, /skipped, because/);
    assert.doesNotMatch(output, /never stored/);
    await dissent(`replay ${globSync('store/hunt/*.repro.json', { cwd })[0]}`, 1);
  });

  it('must decide new keys during an outage, and not only repeat decisions', async () => {
    const { edit, dissent } = project();
    edit('paxos.ts', '2 * proposal.votes.add(from).size <=', 'proposal.votes.add(from).size <');
    assert.match(await dissent(failover, 3), /outage that it should tolerate/);
  });

  it('must keep its decisions through a final check, and is told that it stores nothing', async () => {
    const { cwd, edit, dissent } = project();
    edit('paxos.ts', 'this.io.write(state);', '');
    edit('paxos.ts', 'reported && ', 'false && ');
    const output = await dissent(`${failover} --clients 1`, 1);
    assert.match(output, /returned 1000000000 for d\d/);
    const advice = /restarted before this failure, and never stored anything.*excludeFaults/;
    assert.match(output, advice);
    assert.match(latest(cwd, 'summary.md'), advice);
  });

  it('passes a final check with local reads and a compare-and-set that sets a key once', async () => {
    const { edit, dissent } = project();
    edit('dissent.yaml', '[decide]', '[read, cas]\nleaderless: true');
    edit(
      'paxos.ts',
      / {2}request\(\{ id,(.*)/,
      "request({ id, f,$1 if (f === 'read') return this.io.respond(id, this.chosen.get(key));\nproposed.set(id, value);",
    );
    edit(
      'paxos.ts',
      'has(key)) this.io.respond(id, this.chosen.get(key))',
      'has(key)) this.io.respond(id, false)',
    );
    edit('paxos.ts', 'respond(id, value)', 'respond(id, proposed.get(id) === value)');
    edit('paxos.ts', 'class Paxos', 'const proposed = new Map();\n$&');
    await dissent(`${failover} --workload consensus`);
  });

  for (const declared of ['', 'leaderless: false\n']) {
    it(`passes with a leader that is ${declared ? '' : 'not '}declared`, async () => {
      const { edit, dissent, schedule } = project();
      if (declared) edit('dissent.yaml', 'stepped:', `${declared}$&`);
      edit('paxos.ts', 'this.io = io;', "$& if (io.name === 'n1') io.role('leader', 1);");
      edit(
        'paxos.ts',
        / {2}request\(.*/,
        "$& if (this.io.name !== 'n1') return this.io.refuse(id, 'n1');",
      );
      schedule(during({ kind: 'pause' }, declared ? 'leader' : 'n1'));
      await dissent(`${inLoop} --schedule s.json`);
    });
  }

  for (const [simulator, test, fault, label] of [
    ['step loop', inLoop, { kind: 'loss', loss: 1 }, 'messages dropped'],
    ['precise simulator', `test ${small}`, { kind: 'partition', shape: 'each' }, 'messages held'],
  ] as const) {
    it(`decides nothing new without its Accepted messages, in the ${simulator}`, async () => {
      const { cwd, dissent, schedule } = project();
      schedule(during({ ...fault, type: 'Accepted' }));
      await dissent(`${test} --schedule s.json --workload-options {"proposalsPerKey":1}`);
      const history = latest(cwd, 'history.jsonl')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      assert.ok(!history.some(({ type, time }) => type === 'ok' && time > 0.7e9 && time < 1.5e9));
      assert.ok(JSON.parse(latest(cwd, 'results.json')).faults[0].observation.counts[label] > 0);
    });
  }

  it('does not pass with a misspelt type beside a fault that works', async () => {
    const { dissent, schedule } = project();
    schedule(during({ kind: 'loss', loss: 1, type: 'accepted' }), during({ kind: 'loss' }, 'n1'));
    const output = await dissent(
      `${inLoop} --schedule s.json --workload-options {"proposalsPerKey":1}`,
      2,
    );
    assert.match(output, /no message had the type "accepted".*types seen: Accept, Accepted, /);
  });

  it('is refused a schedule that cannot take effect', async () => {
    const { edit, dissent, schedule } = project();
    edit('dissent.yaml', '[decide]', '$&\n  fifo: true');
    schedule(during({ kind: 'partition', type: 'Accept' }, 'n1'));
    assert.match(await dissent('test --schedule s.json --world real', 254), /use --world sim/);
    assert.match(await dissent('test --schedule s.json', 254), /declares `fifo`/);
    schedule(during({ kind: 'damage', mode: 'wiped' }, 'n1'));
    const [declaration] = /\{"disk.*\}/.exec(await dissent('test --schedule s.json', 254));
    assert.match(
      await dissent(`test ${small} --schedule s.json --sim-options ${declaration} --json`),
      /disks corrupted/,
    );
  });
});
