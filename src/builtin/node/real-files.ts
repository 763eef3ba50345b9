/** Implements `Files` on the real file system. */

import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  writeSync,
} from 'node:fs';
import type { Files } from './durable-file.ts';

function withOpen(path: string, flags: 'r' | 'w', act: (fd: number) => void): void {
  const fd = openSync(path, flags);
  try {
    act(fd);
  } finally {
    closeSync(fd);
  }
}

export const realFiles: Files = {
  exists: existsSync,
  read: (path) => readFileSync(path),
  write: (path, bytes) =>
    withOpen(path, 'w', (fd) => {
      let written = 0;
      while (written < bytes.length) written += writeSync(fd, bytes, written);
    }),
  sync: (path) => withOpen(path, 'r', fsyncSync),
  rename: renameSync,
  makeDirectory: (directory) => {
    mkdirSync(directory, { recursive: true });
  },
  syncDirectory: (directory) => withOpen(directory, 'r', fsyncSync),
};
