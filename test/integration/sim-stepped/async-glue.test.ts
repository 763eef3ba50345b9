/** The glue of async nodes, through its pipes, and the starters that `init` writes for it. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { useWarmWorker } from '#test/support/warm-worker';
import { shareCrates, useProjects } from './support.ts';

const moduleMain = fileURLToPath(import.meta.resolve('#src/adapter/stepped/module-main'));
const binary = 'dissent-node/target/debug/dissent-node';
const glues = {
  'typescript-async': [
    'node.mts',
    'probe.mjs',
    process.execPath,
    moduleMain,
    'dissent-node/node.mts',
  ],
  'python-async': ['node.py', 'probe.py', 'python3', 'dissent-node/node.py'],
  'rust-tokio': ['src/main.rs', 'probe.rs', binary],
};

const marker = /.*TODO: delete this line.*/;
const size = '--seed 1 --nodes 3 --time 1 --rate 20';
const inLoop = '--sim-options {"stepLoop":{}}';
const powerLoss = { at: 600, for: 10, target: 'all', fault: { kind: 'power-loss' } };
const cargoBuild = (cwd: string) =>
  execa({
    cwd,
  })`cargo build --manifest-path dissent-node/Cargo.toml --target-dir dissent-node/target`;

const start = (seed = 1) => ({
  type: 'start',
  version: 1,
  nodes: [],
  records: [],
  options: {},
  seed,
});
const message = (body: unknown) => ({ type: 'message', from: 'n2', body });
const tick = { type: 'tick' };

function open([file, ...args]: string[], cwd: string) {
  const child = spawn(file, args, { cwd, stdio: ['pipe', 'pipe', 'ignore'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  async function step(now: number, ...inputs: object[]) {
    child.stdin.write(`${JSON.stringify(inputs.map((one) => ({ node: 'n1', now, ...one })))}\n`);
    return JSON.parse((await lines.next()).value);
  }
  return { step, close: () => child.kill() };
}

for (const [glue, [file, probe, ...words]] of Object.entries(glues)) {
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

    describe('with a probe', () => {
      let program: ReturnType<typeof open>;
      const texts = async (now: number, ...inputs: object[]): Promise<string> =>
        (await program.step(now, ...inputs)).map((one) => one.text ?? one.type).join();
      before(async () => {
        copyFileSync(
          join(import.meta.dirname, 'fixtures', probe),
          join(project.cwd, 'dissent-node', file),
        );
        if (isRust) await cargoBuild(project.cwd);
        program = open(words, project.cwd);
      });
      after(() => program?.close());

      it("fires each timer at its time on the node's own clock", async () => {
        await texts(1000, start(), message('sleep'));
        assert.equal(await texts(9000, { ...start(), node: 'n2' }), '');
        assert.equal(await texts(1049, tick), '');
        assert.equal(await texts(1100, tick), '50 50');
      });

      it('sets only the time of day back, and skips most of a pause', async () => {
        await texts(1000, start(), message('sleep'));
        await texts(980, tick);
        assert.equal(await texts(1080, tick, message('sleep')), '50 30');
        assert.equal(await texts(11_080, tick), '9840 9840');
      });

      it('pairs a call with its first response, or times out', async () => {
        const [call] = await program.step(0, start(), message('call'), message('call'));
        const [{ body }] = await program.step(1, message(call.body));
        assert.deepEqual(body, { in_reply_to: call.body.msg_id, response: 'pong' });
        assert.equal(await texts(99, message(body), message(body)), 'pong');
        assert.equal(await texts(101, tick), 'timeout');
      });

      it('forgets its timers and calls in a crash', async () => {
        const [{ body }] = await program.step(0, start(), message('call'), message('sleep'));
        assert.equal(await texts(1, start(2), message('call')), 'send');
        assert.equal(await texts(90, message({ in_reply_to: body.msg_id, response: 'old' })), '');
      });

      it('blocks only the caller of a write', async () => {
        const [write] = await program.step(0, start(), message('write'), message('sleep'));
        assert.equal(write.async, true);
        assert.equal(await texts(100, tick), '50 50');
        assert.equal(await texts(100, { type: 'synced' }), 'durable');
      });

      it('takes random numbers from the seed', async () => {
        const draw = (seed: number) => texts(0, start(seed), message('random'));
        const first = await draw(1);
        assert.notEqual(await draw(2), first);
        assert.equal(await draw(1), first);
      });

      it('crashes the node whose background task fails', async () => {
        const { type, text } = (await program.step(0, start(), message('panic'))).at(-1);
        assert.equal(type, 'panic');
        assert.ok(text.includes('boom') && text.includes(file), text);
      });

      for (const what of ['socket', 'file', 'thread'])
        it(`reports a ${what}, and no panic`, async () => {
          const effects = await program.step(0, start(), message(what));
          // That program has exited.
          if (isRust) program = open(words, project.cwd);
          assert.deepEqual(
            effects.map((one) => [one.type, one.what]),
            [['unsupported', what]],
          );
        });
    });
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

  it('may have threads, and then keeps its records and is told of a socket', async function () {
    const project = create();
    const { cwd, dissent, edit, schedule } = project;
    const [, flags] = /hunt (maelstrom .*)/.exec(await dissent('init --stepped rust-threads'));
    shareCrates(this, project);
    await assert.rejects(cargoBuild(cwd), marker);
    schedule(powerLoss);
    async function testWith(old: string | RegExp, replacement: string, expected: number) {
      edit('dissent-node/src/main.rs', old, replacement);
      await cargoBuild(cwd);
      return dissent(`test ${flags} ${size} --schedule s.json`, expected);
    }
    edit('dissent-node/src/main.rs', marker, '');
    const calls =
      'while !dissent_threads::call("n2", 7, std::time::Duration::from_millis(50)).is_ok_and(|echo| echo == 7) {}';
    const passed = await testWith('write(&request);', `$& println!("noise"); ${calls}`, 0);
    assert.match(passed, /power-loss +tested/);
    assert.match(await testWith('write(&request);', '', 1), /✗/);
    const binds = 'drop(std::net::TcpListener::bind("127.0.0.1:0"));';
    assert.match(await testWith(calls, binds, 254), /opened its own socket.*as a server/);
  });
});
