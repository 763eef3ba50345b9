/** A write-ahead log on in-memory files that model power loss. */

import { defaultLogBounds, type LogBounds } from '#src/builtin/node/compaction';
import { type Done, type LogFolder, Wal, type WalHandlers } from '#src/builtin/node/wal';
import {
  BatchFile,
  charactersOf,
  type MutableWalCounters,
  textsOf,
} from '#src/builtin/node/wal-files';
import { encodeFileHeader, fileHeaderBytes } from '#src/builtin/node/wal-format';
import { MemoryDisk } from './memory-disk.ts';

const start = { offset: fileHeaderBytes, size: fileHeaderBytes };

class MemoryFolder implements LogFolder<string> {
  readonly itemsOf = textsOf;
  readonly sizeOf = charactersOf;
  /** The file at the log's path now, and the one guaranteed to be there after a power loss. */
  named: MemoryDisk;
  durablyNamed: MemoryDisk;
  /** The most recently created file. */
  newest: MemoryDisk;
  readonly #waiting: ConstructorParameters<typeof MemoryDisk>[1] = [];
  readonly #counters: MutableWalCounters;

  constructor(counters: MutableWalCounters) {
    this.#counters = counters;
    this.named = new MemoryDisk(encodeFileHeader(), this.#waiting);
    this.durablyNamed = this.named;
    this.newest = this.named;
  }

  create(): BatchFile {
    const file = new MemoryDisk(encodeFileHeader(2), this.#waiting);
    // Nothing is durable before the first sync.
    file.durable = Buffer.alloc(0);
    this.newest = file;
    return new BatchFile(file, start, this.#counters, '');
  }

  rename({ file }: BatchFile, done: Done): void {
    const disk = file as MemoryDisk;
    disk.later('write', done, () => {
      this.named = disk;
    });
  }

  sync(done: Done): void {
    this.named.later('sync', done, () => {
      this.durablyNamed = this.named;
    });
  }

  remove(): void {}
}

export interface MemoryWal {
  /** Stepping this disk completes the calls of all files. */
  readonly disk: MemoryDisk;
  readonly folder: MemoryFolder;
  readonly wal: Wal<string>;
  readonly counters: MutableWalCounters;
}

export function memoryWal(
  handlers: Partial<WalHandlers>,
  bounds: Partial<LogBounds> = {},
): MemoryWal {
  const counters: MutableWalCounters = { fsyncs: 0, bytesPersisted: 0 };
  const folder = new MemoryFolder(counters);
  const disk = folder.named;
  let timer: NodeJS.Timeout | undefined;
  const wal = new Wal({
    folder,
    file: new BatchFile(disk, start, counters),
    from: { batch: 0, compactedBytes: 0 },
    bounds: { ...defaultLogBounds, ...bounds },
    handlers: {
      onDurable: () => {},
      onFailure: (error) => {
        throw error;
      },
      onTooLong: () => {},
      onNotCompacted: () => {},
      ...handlers,
    },
    createTimer: (run) => ({
      restart: () => {
        clearTimeout(timer);
        timer = setTimeout(run, 20);
      },
      stop: () => clearTimeout(timer),
    }),
  });
  return { disk, folder, wal, counters };
}
