/** The WAL file's name, header sizes and creation. `wal-format.ts` defines its encoding. */

import { type Files, inFolder, writeDurably } from './durable-file.ts';

export const walFileName = 'wal';

/** The overhead per batch and per record. */
export const batchHeaderBytes = 28;
export const recordHeaderBytes = 8;

/** Synced data in the WAL is corrupt, or the file is not a WAL. The node must not start from it. */
export class WalCorrupt extends Error {
  override readonly name = 'WalCorrupt';
  /** The byte offset at which the corruption was detected. */
  readonly offset: number;

  constructor(offset: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.offset = offset;
  }
}

/**
 * Creates the directory and an empty WAL with this header, unless they exist. Throws on I/O errors.
 */
export function makeLogFile(directory: string, files: Files, header: Uint8Array): void {
  files.makeDirectory(directory);
  const path = inFolder(directory, walFileName);
  if (!files.exists(path)) writeDurably(path, header, files);
}
