/** What the overlay of a build adds for the labs of docs/courses.md. */

import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { BadInput } from '#packages/core/errors';
import {
  atStartOf,
  type Edit,
  type Edits,
  editedFiles,
} from '../../../sim/runtime/go/overlay/edits.ts';
import { importRuntime } from './preemption.ts';

const labNetwork: Edit[] = [
  [/^type ClientEnd struct \{/m, '$& Dissent func(string, interface{}, interface{}) bool;'],
  [
    /^func \((\w+) \*ClientEnd\) Call\((\w+) string, (\w+)[^,]*, (\w+) .*bool \{/m,
    '$& if $1.Dissent != nil { return $1.Dissent($2, $3, $4) };',
  ],
];

const labDisk: Edit[] = [
  [/^type Persister struct \{/m, '$& Dissent func();'],
  [
    /^func \((\w+) \*Persister\) Save\w*\(.*\{/gm,
    '$& if $1.Dissent != nil { defer $1.Dissent() };',
  ],
];

/** Hooks for dissent_lab.go in the course's network and disk, which has moved in 2025. */
export function labFiles(root: string): [path: string, text: string][] {
  const refusal = (reason: string): BadInput =>
    new BadInput(
      `${root} is not a known layout of MIT's lab: ${reason}.\nnext: restore the course's labrpc.go and persister.go; see docs/courses.md`,
    );
  const read = (path: string): string => {
    if (!existsSync(join(root, path))) throw refusal(`it has no ${path}`);
    return readFileSync(join(root, path), 'utf8');
  };
  const disk = `${existsSync(join(root, 'tester1')) ? 'tester1' : 'raft'}/persister.go`;
  const files = editedFiles({ 'labrpc/labrpc.go': labNetwork, [disk]: labDisk }, read, refusal);
  return files.map(([path, text]) => [join(root, path), text]);
}

/**
 * Many solutions copy etcd's global source of random numbers, which is seeded with the time. Its
 * numbers then come from the running node, so that tests repeat. Other programs keep their sources,
 * because their stored repros depend on them.
 */
const clockSeeds: Edits = {
  'math/rand/rng.go': [
    importRuntime,
    [/^type rngSource struct \{/m, '$& isFromClock bool;'],
    atStartOf('(rng *rngSource) Seed', 'rng.isFromClock = seed > 1e9 && !stepped.StepInNode()'),
    atStartOf('(rng *rngSource) Uint64', 'if rng.isFromClock { return stepped.StepRandom() }'),
  ],
};

/** The further edits of Go's library for the node in `folder`. */
export const courseEdits = (folder: string): Edits =>
  existsSync(join(dirname(folder), 'proto/pkg/eraftpb')) ? clockSeeds : {};
