/** The same Go program, built natively and for the simulator. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { buildGo } from '#src/adapter/go/build';
import { needGo, programs, sourceOf } from './support.ts';

const source = sourceOf(join(programs, 'conformance'));

describe('a Go program in the simulator', () => {
  const built = { real: '', sim: '' };
  const results = new Map();
  const alike = ['files', 'sparse', 'locks', 'mmap', 'tcp', 'udp', 'https', 'waiting'];

  async function simulate(cases: readonly object[]) {
    const main = join(import.meta.dirname, 'run-main.ts');
    const args = ['--no-warnings', main, built.sim, JSON.stringify(cases)];
    return JSON.parse((await execa(process.execPath, args)).stdout);
  }

  async function native(name: string) {
    using directory = mkdtempDisposableSync(join(tmpdir(), 'dissent-go-'));
    return await execa(built.real, [name, directory.path], {
      reject: false,
      stripFinalNewline: false,
    });
  }

  before(async function () {
    needGo(this);
    for (const world of ['real', 'sim'] as const)
      built[world] = (await buildGo(source, world)).file;
    const names = [...alike, 'panic', 'deadlock', 'outside', 'writable-mmap', 'syncs'];
    const goroutines = { yields: 0.2, stalls: 0.01, stallMs: { min: 0, mean: 0.1 } };
    const simulated = await simulate(names.map((name) => ({ name, goroutines })));
    for (const [i, name] of names.entries()) results.set(name, simulated[i]);
  });

  for (const name of alike) {
    it(`behaves as on this machine: ${name}`, async () => {
      const { stdout, stderr, exitCode } = await native(name);
      assert.notEqual(stdout, '');
      assert.deepEqual(results.get(name), { stdout, stderr, code: exitCode });
    });
  }

  it('treats File.Sync in a function named fdatasync as fdatasync', () => {
    assert.deepEqual(results.get('syncs').disk, [
      'creation of db',
      'fsync of db',
      'fdatasync of db',
    ]);
  });

  it('reports a panic with its source line, and keeps the stack trace in the log', () => {
    const { code, crash, stderr } = results.get('panic');
    assert.equal(code, 2);
    assert.match(
      crash,
      /^panic: assignment to entry in nil map at main\.\S+ \(example\.com\/programs\/conformance\/goroutines\.go:37\)$/,
    );
    assert.match(stderr, /goroutine 1 \[running\]:\n(.*\n)+main\.main\(\)/);
  });

  it('reports a deadlock of all goroutines with its source line', () => {
    assert.match(
      results.get('deadlock').crash,
      /^fatal error: .*deadlock! at .*goroutines\.go:43\)$/,
    );
  });

  it('is refused when it leaves the simulation', () => {
    assert.match(results.get('outside').refusal, /^Undecided: n1 uses the host outside\.invalid/);
    assert.match(results.get('writable-mmap').refusal, /^Undecided: n1 uses a writable shared/);
  });

  it('reads files relative to its directory, but cannot learn its name', async () => {
    const cases = ['conformance', 'kv'].map((name) => ({ name: 'cwd', cwd: join(programs, name) }));
    const [one, other] = (await simulate(cases)).map(({ stdout }) => stdout.trim().split(' '));
    assert.deepEqual(one, [other[0], '<nil>', 'files.go']);
    assert.deepEqual(other.slice(1), ['<nil>', 'main.go']);
  });

  it('skips time in a loop that polls the clock, while its timers fire', async () => {
    const [{ stdout }] = await simulate([{ name: 'polling' }]);
    const [rounds, ticks] = stdout.split(' ').map(Number);
    assert.ok(rounds < 300_000 && ticks >= 95, stdout);
  });

  it('stalls only at the chosen sites, and logs them if they are few', async () => {
    /** The only sixteenth of a range whose stalls interleave the goroutines. */
    async function narrow({ from, to }) {
      const at = (i: number) => from + (i * (to - from)) / 16;
      const parts = Array.from({ length: 16 }, (_, i) => ({ from: at(i), to: at(i + 1) }));
      const runs = await simulate(
        parts.map((sites) => ({ name: 'orders', goroutines: { yields: 0, stalls: 1, sites } })),
      );
      const interleaved = runs
        .map((run, i) => ({ ...run, ...parts[i] }))
        .filter(({ stdout }) => !/^(?:(.)\1){3}$/.test(stdout));
      assert.equal(interleaved.length, 1);
      return interleaved[0];
    }
    const { stderr } = await narrow(await narrow({ from: 0, to: 1 }));
    assert.match(stderr, /stalls at sync\S+Lock .* \S+\/goroutines\.go:55 /);
  });

  it('runs its goroutines in an order that the seed and the rates determine', async () => {
    const seeds = Array.from({ length: 40 }, (_, seed) => seed);
    const rates = [{ yields: 0 }, { yields: 0.5 }, { yields: 0, stalls: 0.5 }, { yields: 0.5 }];
    const all = await simulate(
      rates.flatMap((goroutines) => seeds.map((seed) => ({ name: 'orders', seed, goroutines }))),
    );
    const [plain, yielding, stalling, again] = rates.map((_, i) =>
      all.slice(i * seeds.length, (i + 1) * seeds.length).map(({ stdout }) => stdout),
    );
    assert.deepEqual([...new Set(plain)].sort(), [
      'aabbcc',
      'aaccbb',
      'bbaacc',
      'bbccaa',
      'ccaabb',
      'ccbbaa',
    ]);
    assert.ok(new Set(yielding).size > 15 && new Set(stalling).size > 15);
    assert.deepEqual(again, yielding);
  });
});
