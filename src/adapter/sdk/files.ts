/** The files of the SDK of which projects have copies. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { withStamp } from './stamp.ts';

/** Beside the project's sources, the node would join their package. */
export const nodeFolder = 'dissent-node';

interface SdkFile {
  /** The folder of its source in the package. */
  readonly folder: string;
  /** The files that must be beside it, with those that they need. */
  readonly needs?: readonly string[];
}

const [go, python, rust] = ['sdk/go', 'sdk/python', 'sdk/rust/src'];
/** TypeScript is imported from the package, so its former copies become these re-exports. */
const reexports = 'examples/libraries/typescript';

const sdkFiles: Readonly<Record<string, SdkFile>> = {
  'dissent.go': { folder: go },
  'dissent_async.go': { folder: go, needs: ['dissent.go', 'dissent_stalls.go'] },
  'dissent_lab.go': { folder: go, needs: ['dissent.go', 'dissent_async.go'] },
  'dissent_lab_clerk.go': { folder: go },
  'dissent_lab_counters.go': { folder: go },
  'dissent_lab_service.go': {
    folder: go,
    needs: ['dissent_lab.go', 'dissent_lab_clerk.go', 'dissent_lab_counters.go'],
  },
  'dissent_server.go': { folder: go },
  'dissent_stalls.go': { folder: go },
  'dissent.py': { folder: python, needs: ['dissent_state.py', 'dissent_trace.py'] },
  'dissent_async.py': {
    folder: python,
    needs: ['dissent.py', 'dissent_clock.py', 'dissent_loop.py', 'dissent_patches.py'],
  },
  'dissent_clock.py': { folder: python },
  'dissent_loop.py': { folder: python },
  'dissent_patches.py': { folder: python },
  'dissent_server.py': { folder: python },
  'dissent_state.py': { folder: python },
  'dissent_trace.py': { folder: python },
  'dissent.ts': { folder: reexports },
  'dissent-async.ts': { folder: reexports },
  'dissent-runtime.ts': { folder: reexports },
  'dissent-server.ts': { folder: 'sdk/typescript' },
  'dissent.rs': { folder: rust, needs: ['dissent_trace.rs'] },
  'dissent_calls.rs': { folder: rust },
  'dissent_libc.rs': { folder: rust },
  'dissent_server.rs': { folder: rust },
  'dissent_threads.rs': { folder: rust, needs: ['dissent.rs', 'dissent_calls.rs'] },
  'dissent_tokio.rs': {
    folder: rust,
    needs: ['dissent.rs', 'dissent_calls.rs', 'dissent_libc.rs'],
  },
  'dissent_trace.rs': { folder: rust },
};

export const sdkFileNames: readonly string[] = Object.keys(sdkFiles).flatMap((name) =>
  name.endsWith('.ts') ? [name, name.replace(/\.ts$/, '.mts')] : name,
);

export const packagePath = (path: string): string =>
  fileURLToPath(new URL(path, import.meta.resolve('dissent/package.json')));

export const packageText = (path: string): string => readFileSync(packagePath(path), 'utf8');

/** These file names, after those of the files that they need. */
export const withNeeded = (...names: readonly string[]): readonly string[] => [
  ...new Set(names.flatMap((name) => [...withNeeded(...(sdkFiles[name]?.needs ?? [])), name])),
];

/** The stamped text that a project's file of this name should have. */
export function copyOf(name: string): string {
  const source = name.replace(/\.mts$/, '.ts');
  return withStamp(name, packageText(`${sdkFiles[source]?.folder}/${source}`));
}
