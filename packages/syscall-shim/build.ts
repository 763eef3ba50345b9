/**
 * Compiles `source/` to `built.ts`: `node packages/syscall-shim/build.ts`. Needs Linux, with gcc
 * and binutils for both architectures.
 */

import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as protocol from './protocol.ts';

const builtFile = fileURLToPath(import.meta.resolve('#packages/syscall-shim/built'));
const sourceFolder = join(dirname(builtFile), 'source');

/** By Node's name, which is also that of a folder in `source/`. */
const targets = {
  x64: { crossCompiler: 'x86_64-linux-gnu-gcc', flags: ['-march=x86-64', '-fcf-protection=none'] },
  arm64: {
    crossCompiler: 'aarch64-linux-gnu-gcc',
    flags: ['-march=armv8-a', '-mbranch-protection=none', '-Wl,-z,max-page-size=4096'],
  },
} as const;

export type Architecture = keyof typeof targets;
export const architectures = Object.keys(targets) as readonly Architecture[];

export const compilerFor = (arch: Architecture): string =>
  arch === process.arch ? 'gcc' : targets[arch].crossCompiler;

const commonFlags = [
  // C23, under the name that Debian's cross compiler also knows.
  '-std=gnu2x',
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
  '-mgeneral-regs-only',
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

function sources(arch: Architecture): readonly (readonly [name: string, text: string])[] {
  const names = readdirSync(sourceFolder, { recursive: true, encoding: 'utf8' })
    .filter((name) => extname(name) !== '' && ['.', arch].includes(dirname(name)))
    .sort();
  const files = names.map(
    (name) => [basename(name), readFileSync(join(sourceFolder, name), 'utf8')] as const,
  );
  return [...files, ['protocol.h', protocolHeader()]];
}

/** Covers all inputs but the compiler, so that a stale build shows without one. */
export const sourceHash = (arch: Architecture): string =>
  createHash('sha256')
    .update(JSON.stringify([sources(arch), targets[arch], commonFlags, vdsoFlags, shimFlags]))
    .digest('hex');

export const compilerHere = (arch: Architecture): string =>
  execFileSync(compilerFor(arch), ['--version'], { encoding: 'utf8' }).split('\n')[0] ?? '';

type Built = Readonly<Record<'code' | 'selfTest' | 'addon', Buffer>>;

/** Throws when gcc is missing or fails. */
export function build(arch: Architecture): Built {
  const cwd = mkdtempSync(join(tmpdir(), 'dissent-shim-'));
  const gcc = (...args: readonly string[]): string =>
    execFileSync(compilerFor(arch), [...commonFlags, ...targets[arch].flags, ...args], {
      cwd,
      encoding: 'utf8',
      stdio: 'pipe',
    });
  try {
    const files = sources(arch);
    for (const [name, text] of files) writeFileSync(join(cwd, name), text);
    const units = files
      .map(([name]) => name)
      .filter((name) => /(?<!vdso|self-test|addon)\.[cS]$/.test(name));
    gcc(...vdsoFlags, 'vdso.c', '-o', 'vdso.so');
    gcc(...shimFlags, ...units, '-o', 'shim');
    // Its `cpuid` can be patched only with unwind tables.
    gcc('-static', '-fasynchronous-unwind-tables', 'self-test.c', '-o', 'self-test');
    gcc('-fPIC', '-shared', 'addon.c', '-o', 'addon');
    return {
      code: readFileSync(join(cwd, 'shim')),
      selfTest: readFileSync(join(cwd, 'self-test')),
      addon: readFileSync(join(cwd, 'addon')),
    };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

function literal(code: Buffer): string {
  const lines = code.toString('base64').match(/.{1,90}/g) ?? [];
  return `[
${lines.map((line) => `      '${line}',`).join('\n')}
    ].join('')`;
}

function render(arch: Architecture): string {
  const { code, selfTest, addon } = build(arch);
  return `  ${arch}: {
    compiler: '${compilerHere(arch)}',
    sourceHash: '${sourceHash(arch)}',
    code: ${literal(code)},
    selfTest: ${literal(selfTest)},
    addon: ${literal(addon)},
  },
`;
}

if (import.meta.main) {
  const header =
    '/** The executables that build.ts makes of source/, in Base64; not to be edited. */';
  const entries = architectures.map(render).join('');
  writeFileSync(builtFile, `${header}\n\nexport const shims = {\n${entries}} as const;\n`);
}
