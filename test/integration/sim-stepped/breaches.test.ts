import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

const test = 'test --seed 1 --nodes 3 --time 2 --rate 20 --schedule s.json';
const inLoop = `${test} --sim-options {"stepLoop":{}}`;
const hunt = 'hunt --seed 1 --runs 20 --workers 1 --shrink-budget 0';

const breaches = {
  'a message to an unknown node': ["this.io.send('', m);", /the recipient is unknown/],
  'a record that JSON cannot encode': ['this.io.write({ term: NaN });', /record\.term is NaN/],
} as const;

describe('a breach of the node contract', () => {
  useWarmWorker();
  const project = useProjects();

  function withBreach(statement) {
    const created = project('typescript');
    created.edit('dissent.yaml', /^ *module: /m, '  source: false\n$&');
    created.edit(
      'raft.ts',
      "this.become('follower');\n  }",
      'this.isRestarted = records.length > 0; $&',
    );
    created.edit('raft.ts', 'm: Message): void {', `$& ${statement}`);
    created.schedule({ at: 500, for: 100, target: 'follower', fault: { kind: 'kill' } });
    return created;
  }

  for (const [what, [statement, cause]] of Object.entries(breaches)) {
    it(`is the node's failure if it needs a fault: ${what}`, async () => {
      const { cwd, dissent } = withBreach(`if (this.isRestarted) ${statement}`);
      for (const line of [test, inLoop]) assert.match(await dissent(line, 1), cause);
      assert.match(await dissent(hunt, 1), /signature: crash: breach of the node contract/);
      const [repro] = globSync('store/hunt/*.repro.json', { cwd });
      assert.match(await dissent(`replay ${repro}`, 1), cause);
    });
  }

  it("is the node's failure if a response has the wrong type only after a fault", async () => {
    const { edit, dissent } = withBreach('');
    const wrong =
      "if (this.isRestarted && request.f === 'read') this.io.respond(request.id, true);";
    edit('raft.ts', 'request: Request): void {', `$& ${wrong}`);
    assert.match(await dissent(hunt, 1), /to `read`, the node responded with true/);
  });

  it('is a mistake in the glue if a run without faults has it too', async () => {
    const [statement, cause] = breaches['a message to an unknown node'];
    const { dissent } = withBreach(statement);
    for (const line of [test, inLoop, hunt]) {
      const output = await dissent(line, 254);
      assert.match(output, /broke the node contract without any fault/);
      assert.match(output, cause);
    }
  });
});
