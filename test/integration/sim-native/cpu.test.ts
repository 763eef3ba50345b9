/** Programs see the same CPU whether its instructions are trapped by the hardware or patched. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { patchSites } from '#src/sim/runtime/native/arch/x64/code-patches';
import { instructionOffsets } from '#src/sim/runtime/native/arch/x64/instructions';
import { ElfFile } from '#src/sim/runtime/native/elf/file';
import { buildInto } from '#test/support/built';
import { compile, needCompiler, sharedDirectory, simulate } from './support.ts';

describe('the CPU of a simulated native program', () => {
  let directory: ReturnType<typeof sharedDirectory>;
  const path = (name: string) => join(directory.path, name);

  before(async function () {
    needCompiler(this);
    directory = sharedDirectory();
    await buildInto(
      directory.path,
      'g++ -c cpu.cc && g++ -pthread cpu.o -o dynamic && g++ -pthread -static -s cpu.o -o stripped-static',
      join(import.meta.dirname, 'fixtures/cpu.cc'),
    );
    await compile('fixtures/without-cpuid-fault.c', directory.path);
  });
  after(() => directory?.remove());

  for (const wrapper of [undefined, 'without-cpuid-fault']) {
    describe(wrapper ? 'where cpuid cannot be trapped' : 'on this machine', () => {
      let builds = [];
      before(async () => {
        const cases = ['dynamic', 'stripped-static']
          .map(path)
          .flatMap((file) => [
            { words: [file, '0'] },
            { words: [file, '0'] },
            { words: [file, '0'], seed: 2 },
            { words: [file, '500'] },
            { words: [file, '0', 'spin'] },
          ]);
        const results = await simulate(cases, {}, wrapper && path(wrapper));
        for (const { code, refusal, stderr } of results) assert.equal(code, 0, refusal ?? stderr);
        const seen = results.map(({ stdout }) => JSON.parse(stdout));
        builds = [seen.slice(0, 5), seen.slice(5)];
      });

      it('has no RDRAND, RDSEED or core number', () => {
        for (const [one] of builds) assert.deepEqual([one.rdrand, one.rdseed, one.core], [0, 0, 0]);
      });

      it('makes std::random_device follow the seed', () => {
        for (const [one, again, other] of builds) {
          assert.equal(again.random, one.random);
          assert.notEqual(other.random, one.random);
        }
      });

      it('takes no time for cpuid, of which libc executes more on some CPUs', () => {
        for (const [one, , , withMore] of builds) assert.deepEqual(withMore, one);
      });

      it('keeps operands and data that look like cpuid', () => {
        for (const [one] of builds) assert.deepEqual([one.operand, one.table], [0xa20f, 0xa20f]);
      });
    });
  }

  it('hides RDRAND from generated code and code without unwind tables, if it traps cpuid', async () => {
    const flags = readFileSync('/proc/cpuinfo', 'utf8');
    const isVisible = /\brdrand\b/.test(flags) && !/\bcpuid_fault\b/.test(flags);
    for (const section of ['.data', '.text']) {
      const file = await compile(
        'fixtures/unpatched-cpuid.c',
        directory.path,
        `-DSECTION="${section}"`,
      );
      const [{ stdout }] = await simulate([{ words: [file] }]);
      assert.equal(stdout, isVisible ? '1' : '0', section);
    }
  });

  for (const [section, origins] of [
    ['.data', ['compiled', 'anonymous', 'protected', 'writable-file']],
    ['.text', ['without unwind tables']],
  ] as const) {
    it(`has a virtual counter in code that is: ${origins.join(', ')}`, async () => {
      const flag = `-DSECTION="${section}"`;
      const file = await compile('fixtures/unpatched-counter.c', directory.path, flag);
      const results = await simulate(origins.map((origin) => ({ words: [file, origin] })));
      assert.deepEqual(
        results.map(({ stdout }) => stdout),
        origins.map(() => '0'),
      );
    });
  }

  it('enters the shim without a trap from a frequent call that has unused padding nearby', async () => {
    const file = await compile('fixtures/direct-calls.c', directory.path);
    const [{ stdout }] = await simulate([{ words: [file] }]);
    assert.deepEqual(stdout.trimEnd().split('\n'), [
      'with_nop: rewritten, 0 errors',
      'with_int3: rewritten, 0 errors',
      'too_short: traps, 0 errors',
      'executed_nop: traps, 0 errors',
      'next_function: traps, 0 errors',
    ]);
  });

  it('has its instructions found where objdump finds them, in all of a static glibc', async () => {
    const elf = new ElfFile(path('stripped-static'));
    const text = elf.sections.get('.text');
    const { stdout } = await execa('objdump', ['-dzj.text', '--no-show-raw-insn', elf.hostPath]);
    const offsetsOf = (pattern: RegExp) =>
      [...stdout.matchAll(pattern)].map(([, at]) => Number.parseInt(at, 16) - text.address);
    const code = elf.read(text);
    // objdump joins `fwait` with the next instruction.
    const isComparable = (at: number) => code[at - 1] !== 0x9b;
    const [ours, theirs] = [instructionOffsets(code), offsetsOf(/^ +(\w+):\t/gm)].map(
      (offsets) => new Set(offsets.filter(isComparable)),
    );
    assert.deepEqual([...ours.symmetricDifference(theirs)].slice(0, 5), []);
    const sites = patchSites(elf).sites.map(({ offset }) => offset - text.offset);
    const unpatched = offsetsOf(/^ +(\w+):\t(?:cpuid|rdtsc)/gm).filter((at) => !sites.includes(at));
    assert.equal(unpatched.length, 1, 'only the table of the fixture');
  });
});
