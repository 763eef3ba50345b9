/** The files of the SDK of which projects have copies. */

import { readFileSync } from 'node:fs';
import { withStamp } from './stamp.ts';

interface SdkFile {
  /** The folder of its source in the package. */
  readonly folder: string;
  /** All the files that must be beside it. */
  readonly needs?: readonly string[];
}

const [go, python, rust] = ['sdk/go', 'sdk/python', 'sdk/rust/src'];

const sdkFiles: Readonly<Record<string, SdkFile>> = {
  'dissent.go': { folder: go },
  'dissent_async.go': { folder: go, needs: ['dissent.go'] },
  'dissent_lab.go': { folder: go, needs: ['dissent.go', 'dissent_async.go'] },
  'dissent.py': { folder: python },
  'dissent_async.py': {
    folder: python,
    needs: ['dissent.py', 'dissent_clock.py', 'dissent_loop.py', 'dissent_patches.py'],
  },
  'dissent_clock.py': { folder: python },
  'dissent_loop.py': { folder: python },
  'dissent_patches.py': { folder: python },
  'dissent.rs': { folder: rust },
  'dissent_calls.rs': { folder: rust },
  'dissent_libc.rs': { folder: rust },
  'dissent_threads.rs': { folder: rust, needs: ['dissent.rs', 'dissent_calls.rs'] },
  'dissent_tokio.rs': {
    folder: rust,
    needs: ['dissent.rs', 'dissent_calls.rs', 'dissent_libc.rs'],
  },
};

export const packageText = (path: string): string =>
  readFileSync(new URL(path, import.meta.resolve('dissent/package.json')), 'utf8');

/** These file names, after those of the files that they need. */
export const withNeeded = (...names: readonly string[]): readonly string[] => [
  ...new Set(names.flatMap((name) => [...(sdkFiles[name]?.needs ?? []), name])),
];

/** The stamped text that a project's file of this name should have. */
export const copyOf = (name: string): string =>
  withStamp(name, packageText(`${sdkFiles[name]?.folder}/${name}`));
