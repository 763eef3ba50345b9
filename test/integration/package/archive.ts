/** The archive, installed as by the Action: read-only, for an ordinary user without Node. */

import assert from 'node:assert/strict';
import { chmodSync, globSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { dissentVersion } from '#packages/core/format';
import { oncePerSuite } from '#test/support/once-per-suite';
import { example } from './install.ts';

const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

export const install = (top: string) =>
  execa('bash', ['tools/action/install.sh'], {
    env: {
      RUNNER_TEMP: top,
      GITHUB_PATH: join(top, 'path'),
      GITHUB_SERVER_URL: pathToFileURL(top).href,
      // As inside another composite action.
      DISSENT_REPOSITORY: 'outer/action',
      GITHUB_ACTION_PATH: '/runner/_actions/owner/dissent/v1',
    },
  });

export const binIn = (top: string): string => readFileSync(join(top, 'path'), 'utf8').trim();

async function buildAndInstall(top: string): Promise<void> {
  const at = (path: string) => join(top, path);
  const platform = `${process.platform}-${process.arch}`;
  await execa(process.execPath, [
    'tools/archive/main.ts',
    platform,
    '--level=0',
    '--out',
    at(`owner/dissent/releases/download/v${dissentVersion}`),
  ]);
  await install(top);
  const bin = binIn(top);
  mkdirSync(at('tools'));
  const programs = new Map(globSync('{/usr,}/bin/*').map((file) => [basename(file), file]));
  for (const [name, file] of programs) {
    if (!/^(node|npm|npx|dissent)/.test(name)) symlinkSync(file, at(`tools/${name}`));
  }
  symlinkSync(join(bin, 'dissent'), at('link'));
  symlinkSync('../link', at('tools/dissent'));
  await execa('chmod', ['-R', 'a=rX', dirname(bin)]);
  chmodSync(top, 0o777);
}

/** Returns a new folder in the user's home, which also has the archive. */
export async function newProject(name: string): Promise<string> {
  const project = join(await oncePerSuite('the archive é', buildAndInstall), name);
  mkdirSync(project);
  chmodSync(project, 0o777);
  return project;
}

export async function runIn(
  project: string,
  expected: number,
  program: string,
  args: readonly string[],
  env = {},
) {
  const { exitCode, all } = await execa(program, args, {
    ...nobody,
    cwd: project,
    env: { PATH: join(project, '../tools'), HOME: dirname(project), ...env },
    extendEnv: false,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  assert.equal(exitCode, expected, all);
  return all;
}

export async function assertRunsTypeScriptAdapter(project: string, flags: string): Promise<void> {
  const dissent = (words: string) => runIn(project, 0, 'dissent', words.split(' '));
  assert.match(await dissent('init'), /^next: dissent adapter/m);
  const adapter = example('clients');
  assert.match(adapter, /from 'dissent\/system'/);
  writeFileSync(
    join(project, 'kv.ts'),
    `import 'zod';\n${adapter.replace('name:', "drivers: ['pg'], name:")}`,
  );
  await dissent(
    `test ./kv.ts ${flags} --nemesis none --clients 3 --rate 30 --op-timeout 10000 --seed 1`,
  );
}
