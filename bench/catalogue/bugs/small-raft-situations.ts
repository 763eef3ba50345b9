/** Bugs in the README's Raft, each of which needs one situation of a hunt. */

import { bugsIn, type Edit } from '../edited.ts';
import { smallRaft } from './small-raft.ts';
import { lease, member, onRequest, withoutClockFaults } from './small-raft-designs.ts';

const onRecovery = (text: string): Edit => [
  'for (const record of records) this.load(record);',
  `$&\n    ${text}`,
];

const applies = 'if (request) this.store.apply(this.io, request);';

/** The values are stored after each such operation, but recovery still applies the whole log. */
const storesValuesAfter = (f: string): Edit[] => [
  ['type Stored = {', '$& values?: unknown;'],
  [
    applies,
    `$&
      if (request?.f === '${f}') this.save({ values: JSON.parse(this.store.snapshot())[0] });`,
  ],
  onRecovery(`const values = records.findLast((record) => record.values)?.values ?? [];
    this.store = new Store(JSON.stringify([values, []]));`),
];

export const situationBugs = bugsIn(smallRaft, [
  {
    name: 'loses-last-write',
    defect: 'recovery drops the last entry if it is a request',
    edits: [onRecovery('if (this.log.at(-1)?.request) this.log.pop();')],
  },
  {
    name: 'half-is-quorum',
    defect: 'half of an even cluster is a quorum',
    edits: [['2 * (peers + 1) >', '$&=']],
  },
  {
    name: 'empty-value-lost',
    defect: 'recovery skips the write of an empty value',
    edits: [
      onRecovery(`for (const entry of this.log)
      if (entry.request?.f === 'write' && ['', '""'].includes(entry.request.value ?? ''))
        entry.request = { ...entry.request, f: 'read' };`),
    ],
  },
  {
    name: 'increment-reapplied',
    defect: 'counters are stored without their index, so a restart applies increments again',
    edits: storesValuesAfter('add'),
  },
  {
    name: 'append-reapplied',
    defect: 'lists are stored without their index, so a restart applies appends again',
    edits: storesValuesAfter('append'),
  },
  {
    name: 'lost-at-second-restart',
    defect: 'recovery erases the stored commands, and only the next write stores them again',
    edits: [
      member('isErased = true;'),
      onRecovery(`const entries = this.log.map(({ term }) => ({ term }));
    io.replace({ term: this.term, votedFor: this.votedFor, after: 0, entries });`),
      [
        'this.io.write(record);\n    this.load(record);',
        `$&
    const hasWrite = record.entries.some(({ request }) => request && request.f !== 'read');
    if (hasWrite && this.isErased) this.io.replace({ ...record, after: 0, entries: log });
    if (hasWrite) this.isErased = false;`,
      ],
    ],
  },
  {
    name: 'lease-trusts-clock',
    defect: 'a lease follows a clock that can be set back',
    edits: lease,
  },
  {
    name: 'last-write-wins',
    defect: "writes are ordered by their leaders' clocks, so one from the future hides later ones",
    edits: [
      ['type Entry = {', '$& at?: number;'],
      member('latest = 0;\n  writtenAt = 0;'),
      ['  tick(): void {', '$&\n    this.latest = Math.max(this.latest, this.io.now);'],
      ['{ term: this.term, request', '$&, at: this.latest'],
      ['const { term, request', '$&, at = 0'],
      [
        applies,
        `this.writtenAt = Math.max(this.writtenAt, at);
      if (request?.f === 'write' && at < this.writtenAt) this.io.respond(request.id, null);
      else $&`,
      ],
    ],
  },
  {
    name: 'lease-survives-pause',
    defect: 'a lease counts the ticks of a timer that drops those missed during a pause',
    design: [...lease, withoutClockFaults],
    edits: [
      member('tickedMs = 0;\n  tickedAt = 0;'),
      [
        '  tick(): void {',
        `$&
    this.tickedMs += Math.min(this.io.now - this.tickedAt, 200);
    this.tickedAt = this.io.now;`,
      ],
      ['(): number => this.io.now', '(): number => this.tickedMs'],
    ],
  },
  {
    name: 'long-value-cut',
    defect: 'a written string is cut to 31 characters',
    edits: [
      onRequest(`if (request.f === 'write' && request.value?.startsWith('"'))
      request = { ...request, value: JSON.stringify(JSON.parse(request.value).slice(0, 31)) };`),
    ],
  },
  {
    name: 'burst-overflows',
    defect: 'after three requests in one tick, a write is acknowledged but dropped',
    edits: [
      member('queued = 0;'),
      ['  tick(): void {', '$&\n    this.queued = 0;'],
      onRequest(`if (this.role === 'leader' && ++this.queued > 3 && request.f === 'write')
      return this.io.respond(request.id, null);`),
    ],
  },
]);
