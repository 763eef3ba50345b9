/** The debugger for each kind of program, and what it needs. */

import { dirname, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import { executableIn, isExecutable } from '#packages/core/executable';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import type { ProgramFile } from '../../sim/runtime/native/debug/survey.ts';

const isInstalled = (name: string): boolean =>
  executableIn(process.env['PATH'] ?? '', name) !== undefined;

/** Throws BadInput unless gdb is on the PATH. */
export function requireGdb(): void {
  if (isInstalled('gdb')) return;
  throw new BadInput(
    '--gdb: gdb is not on the PATH.\n' +
      'next: install it (apt install gdb), or add --gdb-port PORT and attach your own debugger',
  );
}

/** Rust's wrapper adds the printers for its collections. */
const gdbFor = ({ language }: ProgramFile): string =>
  language === 'rust' && isInstalled('rust-gdb') ? 'rust-gdb' : 'gdb';

/** Joins the words, quoted for a shell. */
export const commandLine = (words: readonly string[]): string => words.map(shellWord).join(' ');

/**
 * Returns the gdb command that attaches to a replay on this local port. Libraries are read from
 * this machine, not through the connection.
 */
export const attachCommand = (program: ProgramFile, port: number): [string, ...string[]] => [
  gdbFor(program),
  shortPath(program.path),
  ...['set sysroot', `target remote 127.0.0.1:${port}`].flatMap((line) => ['-ex', line]),
];

/** Returns the shell command that opens a core file in the debugger for the program's language. */
export function coreCommand(program: ProgramFile, file: string): string {
  const [path, core] = [shortPath(program.path), shortPath(file)];
  // It must belong to the same JDK.
  const jhsdb = join(dirname(program.path), 'jhsdb');
  const words = {
    go: ['dlv', 'core', path, core],
    java: [isExecutable(jhsdb) ? jhsdb : 'jhsdb', 'jstack', '--exe', path, '--core', core],
    python: ['pystack', 'core', '--locals', core, path],
    rust: [gdbFor(program), path, core],
    other: ['gdb', path, core],
  };
  return commandLine(words[program.language]);
}

const debugBuilds = {
  go: 'without -ldflags "-s -w"',
  rust: 'with debug = true and strip = false in its Cargo profile',
  other: 'with -g and without strip',
};

/** Returns a warning if a compiled program lacks debug information. */
export function symbolWarning({ path, language, symbols }: ProgramFile): string | undefined {
  if (symbols === 'debug' || language === 'java' || language === 'python') return undefined;
  const problem =
    symbols === 'none'
      ? 'is stripped, so a debugger has no symbols, lines or variables'
      : 'has no debug information, so a debugger has no lines or variables';
  return `warning: ${shortPath(path)} ${problem}. Build it ${debugBuilds[language]}.`;
}

/** Returns a warning for Java and Python, whose own frames gdb cannot show. */
export const interpreterWarning = ({ language }: ProgramFile): string | undefined =>
  language === 'java' || language === 'python'
    ? "warning: gdb shows only the runtime's own frames. Use --dump for those of the program."
    : undefined;
