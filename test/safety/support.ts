/** Runs the CLI as a subprocess, and finds leaked processes. */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, type Options } from 'execa';

const bin = fileURLToPath(new URL('../../bin/dissent.js', import.meta.url));

/** A unique store per test, whose path identifies the test's processes in their arguments. */
export function temporaryStore(): { readonly path: string; remove(): void } {
  const path = mkdtempSync(join(tmpdir(), 'dissent-test-'));
  return { path, remove: () => rmSync(path, { recursive: true, force: true }) };
}

/**
 * Starts `dissent`. Never throws on an exit code, and never escalates to SIGKILL, because shutdown
 * can be slow on a loaded machine.
 */
export const dissent = (args: readonly string[], options: Options = {}) =>
  execa(process.execPath, [bin, ...args], {
    reject: false,
    forceKillAfterDelay: false,
    ...options,
  });

/** Pids and command lines of the live processes whose arguments contain `text`. */
export function processesWith(text: string): readonly string[] {
  // macOS has no /proc, and minimal Linux images have no ps.
  if (!existsSync('/proc/self')) {
    const lines = execFileSync('ps', ['-A', '-ww', '-o', 'pid=', '-o', 'args='], {
      encoding: 'utf8',
    });
    return lines
      .split('\n')
      .map((line) => line.trim())
      .filter((line) => line.includes(text) && Number.parseInt(line, 10) !== process.pid);
  }
  const pids = readdirSync('/proc').filter(
    (name) => /^\d+$/.test(name) && Number(name) !== process.pid,
  );
  return pids.flatMap((pid) => {
    try {
      const command = readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
      const state = /^State:\s+(\S)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1];
      return command.includes(text) && state !== 'Z' ? [`${pid} ${command}`] : [];
    } catch {
      // The process exited during the scan.
      return [];
    }
  });
}

/** The newest run folder of a store. */
export const latest = (store: string): string => join(store, 'latest');

export const readJson = (folder: string, file: string): unknown =>
  JSON.parse(readFileSync(join(folder, file), 'utf8'));
