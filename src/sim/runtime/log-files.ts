/** Passes on what a simulated process writes to the log files that its adapter names. */

import { basename } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { isLogFile } from '#packages/core/log-files';
import { logFileMark } from '#packages/core/log-marks';
import { File } from './fs/inodes.ts';
import type { VirtualProcess } from './kernel/process.ts';
import { outside } from './kernel/running.ts';

export function followLogFiles(
  process: VirtualProcess,
  patterns: readonly string[],
  onOutput: (source: string, text: string) => void,
): void {
  const files = new WeakMap<File, { readonly name: string; readonly decoder: StringDecoder }>();
  const print = (name: string, text: string): void => {
    if (!process.isDead) process.effect({ commit: () => onOutput(name, text) });
  };
  process.machine.volume.follower = {
    named(path, inode) {
      if (!(inode instanceof File) || files.has(inode)) return;
      if (!outside(() => patterns.some((pattern) => isLogFile(pattern, path)))) return;
      const name = basename(path);
      files.set(inode, { name, decoder: new StringDecoder('utf8') });
      print('', `${logFileMark}${name}\n`);
    },
    written(file, bytes) {
      const log = files.get(file);
      if (log) print(log.name, log.decoder.write(bytes));
    },
  };
}
