/**
 * Copies the SDK into the examples, where git ignores it. Links would not do: npm does not pack
 * them, and they break when a folder is copied. `npm ci`, the builds, the suites and the benchmarks
 * run this.
 */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { copyOf, withNeeded } from '../src/adapter/sdk/files.ts';

const glueByFolder = {
  'etcd-3.7': ['dissent.go'],
  go: ['dissent.go'],
  hashicorp: ['dissent_async.go'],
  'mit-lab': ['dissent_lab.go'],
  'openraft/src': ['dissent_tokio.rs'],
  python: ['dissent_async.py'],
  'rust/src': ['dissent_threads.rs', 'dissent_tokio.rs'],
};

/** Writes only what differs, because Cargo rebuilds by modification time. */
export function writeExampleGlue(root = join(import.meta.dirname, '..')): void {
  for (const [folder, names] of Object.entries(glueByFolder)) {
    for (const name of withNeeded(...names)) {
      const [file, text] = [join(root, 'examples/libraries', folder, name), copyOf(name)];
      if (existsSync(file) && readFileSync(file, 'utf8') === text) continue;
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, text);
    }
  }
}

if (import.meta.main) writeExampleGlue();
