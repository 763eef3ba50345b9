/** The commands in a project: they find dissent.yaml, build once, and use its settings. */

import assert from 'node:assert/strict';
import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { knownFailuresOf } from '#src/batch/hunt/known/file';
import { keepRepro } from '#src/cli/project-repros';
import { buildSpec, loadSystemFile, runTest, systems } from '#src/index';
import { loadPartsIfPresent } from '#src/run/spec/parts';
import { checkSimulation } from '#src/run/validate/simulation-check';
import { dissentInProcess } from '#test/support/command';
import { useWarmWorker } from '#test/support/warm-worker';
import { needCompose } from './need-compose.ts';

/** Every node has its own data, so every test has a stale read. */
const server = `import { createServer } from 'node:http';
const data = new Map();
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (key === 'hang') return;
  if (value) data.set(key, decodeURIComponent(value));
  response.writeHead(data.has(key) ? 200 : 404).end(data.get(key));
}).listen(Number(process.argv[3]), process.argv[2]);`;

const adapter = `name: split
build: |
  printf x >> builds
  cp source.mjs built.mjs
  echo finished
command: node built.mjs {client.host} {client.port}
world: sim
repros: regressions
known: known.txt
client:
  read: { GET: '/{key}' }
  write: { PUT: '/{key}/{value}' }
`;

describe('a project', () => {
  useWarmWorker();
  let root: string;
  const at = (file: string): string => join(root, file);
  const builds = (): number => readFileSync(at('builds'), 'utf8').length;
  const dissent = (line: string, hasOwnWorkers = false) =>
    dissentInProcess(line.split(' '), { cwd: at('src'), hasOwnWorkers });

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'dissent-project-'));
    mkdirSync(at('src'));
    const files = { 'dissent.yaml': adapter, 'source.mjs': server, 'known.txt': '', builds: '' };
    for (const [file, text] of Object.entries(files)) writeFileSync(at(file), text);
  });
  afterEach(() => rmSync(root, { recursive: true }));

  it('is hunted and replayed from a subfolder, with one build for each command', async () => {
    const hunt = await dissent(
      'hunt --runs 5 --workers 1 --time 1s --nemesis none --workload register --shrink-budget 0 --json',
    );
    assert.deepEqual([hunt.exitCode, builds()], [1, 1], hunt.all);
    assert(JSON.parse(hunt.stdout).virtualSeconds > 0);
    assert.match(hunt.stderr, /replay: npx dissent replay \.\.\/regressions\/split-/);
    assert.deepEqual(readdirSync(at('src')), []);

    appendFileSync(at('known.txt'), 'checker *\nliveness: *\n');
    // A worker thread loads the adapter too, and must not build it again.
    const replay = await dissent('replay --workers 1', true);
    assert.deepEqual([replay.exitCode, builds()], [0, 2], replay.all);
    assert.match(replay.stdout, /1 known/);

    rmSync(at('source.mjs'));
    rmSync(at('store'), { recursive: true });
    const [repro] = readdirSync(at('regressions'));
    for (const line of ['adapter', 'test', 'replay', `shrink ../regressions/${repro}`]) {
      const { exitCode, stdout, stderr } = await dissent(line);
      assert.deepEqual([exitCode, stdout, existsSync(at('store'))], [254, '', false], line);
      assert.match(stderr, /^cp: .*source\.mjs.*\n.*the build failed with exit code 1/m);
    }
    assert.match((await dissent('hunt --skip-build --runs 0')).stderr, /^dissent: --runs/);
  });

  it('is built by each load through the API, but not for an analysis', async () => {
    await loadPartsIfPresent({ systemFile: at('dissent.yaml') });
    assert.equal(builds(), 0);
    const spec = buildSpec({ system: await loadSystemFile(at('dissent.yaml')) }, 1);
    rmSync(at('source.mjs'));
    await assert.rejects(loadSystemFile(at('dissent.yaml')), /the build failed/);
    await assert.rejects(runTest(spec, { store: at('store') }), /the build failed/);
    assert.equal(builds(), 2);
  });

  it('mutes only its own system, and replaces no repro', async () => {
    await loadPartsIfPresent({ systemFile: at('dissent.yaml') });
    appendFileSync(at('known.txt'), 'checker *\n');
    const conditions = knownFailuresOf(['raft', 'split']).map((one) => one.conditions);
    assert.deepEqual(conditions, [[['system', 'split']]]);
    for (const content of ['a', 'b', 'a']) {
      writeFileSync(at('s-1.repro.json'), content);
      const copy = keepRepro('split', at('s-1.repro.json'), () => undefined);
      assert.equal(readFileSync(copy, 'utf8'), content);
    }
    assert.equal(readdirSync(at('regressions')).length, 2);
  });

  it('is drafted from its Compose file, and gets a repro from the smoke test', async function () {
    needCompose.call(this);
    const service = (n: number) =>
      `  kv${n}: { image: node, volumes: ['..:/app'], expose: [80], command: node /app/source.mjs 0.0.0.0 80 }`;
    rmSync(at('dissent.yaml'));
    mkdirSync(at('.ops'));
    writeFileSync(at('package.json'), '{}');
    writeFileSync(at('.ops/compose.yaml'), ['services:', ...[1, 2].map(service)].join('\n'));
    await dissentInProcess(['init'], { cwd: root });
    const draft = readFileSync(at('dissent.yaml'), 'utf8');
    writeFileSync(
      at('dissent.yaml'),
      draft.replace(/^client:.*/ms, /^client:.*/ms.exec(adapter)[0]),
    );
    const { exitCode, all } = await dissentInProcess(['adapter'], { cwd: root, msPerRun: 10_000 });
    assert.equal(exitCode, 1, all);
    assert.match(
      all,
      /2 nodes start.*✗ even this short.*new failure.*\n {2}\S.*replay: \S+ \S+ replay store/s,
    );
  });

  it('is told of the usual mistakes by the simulated smoke test', async () => {
    const checked = async (name: string, text: string, request = {}) => {
      writeFileSync(at(name), text.replace(/build:.*built\.mjs/s, 'command: node source.mjs'));
      const kind = systems.get(await loadSystemFile(at(name)));
      return JSON.stringify(
        await checkSimulation(kind, request, new AbortController().signal, mkdtempSync(at('run-'))),
      );
    };
    assert.match(
      await checked('split.yaml', adapter),
      /shows an anomaly[^"]*","problem":"[^"]*form one cluster.*"failed":/,
    );
    assert.match(
      await checked('path.yaml', adapter.replace("PUT: '", "PUT: '/hang")),
      /"write: [^"]*time.* times\)/,
    );
    assert.match(
      await checked('split.yaml', adapter, { sim: { workBudget: 0.0002 } }),
      /after a restart","problem":"[^"]*work budget.*sent each other nothing/,
    );
    writeFileSync(at('cargo'), '#!/usr/bin/env node\nconsole.error("bad flag");process.exit(1);\n');
    const launched = adapter.replace(/build:.*built\.mjs/s, 'command: ./cargo run --bin kv --');
    await assert.rejects(
      checked('cargo.yaml', launched),
      /bad flag.*`build: cargo build --bin kv`/s,
    );
  });

  it('is found by the commands that measure, whose results avoid its own `store`', async () => {
    mkdirSync(at('store'));
    writeFileSync(at('store/store.go'), '');
    writeFileSync(at('dissent.yaml'), adapter.replace('echo finished', 'exit 7'));
    for (const line of [
      'failover',
      'compare raft',
      'chaos',
      'sweep --fault loss --from 1% --to 2%',
    ])
      assert.match((await dissent(line)).stderr, /in \.\.\/dissent-store.*exit code 7/s, line);
  });

  it('is not what a campaign with --machine tests', async () => {
    // A command that chooses this file reminds of its TODO.
    writeFileSync(at('dissent.yaml'), `${adapter}# TODO: your requests\n`);
    const { stderr } = await dissent('chaos --machine missing.ts');
    assert.doesNotMatch(stderr, /dissent\.yaml/);
    assert.match(stderr, /missing\.ts/);
  });

  it('of Make gets an adapter from --command that runs unedited', async () => {
    writeFileSync(at('src/Makefile'), '');
    await dissent('init dissent.yaml --command kv');
    assert.doesNotMatch(readFileSync(at('src/dissent.yaml'), 'utf8'), /^(?:build|world):/m);
  });

  it('is not looked for in a shared folder, and the message names init', async () => {
    chmodSync(root, 0o1777);
    const { exitCode, stderr } = await dissent('hunt');
    assert.deepEqual([exitCode, builds()], [254, 0]);
    assert.match(stderr, /no dissent\.yaml in .*\nnext: .*dissent init/);
  });

  for (const [route, flags, declares] of [
    ['"DELETE /kv/{key}"', '', true],
    ['http.MethodDelete', ' --client go', true],
    ['"DELETE /members/{id}"', '', false],
    ['"DELETE /kv/{key}"', ' dissent.yaml --command kv', false],
  ] as const) {
    it(`gets ${declares ? 'a' : 'no'} delete from init${flags} for ${route}`, async () => {
      writeFileSync(at('src/go.mod'), 'module kv\n');
      const main = `func main() { handle("GET /kv/{key}"); handle(${route}); http.ListenAndServe(":8080", nil) }`;
      writeFileSync(at('src/main.go'), `package main\n${main}\n`);
      assert.equal((await dissent(`init${flags}`)).exitCode, 0);
      const draft = readFileSync(at('src/dissent.yaml'), 'utf8');
      assert.equal(/^ {2}(?:delete:|operations: .*delete])/m.test(draft), declares, draft);
    });
  }

  it('is drafted without overwriting anything, and --command keeps its file', async () => {
    writeFileSync(at('src/go.mod'), 'module kv\nrequire github.com/hashicorp/raft v1.7.0\n');
    writeFileSync(at('src/main.go'), 'package main\nfunc main() {}\n');
    symlinkSync('../elsewhere', at('src/dissent.schema.json'));
    assert.equal((await dissent('init --client go')).exitCode, 0);
    const draft = readFileSync(at('src/dissent.yaml'), 'utf8');
    assert.match(draft, /^go: \. .*preset: hashicorp-raft.*program: dissent-client\/client /ms);
    assert.match((await dissent('init --client python')).stdout, /^wrote dissent-client.client.py/);
    assert.match((await dissent('replay')).stderr, /only guessed.*yaml:\d+.*no repros in repros/s);
    assert.match((await dissent('init')).stderr, /dissent\.yaml is there already/);
    assert.match((await dissent('init --command kv')).stdout, /^wrote mine\.yaml/);
    assert.equal(readFileSync(at('src/dissent.yaml'), 'utf8'), draft);
    assert(!existsSync(at('elsewhere')));
  });
});
