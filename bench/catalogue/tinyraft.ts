/** Bugs that are source edits of `examples/tinyraft`, compiled before they are hunted. */

import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { cargo, defaultCache, type Files, hashOf, write } from '../protocol-bugs/build.ts';
import type { Bug, Part } from './bug.ts';
import { bugsIn, type Edit, type EditedBug } from './edited.ts';

const example = 'examples/tinyraft';
const modules = ['main', 'http', 'kv', 'logging', 'peers', 'raft', 'storage'];
const sources = ['Cargo.toml', 'Cargo.lock', ...modules.map((name) => `src/${name}.rs`)];

/** The project is one folder, and has no `build`, which would count towards a hunt's CPU time. */
const layout: readonly Edit[] = [
  ['[dependencies]', '[[bin]]\nname = "tinyraft"\npath = "main.rs"\n\n$&'],
  ['build: cargo build --target-dir target\n', ''],
  ['target/debug/tinyraft', './tinyraft'],
];

/** The example ships with the two bugs that the guide finds. */
const fixes: readonly Edit[] = [
  ['self.storage.save_vote(term, None)?;', 'if term > self.term() { $& }'],
  ['self.file.flush()', '$&?;\n        self.file.get_ref().sync_data()'],
];

/** Returns the optimized program of a project. It is named after its sources. */
function built(project: string): string {
  const names = sources.map((path) => basename(path));
  const files: Files = new Map(names.map((name) => [name, readFileSync(join(project, name))]));
  const binary = join(defaultCache, hashOf([...files]), 'tinyraft');
  if (existsSync(binary)) return binary;
  console.error(`building ${binary}`);
  write(join(defaultCache, 'sources', 'tinyraft'), files);
  cargo(defaultCache, 'tinyraft', ['build', '--release', '--locked']);
  mkdirSync(dirname(binary), { recursive: true });
  copyFileSync(join(defaultCache, 'target', 'release', 'tinyraft'), `${binary}.new`);
  renameSync(`${binary}.new`, binary);
  return binary;
}

export const bugsInTinyraft = (part: Part, bugs: readonly EditedBug[]): Bug[] =>
  bugsIn(
    {
      title: 'tinyraft',
      part,
      adapter: `${example}/dissent.yaml`,
      sources: sources.map((path) => `${example}/${path}`),
    },
    bugs.map(({ design = [], ...bug }) => ({ ...bug, design: [...layout, ...fixes, ...design] })),
  ).map((bug) => ({
    ...bug,
    write(folder, variant) {
      const project = bug.write(folder, variant);
      copyFileSync(built(folder), join(folder, 'tinyraft'));
      return project;
    },
  }));
