/** Builds the server on etcd's Raft library, with every mutant of the library. */

import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { adapters, type Files, hashOf, write } from '../build.ts';
import { findSites, schemata } from './sites.ts';

const library = 'go.etcd.io/raft/v3';

function readModule(name: string, cwd: string): Files {
  const exclude = ['**/*_test.go', 'rafttest'];
  const paths = globSync(['go.*', '**/*.go'], { cwd, exclude }).sort();
  return new Map(paths.map((path) => [join(name, path), readFileSync(join(cwd, path))]));
}

export function buildGo(cache: string): string {
  const server = readModule('server', join(import.meta.dirname, '..', 'etcd-server'));
  const own = adapters(['etcd'], ['none', 'events']);
  const mutator = readFileSync(join(import.meta.dirname, 'sites.ts'));
  const folder = join(cache, hashOf([...server, ...own, mutator]), 'mutants');
  if (existsSync(join(folder, 'sites.json'))) return folder;
  console.error(`building ${folder}`);
  const sources = join(cache, 'sources', 'etcd');
  const go = (...args: string[]): string =>
    execFileSync('go', args, { cwd: join(sources, 'server'), encoding: 'utf8' });
  write(sources, server);
  const { Dir } = JSON.parse(go('mod', 'download', '-json', library)) as { Dir: string };
  const files = readModule('etcd-raft', Dir);
  write(sources, files);
  go('build', '-o', '../sites', './sites');
  const chosen = new Map([...files].filter(([path]) => /(?<!\.pb)\.go$/.test(path)));
  const sites = findSites(join(sources, 'sites'), sources, chosen);
  for (const [path, content] of schemata(files, sites, 'switches.On')) {
    const text = String(content).replace(/^package \w+/m, '$&; import "server/switches"');
    writeFileSync(join(sources, path), text);
  }
  const names = sites.map(({ name }) => `"${name}"`).sort();
  const table = 'server/switches/names.go';
  writeFileSync(join(sources, table), String(server.get(table)).replace('{}', `{${names.join()}}`));
  write(folder, own);
  go('mod', 'edit', `-replace=${library}=../etcd-raft`);
  go('build', '-o', join(folder, 'server'));
  writeFileSync(join(folder, 'sites.json'), JSON.stringify(sites));
  return folder;
}
