import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

/** Like the official SDKs, it reports each outcome of an assertion only once per process. */
const sdk = `import { appendFileSync } from 'node:fs';
const reported = new Set();
function check(assert_type, condition, id) {
  if (reported.has(id + condition)) return;
  reported.add(id + condition);
  const fields = { id, message: id, assert_type, condition, hit: true, must_hit: true };
  const line = JSON.stringify({ antithesis_assert: fields });
  appendFileSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT, line + '\\n');
}
`;

/** The line of Python that fails an assertion, for a node that has imported `json` and `os`. */
const failsInPython = `open(os.environ["ANTITHESIS_SDK_LOCAL_OUTPUT"], "ab", 0).write(json.dumps({"antithesis_assert": dict(id="x", message="all is flushed", assert_type="always", hit=True, must_hit=True, condition=False)}).encode() + b"\\n")`;

const test = 'test --seed 1 --nodes 3 --time 1 --rate 10 --schedule s.json';
const inLoop = `${test} --sim-options {"stepLoop":{}}`;
const hunt = 'hunt --workers 1 --shrink-budget 0 --nodes 3 --seed 1';

describe('the assertions of a stepped node', () => {
  useWarmWorker();
  const create = useProjects();

  /** A Raft that executes the statements whenever it applies an entry. */
  function asserting(statements: string) {
    const project = create('typescript');
    project.schedule();
    project.edit('raft.ts', /^/, sdk);
    project.edit('raft.ts', 'this.io.applied(', `${statements}; $&`);
    return project;
  }

  it('fail a test, and are in its run folder', async () => {
    const { cwd, dissent } = asserting("check('always', this.io.name !== 'n2', 'not n2')");
    assert.match(await dissent(test, 1), /"not n2" was not true on n2 at \d/);
    const file = join(cwd, 'store/latest/nodes/n2/assertions-1.jsonl');
    assert.match(readFileSync(file, 'utf8'), /not n2/);
  });

  it('make the search suspect an episode, whose test then reports them in a new process', async () => {
    const { dissent } = asserting("check('always', Math.random() > 0.01, 'is lucky')");
    assert.match(await dissent(`${hunt} --runs 2`, 1), /"is lucky" was not true on n\d/);
  });

  it('that are never reached are listed, unlike those that only a search has reported', async () => {
    const { dissent } = asserting(
      "check('sometimes', true, 'applies'); check('sometimes', this.commit < 0, 'goes back')",
    );
    const output = await dissent(`${hunt} --runs 2 --nemesis none`, 0);
    assert.match(output, /assertions that no test reached: sometimes: goes back$/m);
  });

  it('are not refused in async Python, and not blamed for the cleanup of a crashed task', async () => {
    const { dissent, edit, schedule } = create();
    await dissent('init --stepped python-async');
    const task = `import asyncio, json, os
async def run():
    try:
        await asyncio.sleep(1e6)
    finally:
        ${failsInPython}
serve(lambda io, start: [asyncio.create_task(run()), main(io, start)][1])`;
    edit('dissent-node/node.py', /.*TODO: delete this line.*/, '');
    edit('dissent-node/node.py', 'serve(main)', task);
    schedule({ at: 300, for: 10, target: 'all', fault: { kind: 'kill' } });
    assert.match(await dissent(test), /crash-cleanup.*all is flushed/s);
    edit('dissent-node/node.py', '1e6', '0.1');
    assert.match(await dissent(inLoop, 1), /"all is flushed" was not true/);
  });
});
