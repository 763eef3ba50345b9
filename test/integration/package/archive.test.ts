/**
 * The self-contained archive and the Action's scripts: read-only, unprivileged, and without Node.
 */

import assert from 'node:assert/strict';
import { cpSync, existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { dependenciesFor, nodePackages } from '../../../tools/archive/packages.ts';
import { assertRunsTypeScriptAdapter, binIn, install, newProject, runIn } from './archive.ts';
import { assertHasGlue } from './glue.ts';
import { describeSite } from './site.ts';

const action = parse(readFileSync('action.yml', 'utf8'));

describe('the archive', () => {
  let [top, bin] = ['', ''];
  const at = (path: string) => join(top, path);
  const read = (path: string) => readFileSync(at(path), 'utf8');

  /** Runs the Action's main step as the runner would. */
  function runAction(expected: number, inputs: Readonly<Record<string, string>>) {
    const step = action.runs.steps.find(({ id }) => id === 'test');
    const env = Object.entries<string>(step.env).map(([name, value]) => [
      name,
      value.replace(
        /\$\{\{ inputs\.(\S+) }}/,
        (_, key) => inputs[key] ?? action.inputs[key].default ?? '',
      ),
    ]);
    return runIn(at('project'), expected, 'bash', ['-eo', 'pipefail', '-c', step.run], {
      ...Object.fromEntries(env),
      PATH: `${bin}:${at('tools')}`,
      GITHUB_ACTIONS: 'true',
      GITHUB_STEP_SUMMARY: 'step.md',
      GITHUB_OUTPUT: 'outputs',
    });
  }

  before(async () => {
    top = dirname(await newProject('project'));
    bin = binIn(top);
    cpSync('test/run/fixtures/storm', at('project'), { recursive: true });
  });

  describeSite(() => join(bin, '../site'));

  it('has every driver and licence, and the esbuild of its platform', async () => {
    assert.doesNotMatch(await runIn(at('project'), 0, 'dissent', ['doctor']), /missing drivers/);
    assert.match(readFileSync(join(bin, '../THIRD-PARTY.txt'), 'utf8'), /protobufjs \S+: BSD/);
    for (const file of ['LICENSE', 'runtime/LICENSE', 'docs/README.md'])
      assert.ok(existsSync(join(bin, '..', file)), file);
    for (const platform of Object.keys(nodePackages)) {
      const compilers = dependenciesFor(platform).filter((path) => path.includes('@esbuild'));
      assert.deepEqual(compilers, [`node_modules/@esbuild/${platform}`]);
    }
  });

  it('has the SDK, also at its released paths', () => assertHasGlue(join(bin, '..')));

  it('simulates a TypeScript adapter that imports the package', () =>
    assertRunsTypeScriptAdapter(at('project'), '--world sim --nodes 1 --time 1'));

  it('hunts and replays as the Action, whose inputs stay text', async () => {
    const name = `-a b;$(touch evaluated)'"*`;
    cpSync(at('project/storm.yaml'), at(`project/${name}.yaml`));
    const flags =
      'workers=1 nodes=1 nemesis=none workload=register time=1 rate=30 runs=20 shrink-budget=0';
    const args = [...flags.split(' '), 'system-options={"mode": "lossy"}']
      .map((flag) => `--${flag}\r\n`)
      .join('');
    const hunt = {
      adapter: `${name}.yaml`,
      'first-seed': '1',
      'hunt-seconds': '3600',
      'hunt-args': args,
    };
    assert.match(await runAction(1, hunt), /^::stop-commands::(\w+)\n.*\n::\1::$/s);
    assert.doesNotMatch(read('project/dissent-results/hunt/latest/results.jsonl'), /--corpus/);
    const [repro = ''] = globSync('project/dissent-results/hunt/*.repro.json', { cwd: top });
    cpSync(at(repro), at(`project/${name}/lost.repro.json`));
    const replay = { repros: name, 'replay-seconds': '3600', 'replay-args': '--workers=1' };
    // A hunt that cannot start hides no failed repro.
    await runAction(1, { ...replay, adapter: 'missing.yaml' });
    assert.match(read('project/dissent-results/replay/latest/junit.xml'), /failures="1"/);
    writeFileSync(at(`project/${name}.txt`), 'checker *\n');
    await runAction(0, { ...replay, known: `${name}.txt`, 'hunt-seconds': '0' });
    await runAction(254, { 'hunt-seconds': '0' });
    assert.match(
      read('project/step.md'),
      /hunt: failed.*replay: failed.*hunt: could not.*replay: passed.*^ {4}1 repro: 1 known/ms,
    );
    assert.equal(read('project/outputs'), 'exit-code=1\nexit-code=1\nexit-code=0\n');
    assert.ok(!existsSync(at('project/evaluated')));
    for (const step of action.runs.steps) assert.doesNotMatch(step.run ?? '', /\$\{\{/);
  });

  it('is not installed if its checksum differs', async () => {
    for (const file of globSync('owner/**/*.tar.gz', { cwd: top }))
      writeFileSync(at(file), 'damaged');
    await assert.rejects(install(top), /does not match its checksum/);
  });
});
