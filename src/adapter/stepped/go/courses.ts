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
import { counterFiles } from './lab-counters.ts';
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

/** Since 2026, annotations go to the tester's process through a socket, which a node lacks. */
const labAnnotator: Edit[] = [
  [/^func \w+\(.*\{/gm, (head) => `${head} return${head.endsWith('int64 {') ? ' 0' : ''};`],
];

/** Since 2025, a clerk calls servers by their names. */
const labClient: Edit[] = [
  [/^type Clnt struct \{/m, '$& Dissent func(string, string, interface{}, interface{}) bool;'],
  [
    /^func \((\w+) \*Clnt\) Call\((\w+)[^,]*, (\w+) string, (\w+)[^,]*, (\w+) .*bool \{/m,
    '$& if $1.Dissent != nil { return $1.Dissent($2, $3, $4, $5) };',
  ],
];

const hasService = (folder: string): boolean => existsSync(join(folder, 'dissent_lab_service.go'));

/** Hooks for the lab's glue in `folder`, in the course's network and disk. Those moved in 2025. */
export function labFiles(folder: string): [path: string, text: string][] {
  const root = dirname(folder);
  const refusal = (reason: string): BadInput =>
    new BadInput(
      `${root} is not a known layout of MIT's lab: ${reason}.\nnext: restore the course's version of that file; see docs/courses.md`,
    );
  const has = (path: string): boolean => existsSync(join(root, path));
  const read = (path: string): string => {
    if (!has(path)) throw refusal(`it has no ${path}`);
    return readFileSync(join(root, path), 'utf8').replaceAll('\r\n', '\n');
  };
  const isService = hasService(folder);
  const edits = {
    'labrpc/labrpc.go': labNetwork,
    [`${has('tester1') ? 'tester1' : 'raft'}/persister.go`]: labDisk,
    ...(has('tester1/annotator.go') && { 'tester1/annotator.go': labAnnotator }),
    ...(isService && has('tester1') && { 'tester1/clnts.go': labClient }),
  };
  const files = [...editedFiles(edits, read, refusal), ...(isService ? counterFiles(root) : [])];
  return files.map(([path, text]) => [join(root, path), text]);
}

/**
 * Many solutions keep a source of random numbers in a global: one that is seeded with the time, as
 * in etcd, or the original `crypto/rand.Reader`, as in a library of UUIDs. Their numbers then come
 * from the running node, so that tests repeat. Other programs keep their sources,
 * because their stored repros depend on them.
 */
const globalSources: Edits = {
  'crypto/internal/rand/rand.go': [
    importRuntime,
    atStartOf(
      '(r reader) Read',
      'if stepped.StepInNode() { for i := range b { b[i] = byte(stepped.StepRandom()) }; return len(b), nil }',
    ),
  ],
  'math/rand/rng.go': [
    importRuntime,
    [/^type rngSource struct \{/m, '$& isFromClock bool;'],
    atStartOf('(rng *rngSource) Seed', 'rng.isFromClock = seed > 1e9 && !stepped.StepInNode()'),
    atStartOf('(rng *rngSource) Uint64', 'if rng.isFromClock { return stepped.StepRandom() }'),
  ],
};

const gobNumbers = `
var dissentType reflect.Type // The last one that was begun.

func dissentNumber(typ gobType) {
	const count = 30000
	of, hash := dissentType, 0
	for rt, known := range types {
		if known == typ {
			of = rt
		}
	}
	for _, c := range of.PkgPath() + of.String() {
		hash = (hash*131 + int(c)) % count
	}
	idToTypeSlice = append(idToTypeSlice, make([]gobType, firstUserId+count-len(idToTypeSlice))...)
	for idToTypeSlice[firstUserId+hash] != nil {
		hash = (hash + 1) % count
	}
	typ.setId(typeId(firstUserId + hash))
	idToTypeSlice[firstUserId+hash] = typ
}
`;

/**
 * Gob numbers and names a type at its first use in the process. What a service saves would then
 * depend on earlier tests, so both come from the type itself.
 */
const stableGob: Edits = {
  'encoding/gob/type.go': [
    atStartOf(
      'newTypeObject',
      'if len(idToTypeSlice) >= firstUserId { name, dissentType = rt.Name(), rt }',
    ),
    [
      /nextId := typeId\(len\(idToTypeSlice\)\)/,
      'if len(idToTypeSlice) >= firstUserId { dissentNumber(typ); return }; $&',
    ],
    [/$/, gobNumbers],
  ],
};

/** The further edits of Go's library for the node in `folder`. */
export function courseEdits(folder: string): Edits {
  if (hasService(folder)) return { ...globalSources, ...stableGob };
  return existsSync(join(dirname(folder), 'proto/pkg/eraftpb')) ? globalSources : {};
}
