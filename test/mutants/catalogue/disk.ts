/** Durability: the driver's persist-before-send rule, the write-ahead log and its format. */

import type { Mutant } from '../mutant.ts';

const driver = 'src/builtin/node/driver.ts';
const wal = 'src/builtin/node/wal.ts';
const format = 'src/builtin/node/wal-format.ts';
const walFiles = 'src/builtin/node/wal-files.ts';
const generation = 'src/builtin/node/generation.ts';
/** The simulator's model of durability. */
const simDisk = 'src/builtin/sim/disk.ts';
const durableFile = 'src/builtin/node/durable-file.ts';

export const diskMutants: readonly Mutant[] = [
  {
    id: 'D01',
    title: 'does not verify record checksums',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I6'],
    edits: [
      {
        file: format,
        find: '    if (!whole || log.readUInt32BE(offset + 4) !== recordCrc(payload, expected)) {',
        replace: '    if (!whole) {',
      },
    ],
    reach: 'sim',
    source: 'mutants of TigerBeetle and SQLite',
    workloads: ['append', 'register'],
    why: 'A torn batch is parsed as far as its length fields allow: the node fails to start, or starts with corrupt records and replicates them. Needs a power loss during a large write, or bit rot.',
    needs: { faults: ['power-loss', 'bit-rot'] },
  },
  {
    id: 'D03',
    title: 'treats corruption in the middle of the log as a torn tail',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: format,
        find: '      if (proof !== undefined) {',
        replace: '      if (proof === -1) {',
      },
    ],
    reach: 'real+sim',
    source: 'NATS 2.12.1 (Jepsen): 49.7 % lost',
    workloads: ['append', 'register'],
    why: 'The node truncates the acknowledged records after the corruption, then votes and leads with the rest. Needs bit rot on a minority, then a restart.',
    needs: { faults: ['bit-rot', 'kill'] },
  },
  {
    id: 'D05',
    title: 'renames the log into place without syncing the directory',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [{ file: durableFile, find: '  files.syncDirectory(folderOf(path));', replace: '' }],
    reach: 'sim',
    source: 'Pillai et al., All File Systems Are Not Created Equal, OSDI 2014',
    workloads: ['append', 'register'],
    why: 'A power loss erases the directory entry of a new log, and with it all persistent state. The node restarts as if it were new.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'D06',
    title: 'reports records as durable when they are written, before the sync',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: wal,
        find: '    if (this.#writing !== undefined) this.#sync(this.#batch, this.#writing);\n',
        replace: `    if (this.#writing !== undefined) {
      const early = this.#writing;
      this.#sync(this.#batch, early);
      this.#parts.handlers.onDurable(early);
    }
`,
      },
    ],
    reach: 'sim',
    source: 'NATS 2.12.1 (lazy flush)',
    workloads: ['append', 'register'],
    why: 'Acknowledgements are sent while the data is only in the page cache, which survives a process kill but not a power loss. Needs a power loss on a majority.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'R27',
    title: 'treats a failed fsync as successful',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: wal,
        find: '    this.#file.sync((error) => {\n      this.#calls -= 1;\n      if (this.#ended(error)) return;',
        replace:
          '    this.#file.sync(() => {\n      this.#calls -= 1;\n      if (this.#ended(null)) return;',
      },
    ],
    reach: 'sim',
    source: 'Rebello et al., ATC 2020 (fsync failures)',
    workloads: ['append', 'register'],
    why: 'After EIO the pages are marked clean and lost at the next power loss. Needs EIO on fsync, then a power loss on the same node.',
    needs: { faults: ['disk-error', 'power-loss'] },
  },
  {
    id: 'D07',
    title: 'sends acknowledgements one write too early',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: driver,
        find: '        if (effect.afterDurable <= this.#durable) this.#hands.send(effect.to, effect.message);',
        replace:
          '        if (effect.afterDurable <= this.#durable + 1) this.#hands.send(effect.to, effect.message);',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'A message that depends on the only write in flight is sent immediately; with more writes in flight it is held correctly. Needs slow disks and a power loss.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'D08',
    title: 'releases all held messages when the first write completes',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: driver,
        find: '        if (send.afterDurable <= sequence) this.#hands.send(send.to, send.message);',
        replace: '        if (send.afterDurable > 0) this.#hands.send(send.to, send.message);',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'With two writes in flight, the first completion also sends the acknowledgements of the second. Needs slow disks under load, then a power loss.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'D11',
    title: 'recovery does not sync the log that it reads from the page cache',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: walFiles,
        find: '    fdatasyncSync(fd);\n',
        replace: '',
      },
      {
        file: simDisk,
        find: '    this.durable = this.batches.length;\n    return found;',
        replace: '    return found;',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'The process is killed before its fsync, the next incarnation acknowledges the unsynced records, and a power loss then erases them.',
    needs: { faults: ['kill', 'power-loss'] },
  },
  {
    id: 'D12',
    title: 'renames a new file before syncing its contents',
    class: 'B',
    algorithm: 'both',
    breaks: ['a node starts again'],
    edits: [
      {
        file: 'src/builtin/node/durable-file.ts',
        find: '  files.sync(temporary);\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['register'],
    why: 'The incarnation file is empty after a power loss, and the node no longer starts. Needs a power loss soon after a start.',
  },
  {
    id: 'D13',
    title: 'renames a compacted log before syncing its contents',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: generation,
        find: '      if (error === null) this.file.sync(end);\n      else end(error);',
        replace: '      end(error);',
      },
      {
        file: generation,
        find: '    this.file.sync((error) => {',
        replace: '    this.#folder.sync((error) => {',
      },
    ],
    reach: 'sim',
    source: 'Pillai et al., All File Systems Are Not Created Equal, OSDI 2014',
    workloads: ['append', 'register'],
    why: "All of the node's persistent state is only in the page cache. Needs a power loss between the rename and the next write to the new file.",
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'D14',
    title: 'appends to a compacted log before its rename is durable',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [{ file: generation, find: 'this.#folder.sync(done)', replace: 'done(null)' }],
    reach: 'sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'A power loss undoes the rename and restores the old log, without the records acknowledged since. It must occur before anything else syncs the directory.',
    needs: { faults: ['power-loss'] },
  },
  {
    id: 'D15',
    title: 'compaction drops records that are appended concurrently',
    class: 'B',
    algorithm: 'both',
    breaks: ['I9', 'I30'],
    edits: [
      {
        file: generation,
        find: '    for (const item of items) this.#following.push(item);\n',
        replace: '',
      },
    ],
    reach: 'sim',
    source: 'own',
    workloads: ['append', 'register'],
    why: 'A node that recovers from the compacted log has lost acknowledged entries and votes. Any restart after a compaction under load exposes it.',
    needs: { faults: ['kill'] },
  },
];
