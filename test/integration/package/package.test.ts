/**
 * The package, installed by npm in an empty project: its commands, its exports, and loading of user
 * files.
 */

import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { globSync, mkdtempSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { mustRun, olderNode, run, tool } from '#packages/porcupine-ts/test/support/installed';
import { skip } from '#test/support/skip';
import { assertHasGlue } from './glue.ts';
import { example, installations, runInstalled } from './install.ts';

interface Manifest {
  readonly name: string;
  readonly types?: string;
  readonly typesVersions?: Record<string, Record<string, string[]>>;
  readonly engines?: object;
  readonly exports: Readonly<Record<string, string>>;
  readonly scripts?: Readonly<Record<string, string>>;
}

const manifestOf = (folder: string): Manifest =>
  JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

const entryPoints = Object.keys(manifestOf('.').exports)
  .filter((entryPoint) => !entryPoint.endsWith('.json'))
  .map((entryPoint) => `dissent${entryPoint.slice(1)}`);

const history = [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
  { process: 0, type: 'invoke', f: 'read', value: null },
  { process: 0, type: 'ok', f: 'read', value: 2 },
];

const imports = entryPoints
  .map((entryPoint, i) => `import * as door${i} from '${entryPoint}';`)
  .join('\n');
const everyDoor = `${imports}
const doors: readonly object[] = [${entryPoints.map((_, i) => `door${i}`).join(', ')}];
console.log(doors.map((door) => Object.keys(door).length > 0).join());
`;

/** Loads as Jest does: in another context, and with a `require` that knows no ES modules. */
const sandboxed = `
const { readFileSync } = require('node:fs');
const { runInNewContext } = require('node:vm');
Promise.all(process.argv.slice(1).map(async (name) => {
  const [__filename, module] = [require.resolve(name), {}];
  const globals = { require: process.getBuiltinModule, process: { versions: process.versions } };
  runInNewContext(readFileSync(__filename, 'utf8'), { ...globals, __filename, module });
  return module.exports === (await import(name));
})).then((same) => console.log(same.join()));
`;

function writeFiles(app: string): void {
  writeFileSync(
    join(app, 'history.jsonl'),
    history.map((line) => `${JSON.stringify(line)}\n`).join(''),
  );
  writeFileSync(join(app, 'every-door.ts'), everyDoor);
  writeFileSync(join(app, 'tickets.ts'), example('write-a-workload'));
  writeFileSync(join(app, 'hang-up.ts'), example('write-a-fault'));
  writeFileSync(join(app, 'kv.ts'), example('clients'));
}

/** Files below a folder, with their sizes. */
const filesOf = (folder: string): ReadonlyMap<string, number> =>
  new Map(
    globSync('**/*', { cwd: folder, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name))
      .filter((file) => !file.includes('.cache'))
      .toSorted()
      .map((file) => [file.slice(folder.length + 1), statSync(file).size]),
  );

/** Every installed file, with its content hash. */
function installedIn(app: string): ReadonlyMap<string, string> {
  const modules = join(app, 'node_modules');
  // npm's hidden lock file records where each package came from, and esbuild's script replaces its
  // command.
  const differing = ['.package-lock.json', 'esbuild/bin/esbuild'];
  const files = [...filesOf(modules).keys()].filter((file) => !differing.includes(file));
  return new Map(files.map((file) => [file, hash('sha1', readFileSync(join(modules, file)))]));
}

describe('the package', () => {
  let [app, appFromGit] = ['', ''];
  before(async () => {
    ({ app, appFromGit } = await installations());
    writeFiles(app);
  });

  // The other tests therefore need to cover only one installation.
  it('installs identically from a git URL and from a tarball', () => {
    const installed = installedIn(app);
    assert.ok(installed.size > 400);
    assert.deepEqual(installedIn(appFromGit), installed);
    assert.match(mustRun(appFromGit, 'npx', '--offline', 'dissent', '--version'), /^\d/);
  });

  it('is small, and has neither tests nor benchmarks nor sources', () => {
    const files = filesOf(join(app, 'node_modules', 'dissent'));
    const bytes = [...files.values()].reduce((sum, size) => sum + size, 0);
    assert.ok(files.size > 100 && bytes < 11_100_000, `${files.size} files, ${bytes} bytes`);
    const unwanted = /(^|\/)(test|tests|bench|node_modules|tools)\/|\.test\.|(?<!\.d)\.ts$/;
    // The manual links to the page of measurements, and users copy the stepped nodes.
    assert.deepEqual([...files.keys()].filter((file) => unwanted.test(file)).sort(), [
      'bench/README.md',
      'examples/libraries/single-decree/paxos.ts',
      'examples/libraries/starters/typescript-async/node.ts',
      'examples/libraries/starters/typescript-sockets/node.ts',
      'examples/libraries/starters/typescript/node.ts',
      'examples/libraries/typescript/dissent-async.ts',
      'examples/libraries/typescript/dissent-runtime.ts',
      'examples/libraries/typescript/dissent.ts',
      'examples/libraries/typescript/raft.ts',
      ...globSync('sdk/typescript/**/*.ts').sort(),
    ]);
  });

  it('has the SDK, also at its released paths', () =>
    assertHasGlue(join(app, 'node_modules/dissent')));

  it('needs no install script, nor do its dependencies', () => {
    const modules = join(app, 'node_modules');
    const manifests = globSync('{*,@*/*}/package.json', { cwd: modules });
    assert.ok(manifests.length > 10);
    for (const file of manifests) {
      const { name, scripts = {} } = manifestOf(join(modules, file, '..'));
      const atInstall = ['preinstall', 'install', 'postinstall'].filter((key) => key in scripts);
      // esbuild's script only speeds up its command line, which Dissent does not use.
      assert.deepEqual(atInstall, name === 'esbuild' ? ['postinstall'] : [], name);
      assert.deepEqual(globSync('binding.gyp', { cwd: join(modules, file, '..') }), [], name);
    }
  });

  it('names the required version on an older Node', function () {
    assert.deepEqual(manifestOf(join(app, 'node_modules/dissent')).engines, { node: '>=26' });
    const node = olderNode();
    if (node === undefined) {
      return skip(this, 'no Node 20 to 25 on PATH');
    }
    const { status, stderr } = run(app, node, 'node_modules/dissent/bin/dissent.js', '--version');
    assert.match(stderr, /^dissent needs Node 26 or newer, and this is v2\d[^\n]*\n$/);
    assert.equal(status, 255);
    for (const entryPoint of entryPoints) {
      const program = run(app, node, '--input-type=module', '--eval', `import '${entryPoint}'`);
      assert.match(
        program.stderr,
        /^Error: dissent needs Node 26 or newer, and this is v2/m,
        entryPoint,
      );
    }
  });

  const dissent = (expected: number, words: string) => runInstalled(app, expected, words);

  it('compares systems', () => {
    dissent(
      0,
      'compare raft paxos --world sim --nemesis kill --nodes 3 --rate 20 --rounds 1 --time 3 --seed 1',
    );
  });

  it('simulates an adapter in YAML, and loads one in JavaScript', () => {
    assert.match(dissent(0, 'init'), /next: npx dissent adapter .\/kv.yaml/);
    const text = readFileSync(join(app, 'kv.ts'), 'utf8');
    writeFileSync(join(app, 'plain.js'), stripTypeScriptTypes(text));
    for (const words of ['./kv.yaml --world sim', './plain.js --dry-run']) {
      dissent(0, `test ${words} --nodes 1 --clients 3 --rate 40 --time 2 --seed 1`);
    }
  });

  it('runs a bundled schedule, analyzes the run again and renders its reports', () => {
    const schedule = 'examples/schedules/leader-cut-off.json';
    dissent(0, `test raft --world sim --schedule ${schedule} --time 8 --rate 20 --seed 4`);
    dissent(0, 'analyze store/latest');
    dissent(0, 'report store/latest --json');
    const page = join(app, 'store', 'latest', 'report.html');
    assert.match(readFileSync(page, 'utf8'), /^<!doctype html>/);
  });

  it('checks and visualizes a history', () => {
    const words = 'check history.jsonl --model register --visualize out.html';
    assert.match(dissent(1, words), /VIOLATION/);
    assert.ok(statSync(join(app, 'out.html')).size > 10_000);
  });

  it('finds a known bug in a hunt and replays it', () => {
    const bug = '{"reads":"local-leader","checkQuorum":false}';
    dissent(
      1,
      `hunt raft --runs 1000 --workers 1 --nodes 3 --rate 40 --workload register --nemesis partition --shrink-budget 0 --system-options ${bug}`,
    );
    const [repro = ''] = globSync('store/hunt/*.repro.json', { cwd: app });
    assert.match(dissent(1, `replay ${repro}`), /trace hash/);
  });

  it('runs a bundled scenario', () => {
    const scenario = 'examples/scenarios/apple-and-mango.yaml';
    assert.match(dissent(0, `scenario ${scenario} --html out.html`), /expectations hold/);
  });

  it('drafts a stepped node, and simulates it', () => {
    const own = mkdtempSync(join(app, 'stepped-'));
    runInstalled(app, 0, 'init --stepped typescript', own);
    assert.match(runInstalled(app, 0, 'test --world sim --nodes 1 --time 2 --rate 20', own), /✓/);
  });

  it('loads a custom workload and a custom fault', () => {
    const own = '--workload ./tickets.ts --fault ./hang-up.ts --nemesis hang-up';
    dissent(0, `test raft --world sim ${own} --time 5 --rate 20 --seed 5`);
  });

  it("loads in Jest's sandbox, and has types for compilers that ignore exports", () => {
    const printed = mustRun(app, process.execPath, '--eval', sandboxed, ...entryPoints);
    assert.equal(printed, `${entryPoints.map(() => 'true').join()}\n`);
    const home = join(app, 'node_modules/dissent');
    // Jest's `import.meta.resolve` throws for a file that does not exist.
    assert.ok(statSync(join(home, 'dist/reports/viewers.js')).isFile());
    const { types, typesVersions } = manifestOf(home);
    for (const [, subpath] of entryPoints.map((name) => name.split('/')))
      assert.ok(statSync(join(home, subpath ? typesVersions['*'][subpath][0] : types)).isFile());
  });

  it('has types for every entry point', () => {
    const all = entryPoints.map(() => 'true').join();
    assert.equal(mustRun(app, process.execPath, 'every-door.ts'), `${all}\n`);
    const files = ['every-door.ts', 'tickets.ts', 'hang-up.ts', 'kv.ts'];
    const options =
      '--noEmit --checkers 1 --strict --skipLibCheck false --skipDefaultLibCheck --target es2024 --lib esnext';
    for (const module of ['nodenext', 'preserve']) {
      mustRun(app, tool('tsc'), ...options.split(' '), '--module', module, ...files);
    }
  });
});
