/** Each way to connect a Raft gets the checks for lost requests and for replicas that lag. */

import assert from 'node:assert/strict';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useProjects } from '../sim-stepped/support.ts';

type Edit = readonly [file: string, old: string | RegExp, replacement: string];

const test = 'test --world sim --nodes 3 --seed 1 --time 2 --rate 20 --recovery-timeout 8s';
const hunt = 'hunt --seed 1 --runs 1 --workers 1 --shrink-budget 0 --recovery-timeout 8s';
const lost = /4 of \d+ requests to n\d never got a result/;
const lags = /n\d (applied nothing|stayed at index \d+), although the other voters applied/;

describe('lost requests and lagging replicas', () => {
  const create = useProjects();

  describe('of a library with its own sockets', () => {
    async function run(line: string, exitCode: number, ...edits: Edit[]) {
      const { cwd, dissent, edit } = create();
      cpSync('examples/basic-raft/src', join(cwd, 'src'), { recursive: true });
      writeFileSync(join(cwd, 'package.json'), '{ "name": "basic-raft", "type": "module" }');
      await dissent('init --stepped typescript-sockets');
      const guide = readFileSync('docs/guide-raft.md', 'utf8');
      const [, node] = /\/\/ dissent-node\/node.mts\n(.*?)```/s.exec(guide);
      writeFileSync(join(cwd, 'dissent-node/node.mts'), node);
      edit('dissent.yaml', /# electionTimeoutMs: .*/, 'electionTimeoutMs: 500');
      edit('src/storage.js', 'this.#write({ index, entries });', '$& fs.fsyncSync(this.#file);');
      for (const one of edits) edit(...one);
      return dissent(line, exitCode);
    }

    const roles: Edit = ['dissent.yaml', /# (leader|candidate|follower):/g, '$1:'];
    const follower = (condition: string): Edit => [
      'src/raft.js',
      'this.#commit(Math.min(leaderCommit',
      `if (${condition}) $&`,
    ];

    it('are not found in the correct one', async () =>
      assert.match(
        await run(test, 0, roles),
        /catch-up +tested +voters watched: 3.*requests-are-answered +tested/s,
      ));

    it('fail it if it drops every tenth committed entry', async () => {
      const emit = /this.emit\('commit', this.#storage.log\[\+\+this.#commitIndex\]/;
      const dropping = `if (++this.#commitIndex % 10) this.emit('commit', this.#storage.log[this.#commitIndex]`;
      const output = await run(hunt, 3, ['src/raft.js', emit, dropping]);
      assert.match(output, lost);
      assert.doesNotMatch(output, /outage lasted/);
    });

    it('fail it if it drops every seventh proposal, and reports an indeterminate result', async () => {
      const throws = `$& if ((this.n = (this.n ?? 0) + 1) % 7 === 0) throw new Error('timed out');`;
      const edit: Edit = ['src/raft.js', "if (this.#role !== 'leader') return false;", throws];
      assert.match(await run(test, 3, edit), lost);
    });

    it('fail it if its followers never apply, once messages or log lines show a Raft', async () => {
      assert.match(await run(hunt, 3, follower('false')), lags);
      assert.match(await run(test, 3, roles, follower('false')), lags);
      assert.match(await run(test, 2, follower('false')), /only one node applied/);
    });

    it('fail it if one follower stops applying', async () =>
      assert.match(await run(test, 3, follower('this.#id !== 2 || this.#commitIndex < 5')), lags));

    it('fail it if its elections never succeed', async () => {
      for (const [old, replacement] of [
        ["type === 'Vote' &&", 'false &&'],
        ['const granted = isCurrent', '$& && false'],
      ])
        assert.match(await run(test, 3, roles, ['src/raft.js', old, replacement]), /did not serve/);
    });

    it('do not blame a witness', async () => {
      const witness: Edit[] = [
        ['src/raft.js', '#campaign() {', '$& if (this.#id === 3) return;'],
        ['dissent-node/node.mts', 'replica.apply(command)', 'id === 3 || $&'],
      ];
      assert.match(await run(test, 2, ...witness), /n3 stored writes but applied nothing/);
    });

    it('do not blame a node whose lines wait in a buffer', async () => {
      const buffered: Edit = [
        'dissent-node/dissent-server.mts',
        /const log = .*/,
        `let rest = ''; const log = (event) => { rest += 'event: ' + event + '\\n'; if (rest.length > 900 + 150 * process.argv[2]) { process.stderr.write(rest); rest = ''; } };`,
      ];
      assert.match(await run(test, 0, buffered), /catch-up +excused +sparse-log/);
    });
  });

  it('are not found in a node that only forwards', async () => {
    const { cwd, dissent, edit } = create();
    for (const file of ['pinned.yaml', 'pinned-server.mjs'])
      cpSync(join('test/released/programs', file), join(cwd, file));
    edit('pinned.yaml', ' forgetful', '');
    edit('pinned.yaml', 'events:', '$&\n  optional: [apply]');
    const output = await dissent('test pinned.yaml --world sim --seed 1 --time 1 --rate 20');
    assert.match(output, /catch-up +excused +distinguished-learner/);
  });

  describe('of Maelstrom nodes', () => {
    function run(exitCode: number, old: string, replacement: string) {
      const { dissent, edit } = create('../maelstrom');
      edit('dissent.yaml', '  follower:', `  apply: '^applied (?<index>\\d+) (?<value>\\d+)'\n$&`);
      edit('raft.js', 'log[++commit];', "$& console.error('applied', commit, entry.term);");
      edit('raft.js', old, replacement);
      return dissent(test, exitCode);
    }

    it('fail a leader that drops every tenth committed entry', async () =>
      assert.match(await run(3, 'entry.term);', '$& if (commit % 10 === 0) continue;'), lost));

    it('fail followers that never apply', async () =>
      assert.match(await run(3, 'applyUpTo(Math.min(leaderCommit, matchIndex));', ''), lags));
  });

  describe('of stepped nodes', () => {
    function run(line: string, ...edits: Edit[]) {
      const { dissent, edit } = create('typescript');
      edit('dissent.yaml', '  module', '  source: false\n$&');
      edit('dissent.yaml', /events:.*/s, '');
      for (const one of edits) edit(...one);
      return dissent(line, 3);
    }

    for (const [bug, condition] of [
      ['never commit', 'false'],
      ['stop committing', 'this.commit < 2'],
    ]) {
      it(`fail followers that ${bug}, under an inferred mapping`, async () => {
        const edit: Edit = ['raft.ts', 'this.commitTo(Math.min(commit,', `if (${condition}) $&`];
        assert.match(await run(hunt, edit), lags);
      });
    }

    it('fail a leader that ignores every tenth request', async () => {
      const ignores = `n = 0; $& if (this.role === 'leader' && ++this.n % 10 === 0) return;`;
      assert.match(
        await run(test, ['raft.ts', 'request(request: Request): void {', ignores]),
        lost,
      );
    });
  });
});
