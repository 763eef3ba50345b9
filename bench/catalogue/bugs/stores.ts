/** Bugs in the starts, stops, maintenance and locks of servers with one node. */

import { bugsIn, type Edit, type Program } from '../edited.ts';

const fixture = (path: string): Program => ({
  title: 'a store with one node',
  part: 'servers',
  adapter: `test/fixtures/${path}.yaml`,
  sources: [`test/fixtures/${path}.mjs`],
});

const oneNode: Edit = ['name: lifecycle', '$&\ndefaults: { nodes: 1 }'];

const replacesLog = "fs.writeFileSync(wal + '.new', lines.join(''), { flush: true });";

const compaction: readonly Edit[] = [
  ['client:', 'maintenance: { compact: { POST: /compact } }\n$&'],
  [
    'const routes = {',
    `$&
  compact() {
    const lines = [...data].map((pair) => JSON.stringify(pair) + '\\n');
    ${replacesLog}
    fs.renameSync(wal + '.new', wal);
    return [200];
  },`,
  ],
];

export const storeBugs = [
  ...bugsIn(fixture('replica/lifecycle'), [
    {
      name: 'store-bad-init',
      defect: 'a first start creates its metadata in place, and cannot recover an empty file',
      design: [oneNode],
      edits: [['{mode}', 'bad-init']],
    },
    {
      name: 'store-bad-close',
      defect: 'the end of a slow shutdown truncates the log',
      design: [oneNode],
      edits: [['{mode}', 'bad-close']],
    },
    {
      name: 'store-drops-huge',
      defect: 'a value over 1 MB is acknowledged, but dropped',
      design: [oneNode],
      edits: [
        [
          'if (value === undefined) return;',
          '$&\n  if (value.length > 1e6) return response.end();',
        ],
      ],
    },
  ]),
  ...bugsIn(fixture('replica/journal'), [
    {
      name: 'store-retries-fsync',
      defect: 'after a failed fsync, it syncs again and acknowledges the write',
      edits: [['{mode}', 'retries-fsync']],
    },
    {
      name: 'store-drops-empty',
      defect: 'it takes an empty value for a deletion, although its adapter says otherwise',
      design: [["body: '{value}'", '$&, empty: stored']],
      edits: [['{mode}', 'drops-empty']],
    },
  ]),
  ...bugsIn(fixture('verdicts/small-store'), [
    {
      name: 'store-forgets-locks',
      defect: 'locks and their fencing tokens are kept only in memory',
      edits: [
        ['put(key, JSON.stringify({ token: ', 'data.set(key, JSON.stringify({ token: '],
        [
          'put(key, JSON.stringify({ token }))',
          'data.set(key, JSON.stringify({ token })) && [200]',
        ],
      ],
    },
    {
      name: 'store-deletes-log-first',
      defect: 'a requested compaction deletes the log before it writes the new one',
      design: compaction,
      edits: [[replacesLog, 'fs.rmSync(wal, { force: true });\n    $&']],
    },
  ]),
];
