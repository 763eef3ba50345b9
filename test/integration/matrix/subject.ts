/** Sets up the example of a way, or its faulty twin, in a project of its own. */

import { cpSync, mkdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { reservePorts } from '#src/cluster/ports';
import { until } from '../../safety/support/counting-cluster.ts';
import { shareCrates, type useProjects } from '../sim-stepped/support.ts';
import type { Way } from './ways.ts';

type Project = ReturnType<ReturnType<typeof useProjects>>;

export interface Subject extends Project {
  /** What names it on a command line in its project: nothing for `dissent.yaml`. */
  readonly words: string;
  /** What names it in a comparison. */
  readonly compared: string;
  /** Removes the bug. Returns further words for a replay. */
  fix(): Promise<string>;
}

export interface Cell {
  readonly way: Way;
  readonly context: Mocha.Context;
  readonly owner: AsyncDisposableStack;
  readonly create: () => Project;
}

/** Starts the project's server, and makes it the adapter's endpoint. */
async function startServer({ cwd, edit }: Project, owner: AsyncDisposableStack): Promise<void> {
  const [port, peer] = owner.use(await reservePorts(2)).ports;
  const args = ['--name=n1', `--data=${port}`, `--port=${port}`, `--peer-port=${peer}`];
  const server = execa(process.execPath, ['kv-server.js', ...args], { cwd, reject: false });
  owner.defer(async () => {
    server.kill();
    await server;
  });
  const serves = () =>
    fetch(`http://127.0.0.1:${port}/kv/x`).then(
      ({ ok }) => ok,
      () => false,
    );
  await until('the server serves', serves, 60_000);
  edit('kv.yaml', /^(command:.*\npeers|endpoints):.*/m, `endpoints: ['127.0.0.1:${port}']`);
}

async function projectOf({ way, context, create }: Cell): Promise<Project> {
  const project = create();
  for (const source of way.sources ?? []) {
    const name = statSync(source).isFile() ? basename(source) : '';
    cpSync(source, join(project.cwd, name), { recursive: true });
  }
  if (way.starter) await project.dissent(`init --stepped ${way.starter} --name starter`);
  else writeFileSync(join(project.cwd, 'package.json'), '{"type": "module"}');
  if (way.system?.endsWith('.ts')) {
    mkdirSync(join(project.cwd, 'node_modules'));
    symlinkSync(process.cwd(), join(project.cwd, 'node_modules/dissent'));
  }
  if (way.needs === 'cargo') {
    shareCrates(context, project);
    // In the shared build folder, Cargo would take two packages of one version for the same.
    project.edit('dissent-node/Cargo.toml', '0.1.0', `$&-${basename(project.cwd)}`);
  }
  for (const edit of way.edits ?? []) project.edit(...edit);
  return project;
}

export async function subjectOf(cell: Cell, isFaulty: boolean): Promise<Subject> {
  const { bug, kind, system = 'dissent.yaml' } = cell.way;
  const project = await projectOf(cell);
  if ('option' in bug) {
    const flag = (value: string) => ` --system-options {"${bug.option}":"${value}"}`;
    const value = isFaulty ? bug.faulty : bug.correct;
    const [words, compared] = [` ${system}${flag(value)}`, `${system}:${bug.option}=${value}`];
    return { ...project, words, compared, fix: async () => flag(bug.correct) };
  }
  if (isFaulty && kind !== 'history')
    project.edit(system, /(name: ['"]?)(?=\w)(?!transfers)/, '$1faulty-');
  const correct = readFileSync(join(project.cwd, bug[0]));
  if (isFaulty) project.edit(...bug);
  if (kind === 'running') await startServer(project, cell.owner);
  return {
    ...project,
    words: cell.way.system ? ` ${system}` : '',
    compared: join(project.cwd, system),
    async fix() {
      // This process has imported the faulty machine, and cannot import its file again.
      writeFileSync(join(project.cwd, kind === 'machine' ? 'fixed.ts' : bug[0]), correct);
      if (kind === 'running') await startServer(project, cell.owner);
      return kind === 'machine' ? ' --adapter fixed.ts' : '';
    },
  };
}
