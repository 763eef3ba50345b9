/** A program's own client in the commands, with one node that needs no consensus. */

import assert from 'node:assert/strict';
import { cpSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useProjects } from './support.ts';

describe("a program's own client", () => {
  const create = useProjects();
  let projects = 0;

  function project(defect: string) {
    const created = create();
    cpSync('test/fixtures/own-client', created.cwd, { recursive: true });
    created.edit('dissent.yaml', 'name: own-client', `name: own-client-${++projects}`);
    created.edit('dissent.yaml', 'defect: none', `defect: ${defect} `);
    return created;
  }

  const outage = { at: 500, for: 1500, fault: { kind: 'kill' }, target: 'n1' };
  const test = 'test dissent.yaml --time 3 --rate 10 --workload set-full --schedule s.json';

  it('shows a retry that is applied twice, with its attempts, its lines and its network', async () => {
    const { cwd, dissent, edit } = project('no-sessions');
    edit('dissent.yaml', 'client: true', 'client: { network: rpc }');
    const output = await dissent('hunt --workers 1 --runs 20 --workload set-full', 1);
    for (const line of [
      /c\d sent “append f\d+ \d+” to n1 \(attempt 1 of \d\)/,
      /n1 replied “reply value=/,
      /n1 applied an entry with “append/,
      /n1 applied another entry with “append/,
      /c\d sent .* to n1 at service\.mjs:\d+/,
      /n1 applied index \d+ at service\.mjs:\d+/,
      /Layer: unknown; the nodes agree on their entries/,
      /so even `network: rpc` allows this/,
    ])
      assert.match(output, line);
    const [repro] = globSync('store/hunt/*.repro.json', { cwd });
    edit('service.mjs', " && defect !== 'no-sessions'", '');
    await dissent(`replay ${repro}`);
  });

  it('passes a hunt on datagrams, if its sessions are correct', async () => {
    const { dissent, edit } = project('none');
    edit('dissent.yaml', 'client: true', 'client: { network: datagram }');
    await dissent('hunt --workers 1 --runs 8');
  });

  it('fails if it refuses a request that has taken effect', async () => {
    const { dissent } = project('refuses');
    const output = await dissent(
      'hunt --workers 1 --runs 20 --workload set-full --shrink-budget 0',
      1,
    );
    assert.match(output, /checker/);
  });

  it('may report an indeterminate result', async () => {
    const { cwd, dissent, schedule } = project('gives-up');
    schedule(outage);
    await dissent(test);
    const [history] = globSync('store/*/2*/history.jsonl', { cwd });
    assert.match(
      readFileSync(join(cwd, history), 'utf8'),
      /"type":"info".*indeterminate result: no reply/,
    );
  });

  for (const sim of ['{"stepLoop":{}}', '{}']) {
    it(`must return from every call, with ${sim}`, async () => {
      const { dissent, schedule } = project('forgets');
      schedule(outage);
      const output = await dissent(`${test} --recovery-timeout 3s --sim-options ${sim}`, 3);
      assert.match(output, /a client did not return: c\d+ from its/);
      assert.match(output, /c\d+ had not returned from “\w+ f\d+[^”]*”, after 1 attempt/);
    });

    it(`fails the test if it crashes, with ${sim}`, async () => {
      const { dissent, schedule } = project('panics');
      schedule(outage);
      assert.match(await dissent(`${test} --sim-options ${sim}`, 1), /c\d+ .*Error: no reply/);
    });
  }

  it('fails a hunt if it crashes in an episode', async () => {
    const { dissent } = project('panics');
    assert.match(
      await dissent('hunt --workers 1 --runs 5 --shrink-budget 0', 1),
      /Error: no reply/,
    );
  });

  it('runs in a campaign', async () => {
    const { dissent } = project('no-sessions');
    const line = 'chaos --groups processes --seed 1 --minutes 0.3 --workers 1 --shrink-budget 0';
    assert.match(await dissent(line, 1, { msPerRun: 1000 }), /checker/);
  });

  it('runs in a comparison', async () => {
    const { dissent } = project('none');
    const line =
      'compare dissent.yaml raft --world sim --nodes 1 --rate 30 --time 2 --rounds 1 --nemesis none';
    assert.match(await dissent(line), /own-client/);
  });

  it('must exist if the adapter declares it', async () => {
    const { dissent, edit, schedule } = project('none');
    edit('service.mjs', 'serve(startNode, startClient)', 'serve(startNode)');
    schedule(outage);
    assert.match(await dissent(test, 254), /has no client, although its adapter has `client`/);
  });

  it('does not run on real processes', async () => {
    const { dissent } = project('none');
    assert.match(await dissent('test dissent.yaml --world real', 254), /runs only in simulation/);
  });
});
