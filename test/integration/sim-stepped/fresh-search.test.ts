/** A replay tells a fix from an edit that only survives the old schedule and its variations. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, globSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadRepro } from '#src/batch/hunt/repro/load-repro';
import { describeReplay, replayRepro } from '#src/sim-api';
import { useProjects } from './support.ts';

/** A store in memory, whose `write` is given. */
const store = (write: string) => `
let values, writes;
function step({ type, body }) {
  if (type === 'start') {
    [values, writes] = [new Map(), 0];
    return [{ type: 'role', role: 'leader', term: 1 }];
  }
  if (type !== 'request') return [];
  const { id, f, key, value } = body;
  if (f === 'write') { ${write} }
  return [{ type: 'respond', id, value: values.get(key) ?? null }];
}
export default (inputs) =>
  inputs.flatMap((input) => step(input).map((effect) => ({ node: input.node, ...effect })));`;

const adapter = `name: fresh
stepped: { module: node.mjs }
repros: repros
electionTimeoutMs: 200
tolerates: none
excludeFaults: [kill]`;

/** The repro's test writes no empty value, so its variations do not either. */
const writes = {
  original: 'if (!values.has(key)) values.set(key, value);',
  dropsEmpty: "if (value !== '') values.set(key, value);",
  crashesOnEmpty: "if (value === '') throw new Error('empty'); values.set(key, value);",
  crashesLater: "if (++writes > 4) throw new Error('again'); values.set(key, value);",
  crashes: "if (values.has(key)) throw new Error('again'); values.set(key, value);",
  correct: 'values.set(key, value);',
};

describe('the fresh search of a replay', () => {
  const projects = useProjects();
  let project: ReturnType<typeof projects>;
  let repro = '';
  const put = (file: string, text: string) => writeFileSync(join(project.cwd, file), text);
  const use = (write: keyof typeof writes) => put('node.mjs', store(writes[write]));
  const hunt = 'hunt --nodes 1 --runs 20 --workers 1 --workload register';

  before(async () => {
    project = projects();
    put('dissent.yaml', adapter);
    use('original');
    // The hunt calibrates its repro only if its budget allows.
    await project.dissent(`${hunt} --workload-options {"emptyValues":false}`, 1, { msPerRun: 100 });
    [repro] = globSync('repros/*.repro.json', { cwd: project.cwd });
  });

  it('fails a wrong fix, and saves a repro of it outside the project', async () => {
    use('dropsEmpty');
    const text = await project.dissent(`replay ${repro}`, 1);
    const [, found] =
      /^failed: the variations passed, but a failure with the recorded signature occurred in seed \d+.*its new repro: (store\S+)/m.exec(
        text,
      ) ?? [];
    assert.ok(found, text);
    assert.match(text, /the fix is incomplete, or this is another bug/);
    assert.match(await project.dissent(`replay ${found}`, 1), /Same outcome, same events/);
    assert.deepEqual(globSync('repros/*.json', { cwd: project.cwd }), [repro]);
  });

  it('runs once for a folder, and lists another failure apart from the fixed repros', async () => {
    use('crashesOnEmpty');
    mkdirSync(join(project.cwd, 'two'));
    for (const name of ['a', 'b'])
      cpSync(join(project.cwd, repro), join(project.cwd, `two/${name}.repro.json`));
    const text = await project.dissent('replay two --workers 1', 1);
    assert.match(
      text,
      /^failed +store\S+\n +another failure in seed \d+ of a fresh search: crash/m,
    );
    assert.match(text, /^3 repros: 1 failed, 2 passed/m);
  });

  for (const [write, where, flags] of [
    ['crashesLater', 'in variation', '--workers 1'],
    ['crashes', 'Different outcome', '--world sim'],
  ] as const)
    it(`saves a repro of another failure that comes before it, with ${flags}`, async () => {
      use(write);
      const text = await project.dissent(`replay ${repro} --variations 1 ${flags}`, 1, {
        msPerRun: 2000,
      });
      assert.ok(text.includes(where), text);
      const [, found] =
        /a repro of the other failure: (store\S+after-fresh\S+json)/.exec(text) ?? [];
      assert.ok(found, text);
      assert.match(await project.dissent(`replay ${found}`, 1), /Same outcome, same events.*again/);
      assert.deepEqual(globSync('repros/*.json', { cwd: project.cwd }), [repro]);
    });

  it('passes despite a known failure, or an open bug', async () => {
    use('crashesOnEmpty');
    put('known.txt', 'crash: *empty*\n');
    assert.match(await project.dissent(`replay ${repro} --known known.txt`), /^passed: .*fresh/m);
    await project.dissent(`${hunt} --shrink-budget 0`, 1);
    const [open] = globSync('repros/*.json', { cwd: project.cwd }).filter((one) => one !== repro);
    const text = await project.dissent(`replay ${repro}`);
    rmSync(join(project.cwd, open));
    assert.ok(text.includes(`found only the open bugs ${open}`), text);
  });

  it('passes a fix, with its seeds and without a chance of its own', async () => {
    use('correct');
    assert.match(
      await project.dissent(`replay ${repro}`),
      /if the bug is unchanged .*; a fresh search of 16 tests from seed \d+ found nothing$/m,
    );
  });

  it('also follows the variations of the library', async () => {
    use('dropsEmpty');
    const before = process.cwd();
    process.chdir(project.cwd);
    try {
      const loaded = await loadRepro(repro, {});
      const replayed = await replayRepro(loaded);
      assert.equal(replayed.kind, 'same-failure');
      assert.ok(existsSync(replayed.search.repro));
      assert.match(
        describeReplay(replayed, loaded),
        /a fresh search found a failure with the recorded signature.*or this is another bug/,
      );
    } finally {
      process.chdir(before);
    }
  });
});

describe('a repro that no longer applies', () => {
  const projects = useProjects();
  const hunt = 'hunt --runs 40 --workers 1 --shrink-budget 0 --nodes 3 --nemesis partition';

  it('is refused at once without its invariant, or if its fault is excluded', async () => {
    const { cwd, edit, dissent } = projects('typescript');
    edit('raft.ts', 'm.term === term && isUpToDate && [', 'm.term === term && [');
    await dissent(hunt, 1);
    const [repro] = globSync('store/hunt/*.repro.json', { cwd });
    edit('raft.ts', 'm.term === term && [', 'm.term === term && isUpToDate && [');
    edit('dissent.yaml', /^events:.*/ms, '');
    assert.match(
      await dissent(`replay ${repro} --workers 1`, 2),
      /no longer declared.*\(1 run in/s,
    );
    edit('dissent.yaml', /^hunt:/m, 'excludeFaults: [partition]\n$&');
    assert.match(await dissent(`replay ${repro}`, 254), /no longer applies.*excludes the fault/);
  });
});
