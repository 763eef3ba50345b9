/**
 * Edits the source files of university labs, such as MIT's 6.5840, so that Dissent can run their
 * solutions (docs/courses.md). An `Edit` is a pattern and its replacement. The edits go into a Go
 * overlay, and so never change the user's files.
 */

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
import { globalRandomEdits } from './runtime.ts';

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

/**
 * Disables the lab's annotations. Since 2026 they go to the tester's process through a socket,
 * which a node does not have.
 */
const labAnnotator: Edit[] = [
  [/^func \w+\(.*\{/gm, (head) => `${head} return${head.endsWith('int64 {') ? ' 0' : ''};`],
];

/** Hooks the lab's client, through which a clerk calls servers by name since 2025. */
const labClient: Edit[] = [
  [/^type Clnt struct \{/m, '$& Dissent func(string, string, interface{}, interface{}) bool;'],
  [
    /^func \((\w+) \*Clnt\) Call\((\w+)[^,]*, (\w+) string, (\w+)[^,]*, (\w+) .*bool \{/m,
    '$& if $1.Dissent != nil { return $1.Dissent($2, $3, $4, $5) };',
  ],
];

const hasService = (folder: string): boolean => existsSync(join(folder, 'dissent_lab_service.go'));

/**
 * Returns the course's files with hooks for the lab's glue in `folder`, such as its network and
 * disk. Some of those files moved in 2025.
 */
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
 * Derives a type's number and name in `encoding/gob` from the type itself. Gob normally assigns
 * both at the type's first use in the process, so what a service saves would depend on earlier
 * tests.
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

/** Returns the additional edits of Go's standard library for the node in `folder`. */
export function courseEdits(folder: string): Edits {
  if (hasService(folder)) return stableGob;
  // TinyKV's node is not async, but many solutions seed their election timeouts with the time.
  return existsSync(join(dirname(folder), 'proto/pkg/eraftpb')) ? globalRandomEdits : {};
}
