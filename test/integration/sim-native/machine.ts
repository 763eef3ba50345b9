/** Where native programs run: on this machine, or in the emulator of `arm64/guest.ts`. */

import { chmodSync, mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Architecture } from '#packages/syscall-shim/build';
import { architecture } from '#src/sim/runtime/native/arch/abi';

export interface Output {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number | undefined;
}

export interface Machine {
  readonly arch: Architecture;
  /** The command that starts `run-main.ts`. */
  readonly simulator: readonly string[];
  run(words: readonly string[], env?: Readonly<Record<string, string>>): Promise<Output>;
  runUnprivileged(words: readonly string[]): Promise<Output>;
}

/** Open to the unprivileged user of `runOnLinux`. */
export function sharedDirectory() {
  const directory = mkdtempDisposableSync(join(tmpdir(), 'dissent-native-'));
  chmodSync(directory.path, 0o777);
  return directory;
}

async function execute([file, ...args]: readonly string[], options: object): Promise<Output> {
  const { stdout, stderr, exitCode } = await execa(file, args, {
    ...options,
    reject: false,
    stripFinalNewline: false,
  });
  return { stdout, stderr, code: exitCode };
}

export let machine: Machine = {
  arch: architecture,
  simulator: [process.execPath, '--no-warnings', join(import.meta.dirname, 'run-main.ts')],
  run: (words, env) => execute(words, { env }),
  async runUnprivileged(words) {
    using directory = sharedDirectory();
    return await execute(words, {
      ...(process.getuid() === 0 && { uid: 65_534, gid: 65_534 }),
      cwd: directory.path,
      env: { PATH: '/usr/bin:/bin' },
      extendEnv: false,
      input: '',
      // Only ends a program that hangs, before Mocha abandons it.
      timeout: 540_000,
    });
  },
};

export function useMachine(other: Machine): void {
  machine = other;
}
