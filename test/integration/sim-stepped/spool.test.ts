import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { simulate } from '#src/run/execute/simulate';
import { eventBatches } from '#src/run/programs/event-log';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { chunkLength, itemsKept } from '#src/sim/runtime/spooled-list';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from './support.ts';

describe('a stepped node that prints much', () => {
  useWarmWorker();
  const create = useProjects();

  /** Each tick prints enough lines to fill a chunk. */
  function project() {
    const created = create('typescript');
    const print = `for (let i = 0; i < ${chunkLength}; i += 1) this.io.log('line ' + i);`;
    created.edit('raft.ts', 'tick(): void {', `tick(): void { if (this.io.name === 'n1') ${print}`);
    return created;
  }

  it('has the same run and files with a spool, without one, and with one that cannot be written', async () => {
    const { cwd } = project();
    const system = await loadSystemFile(join(cwd, 'dissent.yaml'));
    const request = { system, world: 'sim', nodes: 3, time: 1, rate: 10, nemesis: [] };
    const spec = buildSpec(request, 1);
    async function recorded(name: string, spool?: string) {
      const folder = join(cwd, name);
      fs.mkdirSync(join(folder, 'spool'), { recursive: true });
      const run = await simulate(spec, { files: { folder }, spool: spool && join(folder, spool) });
      const texts = [...eventBatches(run)].flat().map(({ text, latencyNs }) => [text, latencyNs]);
      const log = fs.readFileSync(join(folder, 'nodes/n1/log'), 'utf8');
      const held = (run.spooledEvents?.latest ?? run.events).length;
      const files = fs.readdirSync(join(folder, 'spool')).length;
      return { held, files, result: { traceHash: run.traceHash, texts, log } };
    }
    const [plain, spooled] = [await recorded('plain'), await recorded('spooled', 'spool')];
    assert.ok(plain.held > 2 * itemsKept && spooled.held < itemsKept + chunkLength);
    // One file has the events, and one the log of n1.
    assert.equal(spooled.files, 2);
    assert.deepEqual(spooled.result, plain.result);
    assert.deepEqual((await recorded('unwritable', 'missing')).result, plain.result);
  });

  it('leaves all its lines in the run folder, and no spool', async () => {
    const { cwd, dissent } = project();
    await dissent('test --nodes 3 --time 1 --rate 50 --seed 1', [0, 2]);
    const linesIn = (file) =>
      fs.readFileSync(join(cwd, 'store/latest', file), 'utf8').match(/line \d+/g);
    assert.ok(linesIn('events.jsonl').length > 2 * itemsKept);
    assert.deepEqual(linesIn('events.jsonl'), linesIn('nodes/n1/log'));
    assert.ok(!fs.existsSync(join(cwd, 'store/latest/spool')));
  });
});
