/** The starters that `init` writes for async nodes. */

import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { useWarmWorker } from '#test/support/warm-worker';
import { shareCrates, useProjects } from './support.ts';

const glues = {
  'typescript-async': 'node.mts',
  'python-async': 'node.py',
  'rust-tokio': 'src/main.rs',
};

const marker = /.*TODO: delete this line.*/;
const size = '--seed 1 --nodes 3 --time 1 --rate 20';
const inLoop = '--sim-options {"stepLoop":{}}';
const powerLoss = { at: 600, for: 10, target: 'all', fault: { kind: 'power-loss' } };

for (const [glue, file] of Object.entries(glues)) {
  describe(`the glue ${glue}`, () => {
    const create = useProjects();
    const isRust = glue === 'rust-tokio';
    let project: ReturnType<typeof create>;
    before(async function () {
      project = create();
      await project.dissent(`init --stepped ${glue}`);
      if (isRust) shareCrates(this, project);
    });

    it('has a starter that survives a power loss', async () => {
      project.edit(`dissent-node/${file}`, marker, '');
      project.schedule(powerLoss);
      const output = await project.dissent(`test ${size} --schedule s.json ${inLoop}`);
      assert.match(output, /✓.*power-loss +tested/s);
    });

    if (glue === 'python-async') {
      it('fails for a fatal line, unless a crashed task prints it', async () => {
        const task = `async def run():
    try:
        await asyncio.sleep(1e6)
    finally:
        print("FATAL: the task has ended")
`;
        const serve = 'serve(lambda io, start: [asyncio.create_task(run()), $1(io, start)][1])';
        project.edit(`dissent-node/${file}`, /^serve\((\w+)\)/m, `import asyncio\n${task}${serve}`);
        const line = `test ${size} --schedule s.json ${inLoop}`;
        await project.dissent(line);
        project.edit(`dissent-node/${file}`, '1e6', '0.2');
        assert.match(await project.dissent(line, 1), /the task has ended/);
      });
    }
  });
}

describe('a library that init connects', () => {
  useWarmWorker();
  const create = useProjects();

  it('may be TypeScript that Node cannot strip, in the loop and the simulated runtime', async () => {
    const { cwd, dissent, edit } = create();
    mkdirSync(join(cwd, 'src'));
    const files = {
      'package.json': '{}',
      'tsconfig.json': '{"compilerOptions": {"paths": {"@/*": ["./src/*"]}}}',
      'src/index.ts': "export * from '@/raft'; export { Options } from './raft'; export default 7;",
      'src/sleep.js': "module.exports = require('util').promisify(setTimeout);",
      'src/raft.ts': `import sleep from './sleep';
        export interface Options {}
        enum Role { Leader }
        export class Raft {
          constructor(private term: number) {}
          async run() { await sleep(300); throw new Error(Role[0] + this.term); }
        }`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    await dissent('init --stepped typescript');
    edit('dissent-node/node.mts', marker, "import term, { Raft } from '../src';");
    edit('dissent-node/node.mts', 'const store', 'void new Raft(term).run(); $&');
    for (const line of [`test ${size}`, `test ${size} ${inLoop}`])
      assert.match(await dissent(line, 1), /✗ .*Leader7.*raft\.ts:6/);
    edit('src/raft.ts', 'throw', "require('fs').appendFileSync('wal', ''); $&");
    assert.match(await dissent(`test ${size}`, 2), /its own file.*appendFileSync.*raft\.ts/);
  });

  it('may import JSON and TSX, and re-export a package from CommonJS, as with tsx', async () => {
    const { cwd, dissent } = create();
    for (const folder of ['lib', 'node_modules/pkg'])
      mkdirSync(join(cwd, folder), { recursive: true });
    const files = {
      'package.json': '{"type": "module"}',
      'config.json': '{"size": 3}',
      'view.tsx': 'export const view: string = "tsx";',
      'lib/package.json': '{}',
      'lib/index.ts': "export * from 'pkg'; export * from './plain'; export * from 'node:path';",
      'lib/plain.js': "exports.plain = 'js';",
      'node_modules/pkg/index.js': "exports.packaged = 'pkg';",
      'node.mts': `import config, { size } from './config.json';
        import typed from './config.json' with { type: 'json' };
        import { view } from './view';
        import { packaged, plain, sep } from './lib';
        const text = [config.size, size, typed.size, view, packaged, plain, sep].join();
        export default ([{ node }]) => [{ type: 'panic', node, text }];`,
      'dissent.yaml': 'name: imports\nstepped: { module: node.mts }\n',
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
    assert.match(await dissent(`test ${size} ${inLoop}`, 1), /3,3,3,tsx,pkg,js,\//);
  });

  it('draws its IDs without Math.random, which a node may replace', async () => {
    const { cwd, dissent } = create();
    const node = `import { serve } from 'dissent/async-node';
      export default serve(() => {
        Math.random = () => 0;
        throw new Error('drew ' + crypto.randomUUID());
      });`;
    writeFileSync(join(cwd, 'node.mjs'), node);
    writeFileSync(join(cwd, 'dissent.yaml'), 'name: ids\nstepped: { module: node.mjs }\n');
    assert.doesNotMatch(await dissent(`test ${size} ${inLoop}`, 1), /drew 00000000/);
  });

  it('may require the glue from CommonJS, and gets the same results in both simulators', async () => {
    const { cwd, dissent } = create();
    cpSync(join(import.meta.dirname, 'conformance/probes/idioms.mjs'), join(cwd, 'idioms.mjs'));
    const node = `const { serve } = require('dissent/async-node');
      const { runIdioms } = require('./idioms.mjs');
      module.exports = serve(async (io) => {
        await runIdioms((line) => io.log('idiom ' + line));
        throw new Error('all idioms have run');
      });`;
    writeFileSync(join(cwd, 'node.cjs'), node);
    writeFileSync(join(cwd, 'dissent.yaml'), 'name: idioms\nstepped: { module: node.cjs }\n');
    const results = [];
    for (const line of ['test --seed 1 --nodes 1', `test --seed 1 --nodes 1 ${inLoop}`]) {
      assert.match(await dissent(line, 1), /all idioms have run.*node\.cjs:5/);
      const log = readFileSync(join(cwd, 'store/latest/nodes/n1/log'), 'utf8');
      results.push([...new Set(log.match(/idiom .*/g))]);
    }
    assert.equal(results[0].at(-1), 'idiom done');
    assert.deepEqual(results[0], results[1]);
  });

  it('may have threads, and then keeps its records and is told of a socket', async function () {
    const project = create();
    const { dissent, edit, schedule } = project;
    await dissent('init --stepped rust-threads');
    shareCrates(this, project);
    edit('dissent.yaml', 'tolerates: minority', 'tolerates: none');
    schedule(powerLoss);
    function testWith(old: string | RegExp, replacement: string, expected: number) {
      edit('dissent-node/src/main.rs', old, replacement);
      return dissent(`test ${size} --schedule s.json`, expected);
    }
    edit('dissent-node/src/main.rs', marker, '');
    const calls =
      'while !dissent_threads::call("n2", 7, std::time::Duration::from_millis(50)).is_ok_and(|echo| echo == 7) {}';
    const passed = await testWith('write(&request);', `$& println!("noise"); ${calls}`, 0);
    assert.match(passed, /power-loss +tested/);
    assert.match(await testWith('write(&request);', '', 1), /✗/);
    const binds = 'drop(std::net::TcpListener::bind("127.0.0.1:0"));';
    assert.match(await testWith(calls, binds, 2), /as a server.*opened its own socket/);
  });
});
