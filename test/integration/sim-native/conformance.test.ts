/**
 * Each C program in `programs/` must print the same results and error codes on Linux and in
 * simulation.
 */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { abis } from '#src/sim/runtime/native/arch/abi';
import { implementedCalls } from '#src/sim/runtime/native/dispatch';
import { machine } from './machine.ts';
import { compile, needCompiler, runOnLinux, sharedDirectory, simulate } from './support.ts';

const sources = globSync('programs/*.c', { cwd: import.meta.dirname }).sort();

const textOf = (pattern) =>
  globSync(pattern, { cwd: import.meta.dirname })
    .map((file) => readFileSync(join(import.meta.dirname, file), 'utf8'))
    .join('');

const matches = (text, pattern) => new Set(text.matchAll(pattern).map(([, name]) => name));

/** The shim's calls that programs make through libc, by a function that makes them. */
const wrappers = {
  rt_sigaction: 'sigaction',
  rt_sigreturn: 'sigaction',
  rt_sigprocmask: 'sigprocmask',
  rt_sigpending: 'sigpending',
  rt_sigtimedwait: 'sigtimedwait',
};

describe('system calls of a native program', () => {
  const files = [];
  let directory: ReturnType<typeof sharedDirectory>;
  let results = [];

  before(async function () {
    needCompiler(this);
    directory = sharedDirectory();
    for (const source of sources) files.push(await compile(source, directory.path));
    results = await simulate(
      files.map((file) => ({ words: [file] })),
      { DISSENT_SIM_STRACE: join(directory.path, 'trace') },
    );
  });

  after(() => directory?.remove());

  it('are all exercised by a program', () => {
    const traced = matches(readFileSync(join(directory.path, 'trace'), 'utf8'), / (\w+)\(/g);
    // System calls that the shim handles locally are not traced, so look for them in the test
    // programs' sources.
    const inShim = matches(
      textOf('../../../packages/syscall-shim/source/**/*.c'),
      /(?:case|if \(number !=) SYS_(\w+)/g,
    );
    const named = matches(textOf('programs/*.c'), /((?<=RAW\()\w+|\w+(?=\())/g);
    const missing = [...inShim.union(new Set(Object.keys(implementedCalls)))].filter(
      (name) =>
        abis[machine.arch].callNames.includes(name) &&
        !traced.has(name) &&
        !(inShim.has(name) && named.has(wrappers[name] ?? name)),
    );
    // On Linux it would flush every disk of the machine; `disk-and-host.test.ts` covers it.
    assert.deepEqual(missing, ['sync']);
  });

  for (const [i, source] of sources.entries()) {
    it(`behave as on Linux: ${basename(source, '.c')}`, async () => {
      const expected = await runOnLinux([files[i]]);
      const { stdout, code, refusal } = results[i];
      assert.notEqual(expected.stdout, '');
      assert.equal(refusal, undefined);
      assert.equal(stdout, expected.stdout);
      assert.equal(code, expected.code);
    });
  }
});
