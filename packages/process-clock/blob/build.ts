/**
 * Compiles clock.c to built.ts, and the library for LD_PRELOAD to built-preload.ts:
 * `node packages/process-clock/blob/build.ts`. Needs gcc and binutils, on x86-64 Linux.
 */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export interface Built {
  /** The compiler version, on which the exact bytes depend. */
  readonly compiler: string;
  readonly code: Buffer;
  /** The offset in `code` of each global symbol. */
  readonly symbols: Readonly<Record<string, number>>;
}

const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

const flags = [
  '-std=c23',
  '-Wall',
  '-Wextra',
  '-Werror',
  '-Os',
  '-ffreestanding',
  '-fPIC',
  '-fno-stack-protector',
  '-fno-asynchronous-unwind-tables',
  '-fcf-protection=none',
  // No vector registers, which a caller of the vDSO may not have saved, and no jump tables, which
  // would need relocation.
  '-mgeneral-regs-only',
  '-mno-red-zone',
  '-fno-jump-tables',
  '-march=x86-64',
];

const run = (command: string, ...args: readonly string[]): string =>
  execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });

export const compilerHere = (): string => run('gcc', '--version').split('\n')[0] ?? '';

function symbolsOf(...args: readonly string[]): Built['symbols'] {
  const lines = [...run('nm', ...args).matchAll(/^([0-9a-f]+) [TDB] (\w+)$/gim)];
  return Object.fromEntries(lines.map(([, at = '', name = '']) => [name, Number.parseInt(at, 16)]));
}

/** Compiles clock.c. Throws when a tool is missing or fails. */
export function build(): Built {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-blob-'));
  try {
    const [object, linked, flat] = ['clock.o', 'clock.elf', 'clock.bin'].map((name) =>
      join(folder, name),
    ) as [string, string, string];
    run('gcc', ...flags, '-c', here('clock.c'), '-o', object);
    run('ld', '--no-warn-rwx-segments', '-T', here('clock.ld'), object, '-o', linked);
    run('objcopy', '-O', 'binary', '-j', '.blob', linked, flat);
    return { compiler: compilerHere(), code: readFileSync(flat), symbols: symbolsOf(linked) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const libraryFlags = [
  '-std=gnu23',
  '-Wall',
  '-Wextra',
  '-Werror',
  '-Os',
  '-ffreestanding',
  '-fPIC',
  '-fno-stack-protector',
  '-shared',
  '-nostdlib',
  '-s',
  '-Wl,--build-id=none,-z,noseparate-code,-z,norelro',
  // The library's own calls must not pass through another preloaded library again.
  '-Wl,-Bsymbolic',
  // glibc before 2.34 has dlsym there.
  '-Wl,--no-as-needed,-l:libdl.so.2',
];

/** Compiles the library for LD_PRELOAD. Throws when a tool is missing or fails. */
export function buildPreload(): Built {
  const folder = mkdtempSync(join(tmpdir(), 'dissent-blob-'));
  try {
    const library = join(folder, 'preload.so');
    run(
      'gcc',
      ...libraryFlags,
      ...['preload.c', 'deadlines.c', 'timeouts.c'].map(here),
      '-o',
      library,
    );
    return {
      compiler: compilerHere(),
      code: readFileSync(library),
      symbols: symbolsOf('-D', library),
    };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function renderPreload({ compiler, code, symbols }: Built): string {
  const lines = code.toString('base64').match(/.{1,90}/g) ?? [];
  return `/** The shared library that build.ts makes of preload.c; not to be edited. */

export const preloadLibrary = {
  compiler: '${compiler}',
  /** The offset of \`process_clock_counters\` from the start of the loaded library. */
  counters: ${symbols['process_clock_counters']},
  code: Buffer.from(
    [
${lines.map((line) => `      '${line}',`).join('\n')}
    ].join(''),
    'base64',
  ),
} as const;
`;
}

function render({ compiler, code, symbols }: Built): string {
  const at = (name: string): number => {
    const found = symbols[name];
    if (found === undefined) throw new Error(`clock.c has no ${name}`);
    return found;
  };
  const lines = code.toString('base64').match(/.{1,90}/g) ?? [];
  return `/** Machine code made of clock.c by build.ts; not to be edited. */

export const blob = {
  compiler: '${compiler}',
  /** Offsets, in bytes: what takes the place of each function of the vDSO. */
  entries: {
    clock_gettime: ${at('dissent_clock_gettime')},
    gettimeofday: ${at('dissent_gettimeofday')},
    time: ${at('dissent_time')},
  },
  /** Offset of the state, which is at the end. */
  state: ${at('state')},
  code: Buffer.from(
    [
${lines.map((line) => `      '${line}',`).join('\n')}
    ].join(''),
    'base64',
  ),
} as const;
`;
}

if (import.meta.main) {
  const built = build();
  writeFileSync(here('built.ts'), render(built));
  writeFileSync(here('built-preload.ts'), renderPreload(buildPreload()));
  process.stdout.write(`${built.code.length} bytes: ${JSON.stringify(built.symbols)}\n`);
}
