/**
 * Compiles `source/` to `built.ts`: `node packages/syscall-shim/build.ts`. Needs gcc and binutils,
 * on x86-64 Linux.
 */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as protocol from './protocol.ts';

const builtFile = fileURLToPath(import.meta.resolve('#packages/syscall-shim/built'));
const sourceFolder = join(dirname(builtFile), 'source');

const commonFlags = [
  '-std=gnu11',
  '-D_GNU_SOURCE',
  '-I.',
  '-Wall',
  '-Wextra',
  '-Werror',
  '-O2',
  '-s',
  '-ffreestanding',
  '-nostdlib',
  '-fno-stack-protector',
  '-fno-strict-aliasing',
  '-march=x86-64',
  '-mgeneral-regs-only',
  '-fcf-protection=none',
  '-fno-asynchronous-unwind-tables',
  '-Wl,--build-id=none,-z,noseparate-code,-z,norelro',
];

const vdsoFlags = [
  // Stack traces pass through the vDSO by its frame pointers.
  '-fPIC',
  '-shared',
  '-fno-omit-frame-pointer',
  '-fno-shrink-wrap',
  '-Wl,-T,vdso.ld,--hash-style=both,-soname=linux-vdso.so.1',
];

const shimFlags = [
  '-fPIE',
  '-static',
  `-Wl,-Ttext-segment=0x${protocol.address.shim.toString(16)},--no-relax`,
];

const constantName = (name: string): string => name.replace(/[A-Z]/g, '_$&').toUpperCase();

function protocolHeader(): string {
  const lines = Object.entries(protocol).flatMap(([table, values]) =>
    Object.entries(values).map(
      ([name, value]) => `#define ${constantName(`${table}_${name}`)} (${value}L)\n`,
    ),
  );
  return lines.join('');
}

function sources(): readonly (readonly [name: string, text: string])[] {
  const names = readdirSync(sourceFolder).sort();
  const files = names.map(
    (name) => [name, readFileSync(join(sourceFolder, name), 'utf8')] as const,
  );
  return [...files, ['protocol.h', protocolHeader()]];
}

/** Covers all inputs but the compiler, so that a stale build shows without one. */
export const sourceHash = (): string =>
  createHash('sha256')
    .update(JSON.stringify([sources(), commonFlags, vdsoFlags, shimFlags]))
    .digest('hex');

export const compilerHere = (): string =>
  execFileSync('gcc', ['--version'], { encoding: 'utf8' }).split('\n')[0] ?? '';

type Built = Readonly<Record<'code' | 'selfTest', Buffer>>;

/** Throws when gcc is missing or fails. */
export function build(): Built {
  const cwd = mkdtempSync(join(tmpdir(), 'dissent-shim-'));
  const gcc = (...args: readonly string[]): string =>
    execFileSync('gcc', [...commonFlags, ...args], { cwd, encoding: 'utf8', stdio: 'pipe' });
  try {
    const files = sources();
    for (const [name, text] of files) writeFileSync(join(cwd, name), text);
    const units = files
      .map(([name]) => name)
      .filter((name) => /(?<!vdso|self-test)\.[cS]$/.test(name));
    gcc(...vdsoFlags, 'vdso.c', '-o', 'vdso.so');
    gcc(...shimFlags, ...units, '-o', 'shim');
    // Its `cpuid` can be patched only with unwind tables.
    gcc('-static', '-fasynchronous-unwind-tables', 'self-test.c', '-o', 'self-test');
    return {
      code: readFileSync(join(cwd, 'shim')),
      selfTest: readFileSync(join(cwd, 'self-test')),
    };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function literal(code: Buffer): string {
  const lines = code.toString('base64').match(/.{1,90}/g) ?? [];
  return `Buffer.from(
    [
${lines.map((line) => `      '${line}',`).join('\n')}
    ].join(''),
    'base64',
  )`;
}

function render({ code, selfTest }: Built): string {
  return `/** The executables that build.ts makes of source/; not to be edited. */

export const shim = {
  compiler: '${compilerHere()}',
  sourceHash: '${sourceHash()}',
  code: ${literal(code)},
  selfTest: ${literal(selfTest)},
} as const;
`;
}

if (import.meta.main) writeFileSync(builtFile, render(build()));
