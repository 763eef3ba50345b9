/** A race inside an async node in Go, which no fault between nodes can reveal. */

import { withNeeded } from '#src/adapter/sdk/files';
import { bugsIn, type Program } from '../edited.ts';

const store: Program = {
  title: 'an async node in Go',
  part: 'extra',
  adapter: 'bench/catalogue/nodes/races.yaml',
  sources: [
    'test/fixtures/async-go/races.go',
    ...['go.mod', ...withNeeded('dissent_async.go')].map((name) => `sdk/go/${name}`),
  ],
};

export const asyncGoBugs = bugsIn(store, [
  {
    name: 'update-after-unlock',
    defect: 'a request updates a copy of the store that it took before releasing the lock',
    // The hunt builds the node, and the first build also compiles Go's library.
    cpuSeconds: 90,
    edits: [],
    twinEdits: [['n.mutex.Unlock() // race\n\tn.mutex.Lock()   // race', '']],
  },
]);
