/**
 * Asks Docker Compose for a project. Compose merges, interpolates and normalizes its own files, and
 * needs no engine for that.
 */

import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { perCommand } from '#packages/core/command-scope';
import { BadInput } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import type { Table } from '../toolchain.ts';
import { kindOf } from './dockerfile.ts';

export interface ComposeProject {
  /** The output of `docker compose config`: long forms, absolute paths and no variables. */
  readonly model: Table;
  /** The variables that have no value, and for which Compose has put an empty text. */
  readonly unset: readonly string[];
}

const maxFileMiB = 1;
const timeoutMs = 60_000;

/** Compose uses the first of these by default, together with its override file. */
const defaultNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

function run([program = '', ...args]: readonly string[], cwd?: string) {
  const env = {
    // These locate Compose. The user's other variables would make a draft unrepeatable.
    ...pickFields(process.env, ['PATH', 'HOME', 'DOCKER_CONFIG']),
    ...(cwd && { PWD: cwd }),
    // A draft contacts no engine, and downloads no included project.
    DOCKER_HOST: 'unix:///dev/null',
    COMPOSE_EXPERIMENTAL_GIT_REMOTE: 'false',
    COMPOSE_EXPERIMENTAL_OCI_REMOTE: 'false',
  };
  const limits = { timeout: timeoutMs, maxBuffer: 16 * maxFileMiB * 2 ** 20 };
  return spawnSync(program, args, { cwd, env, encoding: 'utf8', ...limits });
}

/** Returns the command of Compose, which is a plugin of `docker` or a program of its own. */
export const composeCommand = perCommand(() => ({
  words: [['docker', 'compose'], ['docker-compose']].find(
    (words) => run([...words, 'version']).status === 0,
  ),
}));

/** Throws BadInput with Compose's own message. */
function config(file: string, flags: readonly string[], profile?: string) {
  const { words } = composeCommand();
  if (words === undefined) throw new BadInput('Docker Compose, which reads it, is not installed');
  if (statSync(file).size > maxFileMiB * 2 ** 20)
    throw new BadInput(`it is larger than the limit of ${maxFileMiB} MiB`);
  const folder = dirname(file);
  const isDefault = basename(file) === defaultNames.find((name) => kindOf(join(folder, name)));
  const selection = [
    ...(isDefault ? [] : [`--file=${file}`]),
    ...(profile === undefined ? [] : [`--profile=${profile}`]),
  ];
  const result = run([...words, ...selection, 'config', ...flags], folder);
  if (result.status === 0) return result;
  const lines = (result.error?.message ?? result.stderr).split('\n');
  const cause = lines.filter((line) => !line.includes('level=warning')).slice(0, 3);
  throw new BadInput(`\`${words.join(' ')} config\` failed: ${cause.join(' ').trim()}`);
}

/** `file` is an absolute path. Throws BadInput. */
export function composeProject(file: string, profile?: string): ComposeProject {
  const { stdout, stderr } = config(file, ['--format=json'], profile);
  const warnings = stderr.matchAll(/The \W*(\w+)\W* variable is not set/g);
  return {
    // The output is a Compose file again, so its dollar signs are escaped.
    model: JSON.parse(stdout.replaceAll('$$', '$')) as Table,
    unset: [...new Set(Array.from(warnings, ([, name = '']) => name))].toSorted(),
  };
}

/** Throws BadInput. */
export const profilesOf = (file: string): readonly string[] =>
  config(file, ['--profiles']).stdout.split('\n').filter(Boolean).toSorted();
