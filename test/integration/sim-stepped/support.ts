import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { dissentInProcess } from '#test/support/command';
import { skip } from '#test/support/skip';

/** Returns a function that creates a project, empty or as a copy of an example. */
export function useProjects() {
  const folders = [];
  after(() => {
    for (const folder of folders) rmSync(folder, { recursive: true, force: true });
  });
  return (example?: string) => {
    const cwd = mkdtempSync(join(tmpdir(), 'dissent-stepped-'));
    folders.push(cwd);
    if (example) cpSync(`examples/libraries/${example}`, cwd, { recursive: true });
    function edit(file, old, replacement) {
      const text = readFileSync(join(cwd, file), 'utf8');
      assert.notEqual(text.replace(old, replacement), text);
      writeFileSync(join(cwd, file), text.replace(old, replacement));
    }
    /** Returns the output. `expected` is the exit code, or a list of allowed ones. */
    async function dissent(line, expected: number | number[] = 0, options = {}) {
      const { all, exitCode } = await dissentInProcess(line.split(' '), { cwd, ...options });
      assert.ok([expected].flat().includes(exitCode), `exit code ${exitCode}: ${all}`);
      return all;
    }
    const schedule = (...entries) => writeFileSync(join(cwd, 's.json'), JSON.stringify(entries));
    return { cwd, edit, dissent, schedule };
  };
}

/** Has the Rust node that `init` wrote share its compiled dependencies with all others. */
export function shareCrates(context: Mocha.Context, { cwd, edit }): void {
  if (!executableIn(process.env.PATH, 'cargo')) skip(context, 'cargo is not installed');
  const profile = 'debug = false\ndebug-assertions = false\noverflow-checks = false';
  edit('dissent-node/Cargo.toml', 'opt-level = 1', profile);
  const folder = JSON.stringify(resolve(`.cache/crates-${process.getuid()}`));
  mkdirSync(join(cwd, '.cargo'));
  writeFileSync(
    join(cwd, '.cargo/config.toml'),
    `[build]\nbuild-dir = ${folder}\nrustflags = ["--cfg", "tokio_unstable"]\n`,
  );
}
