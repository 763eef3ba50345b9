/** The tests that run only in the guest, beside those of conformance and scheduling. */

import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { shellWord } from '#packages/core/shell-word';
import { compilerFor } from '#packages/syscall-shim/build';
import { sharedDirectory, simulate } from '../support.ts';
import { guestFolder, runInGuest } from './guest.ts';

const target = 'aarch64-unknown-linux-gnu';
const rustc = (): string => [join(guestFolder, 'rust/bin/rustc')].find(existsSync) ?? 'rustc';

describe('ARM64 code', () => {
  /** Twice without breakpoints, and once with them. */
  async function assertRepeatsAndIsCovered(file: string): Promise<void> {
    const one = { words: [file], goroutines: { yields: 0.5 } };
    const runs = await simulate([one, one, { ...one, coversLines: true }], {
      DISSENT_SIM_BUSY_SECONDS: '60',
    });
    for (const { code, hash, refusal, stderr } of runs)
      assert.deepEqual([code, hash], [0, runs[0].hash], refusal ?? stderr);
    const [{ path, unreached }] = runs[2].source.files;
    const lines = readFileSync(path, 'utf8').split('\n');
    assert.deepEqual(
      unreached,
      lines.flatMap((text, i) => (text.endsWith('// never') ? i + 1 : [])),
    );
  }

  it('of gcc keeps its results under single steps, and has line coverage', async () => {
    using directory = sharedDirectory();
    const cwd = directory.path;
    cpSync(join(import.meta.dirname, 'steps.c'), join(cwd, 'steps.c'));
    await execa({ cwd })`${compilerFor('arm64')} -g -pthread -o steps steps.c`;
    await assertRepeatsAndIsCovered(join(cwd, 'steps'));
  });

  it('of rustc has backtraces', async () => {
    using directory = sharedDirectory();
    const file = join(directory.path, 'main');
    const input = 'fn give_up() { std::process::abort() } fn main() { give_up() }';
    await execa({
      input,
    })`${rustc()} --target ${target} -Clinker=${compilerFor('arm64')} -o ${file} -`;
    const [{ stderr }] = await simulate([{ words: [file] }]);
    assert.match(stderr, /\n +at \w+::give_up .*\n +at \w+::main /);
  });

  it('of Go repeats, and has line coverage', async () => {
    using directory = sharedDirectory();
    const cwd = directory.path;
    cpSync(join(import.meta.dirname, '../fixtures/covered/main.go'), join(cwd, 'main.go'));
    await execa({ cwd, env: { GOARCH: 'arm64' } })`go build main.go`;
    await assertRepeatsAndIsCovered(join(cwd, 'main'));
  });
});

describe('the ARM64 archive', () => {
  let directory: ReturnType<typeof sharedDirectory>;
  const at = (name: string): string => join(directory.path, name);

  async function run(expected: number, script: string): Promise<string> {
    const { stdout, stderr, code } = await runInGuest(
      `cd ${shellWord(directory.path)}; export DISSENT_SIM_BUSY_SECONDS=600; ${script}`,
    );
    assert.equal(code, expected, stdout + stderr);
    return stdout;
  }

  before(async () => {
    directory = sharedDirectory();
    const built = join(guestFolder, 'target');
    const env = {
      CARGO_TARGET_AARCH64_UNKNOWN_LINUX_GNU_LINKER: compilerFor('arm64'),
      RUSTC: rustc(),
    };
    await execa({
      cwd: 'examples/tinyraft',
      env,
    })`cargo build --locked --target ${target} --target-dir ${built}`;
    cpSync(join(built, target, 'debug/tinyraft'), at('target/debug/tinyraft'));
    const adapter = readFileSync('examples/tinyraft/dissent.yaml', 'utf8');
    writeFileSync(at('dissent.yaml'), adapter.replace(/^build:.*/m, ''));
    const fault = { kind: 'power-loss', unsynced: 'lost' };
    writeFileSync(
      at('schedule.json'),
      JSON.stringify([{ at: 500, for: 50, target: 'all', fault }]),
    );
  });
  after(() => directory?.remove());

  it("finds tinyraft's missing fsync", async () => {
    const output = await run(
      1,
      'dissent test --schedule schedule.json --nodes 3 --clients 2 --rate 10 --time 2 --seed 1',
    );
    assert.match(output, /log\.jsonl/);
  });

  it('replays it with the same hash, and dumps its files and cores', async () => {
    assert.match(
      await run(1, 'dissent replay store/latest --dump dump --at 450'),
      /trace hash \w+, as recorded/,
    );
    assert.match(readFileSync(at('dump/n1/data/log.jsonl'), 'utf8'), /"index":1/);
    const stacks = await run(
      0,
      "gdb -batch -ex 'thread apply all bt' target/debug/tinyraft dump/n1/core",
    );
    assert.match(stacks, /tinyraft::main .*main\.rs:\d+/);
  });

  it('runs it forwards and backwards in gdb', async () => {
    const commands = [
      'break storage.rs:79',
      'reverse-continue',
      'print term',
      'backtrace 2',
      'next',
    ];
    writeFileSync(at('commands'), `${commands.join('\n')}\n`);
    const output = await run(1, 'dissent replay store/latest --gdb n1 --at 450 <commands');
    assert.match(output, /\$1 = 1\n.*save_vote.*#1 .*raft::Node.*\b80\t.*as recorded/s);
  });

  it('passes the self-test of doctor', async () => {
    assert.match(await run(0, 'dissent doctor'), /an exact replay; experimental on ARM64/);
  });
});
