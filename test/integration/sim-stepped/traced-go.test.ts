import assert from 'node:assert/strict';
import { cpSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { tracedWords } from '#src/adapter/stepped/trace/command';
import { buildTracedGo } from '#src/adapter/stepped/trace/go/build';
import { needGo } from '../sim-go/support.ts';
import { useProjects } from './support.ts';

const lines = (places) => places.map(({ line }) => line);
const filesIn = (folder) =>
  readdirSync(folder, { recursive: true }).map((name) => [
    name,
    statSync(join(folder, name)).mtimeMs,
  ]);

describe('a traced node in Go', () => {
  const project = useProjects();
  before(function () {
    needGo(this);
  });

  it('locates changes, effects and blocks, and leaves the project as it was', async () => {
    const cwd = realpathSync(project().cwd);
    cpSync('test/fixtures/traced-go', cwd, { recursive: true });
    cpSync('sdk/go/dissent.go', join(cwd, 'dissent.go'));
    await execa('go', ['build', '-ldflags=-s', '-tags=tagged', '-o', 'node'], { cwd });
    const before = filesIn(cwd);
    const env = await buildTracedGo({ cwd, words: ['./node', '-v'] }, cwd, project().cwd);
    assert.deepEqual(filesIn(cwd), before);
    const [program, ...args] = tracedWords(env, {});
    assert.deepEqual(args, ['-v']);

    const input = [{ type: 'start', version: 1, seed: 1 }, { type: 'tick' }, { type: 'message' }]
      .map((one) => `${JSON.stringify([{ ...one, node: 'n1' }])}\n`)
      .join('');
    const { stdout } = await execa(program, { env: { ...env, DISSENT_TRACE: 'all' }, input });
    const [, tick, [grown]] = stdout.split('\n').map((line) => JSON.parse(line));
    assert.deepEqual(lines(tick.pop().blocks), [16, 27, 33, 35, 40, 42]);
    assert.deepEqual(
      tick.map(({ changes, body, stack }) => [changes ?? body, ...lines(stack)]),
      [
        [{ 'node.r.votes.length': '2', 'node.r.votes["n2"]': 'true' }, 28, 16],
        [{ 'node.r.votes.length': '1', 'node.r.votes["n1"]': null }, 30, 16],
        [{ 'node.r.applied': '1' }, 32, 16],
        [{ 'node.r.term': '7' }],
        [{ 'node.r.term': '8' }, 37, 16],
        [1, 16],
      ],
    );
    assert.deepEqual(Object.values(grown.changes), [
      '100000',
      ...Array(8).fill(`"${'é'.repeat(40)}…"`),
    ]);
  });

  it("names the line of MIT's lab that sent a wrong entry", async () => {
    const { cwd, dissent, edit } = project();
    cpSync('test/fixtures/async-go/lab', cwd, { recursive: true });
    await dissent('init');
    edit('raft/raft.go', 'len(rf.log)}', 'len(rf.log) + 1}');
    const output = await dissent(
      'hunt --workers 1 --nodes 1 --seed 1 --runs 1 --shrink-budget 0',
      1,
    );
    assert.match(output, /n1: Raft\.log\.length \d → \d at raft\.go:60/);
    assert.match(output, /n1 applied index 2 at raft\.go:63/);
    assert.match(output, /signature: invariant: I21 no-gap \(gap\)/);
  });
});
