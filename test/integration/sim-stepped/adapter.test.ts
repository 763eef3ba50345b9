import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

describe('the first steps with a stepped node', () => {
  useWarmWorker();
  const project = useProjects();

  it('name it after its project, so that two nodes can be compared', async () => {
    const { cwd, dissent } = project();
    writeFileSync(join(cwd, 'Cargo.toml'), '[package]\nname = "synod"\n');
    await dissent('init --stepped rust');
    assert.match(readFileSync(join(cwd, 'dissent.yaml'), 'utf8'), /^name: "synod"$/m);
  });

  for (const source of [false, true]) {
    it(`report a crash as a bug, with a repro${source ? ' and its lines @nightly' : ''}`, async () => {
      const { edit, dissent } = project('typescript');
      edit('dissent.yaml', /^ *module: /m, `  source: ${source}\n$&`);
      edit('raft.ts', 'Request): void {', "$& if (this.log.length > 5) throw new Error('full');");
      const output = await dissent('adapter --nodes 2', 1, { msPerRun: 10_000 });
      assert.doesNotMatch(output, /logs\.ignore|client\.refused|with the adapter|No source lines/);
      const [, replay] = /replay: npx dissent (.*)\n.*\nnext: fix this bug/.exec(output) ?? [];
      assert.ok(replay, output);
      assert.match(await dissent(replay, 1), /full/);
    });
  }

  it('report a bug with its evidence and repro, although no mapping can be saved', async () => {
    const { edit, dissent } = project('typescript');
    edit('dissent.yaml', /^ *module: /m, '  source: false\n$&');
    edit('raft.ts', /`.{2}term.*no-op.{2}`/, 'JSON.stringify({ by: this.io.name })');
    const output = await dissent('adapter --nodes 2 --save-mapping', 1, { msPerRun: 10_000 });
    assert.match(
      output,
      /No mapping was saved.*new failure .*\n {2}\S.*replay: .*next: fix this bug/s,
    );
    assert.match(output, /logged: event: applied 1 \{"by":"n\d"\}$/m);
    assert.doesNotMatch(output, /\\"/);
  });

  it('measure its election timeout', async () => {
    const { edit, dissent } = project('typescript');
    edit('raft.ts', '10 + 10 * Math', '30 + 30 * Math');
    const output = await dissent('adapter');
    assert.match(output, /but faults and limits assume 1 s\n.*electionTimeoutMs: [35]000/);
  });

  it('offer reliable links if it never resends, and then lose no message', async () => {
    const { edit, dissent } = project('typescript');
    edit('dissent.yaml', /^ *module: /m, '  source: false\n$&');
    edit('dissent.yaml', /^hunt:.*/ms, 'tolerates: none\nexcludeFaults: [kill, pause]\n');
    edit('raft.ts', 'tick(): void {', '$& if (this.leader) return;');
    edit(
      'raft.ts',
      'next: number }): void {',
      '$& if (progress.waits) return; progress.waits = true;',
    );
    edit('raft.ts', 'if (!success) progress', 'progress.waits = false; $&');
    const hunt = 'hunt --seed 1 --nodes 3 --workers 1 --shrink-budget 0 --recovery-timeout 10s';
    const output = await dissent(`${hunt} --runs 20`, 3);
    const [, kinds] = /was lost, and neither resent.*excludeFaults: \[(.*?)\]/s.exec(output) ?? [];
    assert.ok(kinds, output);
    edit('dissent.yaml', '[kill,', `[${kinds},`);
    await dissent(`${hunt} --runs 6`);
  });

  for (const options of ['{}', '{"stepLoop":{}}']) {
    it(`need no leader before the first request, with the simulator options ${options}`, async () => {
      const { edit, dissent } = project('typescript');
      edit('raft.ts', 'tick(): void {', '$& if (!this.isAsked && this.term === 0) return;');
      edit('raft.ts', 'Request): void {', '$& this.isAsked = true;');
      await dissent(`test --seed 1 --nodes 3 --time 4 --rate 10 --sim-options ${options}`);
    });
  }
});
