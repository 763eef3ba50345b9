/** Crash-atomic file replacement. It is synchronous, because it is used only at startup. */

/** The file operations that startup needs, real or simulated. All throw on I/O errors. */
export interface Files {
  exists(path: string): boolean;
  read(path: string): Uint8Array;
  /**
   * Creates or overwrites a file. It survives power loss only after the file and its directory are
   * synced.
   */
  write(path: string, bytes: Uint8Array): void;
  /** Makes the bytes of a file durable, not its name. */
  sync(path: string): void;
  rename(from: string, to: string): void;
  makeDirectory(directory: string): void;
  /** Makes the names in a directory durable. */
  syncDirectory(directory: string): void;
}

/** Replacements for Node's `join` and `dirname`, which browsers lack. */
export const inFolder = (folder: string, name: string): string =>
  folder === '' ? name : `${folder}/${name}`;

function folderOf(path: string): string {
  const end = path.lastIndexOf('/');
  return end === -1 ? '.' : path.slice(0, Math.max(1, end));
}

/** Replaces the file by one with these bytes, durably and atomically. Throws the system's error. */
export function writeDurably(path: string, bytes: Uint8Array, files: Files): void {
  const temporary = `${path}.new`;
  files.write(temporary, bytes);
  files.sync(temporary);
  files.rename(temporary, path);
  files.syncDirectory(folderOf(path));
}
