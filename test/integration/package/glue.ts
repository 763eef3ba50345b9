import assert from 'node:assert/strict';
import { globSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { copyAt } from '#src/adapter/sdk/copies';

const releasedPaths = [
  'go/dissent.go',
  'hashicorp/dissent_async.go',
  'mit-lab/dissent_lab.go',
  ...['', '_async'].map((part) => `python/dissent${part}.py`),
  ...['', '_calls', '_libc', '_threads', '_tokio'].map((part) => `rust/src/dissent${part}.rs`),
  ...['', '-async', '-runtime'].map((part) => `typescript/dissent${part}.ts`),
];

/** The examples must have plain files, because a link breaks when its folder is copied. */
export function assertHasGlue(root: string): void {
  for (const path of releasedPaths.map((one) => join(root, 'examples/libraries', one))) {
    assert.ok(lstatSync(path).isFile(), path);
    assert.deepEqual(copyAt(path), { path, age: 'current', isEdited: false });
  }
  for (const file of globSync('sdk/{go,go-instrument,python,rust/src}/*.{go,py,rs}'))
    assert.deepEqual(readFileSync(join(root, file)), readFileSync(file), file);
}
