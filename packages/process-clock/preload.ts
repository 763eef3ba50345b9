/**
 * Installs the library of `blob/preload.c` for LD_PRELOAD, and checks whether a process is safe to
 * patch without it.
 */

import {
  chmodSync,
  closeSync,
  openSync,
  readlinkSync,
  readSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Elf64_Ehdr, Elf64_Shdr } from '../struct-layout/elf.ts';
import { preloadLibrary } from './blob/built-preload.ts';
import { mapsOf } from './memory.ts';
import { patchedImage, stateOffset } from './patch.ts';
import { isAlive } from './proc.ts';
import type { Clocks } from './state.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export const libraryName = 'libprocess-clock.so';

/** Readable by all, whatever the umask: the program may run as another user. */
function publish(path: string, bytes: Buffer): void {
  writeFileSync(`${path}.new`, bytes);
  chmodSync(`${path}.new`, 0o644);
  renameSync(`${path}.new`, path);
}

export class Preload {
  readonly #library: string;
  readonly #image: string;

  /**
   * Writes the library into `folder`, whose path must contain neither spaces nor colons: they
   * separate the entries of LD_PRELOAD.
   */
  constructor(folder: string) {
    this.#library = join(folder, libraryName);
    this.#image = join(folder, 'vdso');
    chmodSync(folder, 0o755);
    publish(this.#library, preloadLibrary.code);
  }

  /** The environment of a program that is to load the library. */
  environment(env: Environment): Environment {
    const joined = (name: string, value: string): string =>
      [name in env ? env[name] : process.env[name], value].filter(Boolean).join(':');
    return {
      ...env,
      LD_PRELOAD: joined('LD_PRELOAD', this.#library),
      PROCESS_CLOCK_IMAGE: this.#image,
      PROCESS_CLOCK_STATE: String(stateOffset()),
      // AddressSanitizer refuses to start after another library.
      ASAN_OPTIONS: joined('ASAN_OPTIONS', 'verify_asan_link_order=0'),
    };
  }

  /** Sets the clocks of programs that start from now on. */
  inherit(lines: Clocks): void {
    publish(this.#image, patchedImage(lines));
  }
}

/** The section names of a 64-bit ELF file, as one string. */
function sectionNames(path: string): string {
  const file = openSync(path, 'r');
  const read = (at: number, bytes: number): Buffer => {
    const buffer = Buffer.alloc(Math.min(bytes, 1 << 16));
    readSync(file, buffer, 0, buffer.length, at);
    return buffer;
  };
  try {
    const { e_shoff, e_shentsize, e_shstrndx } = Elf64_Ehdr.decode(read(0, Elf64_Ehdr.sizeof));
    const names = Elf64_Shdr.decode(read(e_shoff + e_shentsize * e_shstrndx, Elf64_Shdr.sizeof));
    return read(names.sh_offset, names.sh_size).toString('latin1');
  } finally {
    closeSync(file);
  }
}

/** Go's runtime passes only relative time-outs to the kernel. Throws if the process has exited. */
export const isGo = (pid: number): boolean =>
  /\.gopclntab|\.go\.buildinfo/.test(sectionNames(`/proc/${pid}/exe`));

/**
 * Why a patched clock may break the timed waits of this process; undefined: it does not, or the
 * process has exited.
 */
export function whyWaitsBreak(pid: number): string | undefined {
  try {
    if (mapsOf(pid).includes(libraryName) || isGo(pid)) return undefined;
    return `${readlinkSync(`/proc/${pid}/exe`)} (pid ${pid}) did not load ${libraryName}: it is statically linked, or LD_PRELOAD did not reach it`;
  } catch (error) {
    return isAlive(pid) ? `process ${pid} cannot be inspected: ${String(error)}` : undefined;
  }
}
