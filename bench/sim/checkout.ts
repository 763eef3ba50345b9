/** Loads modules from another checkout of this project. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { HuntSubject } from '#src/batch/hunt/subject';

/**
 * The functions that the benchmark uses from these modules have had the same signatures since
 * f719fa7.
 */
interface Modules {
  'src/batch/pool.ts': typeof import('#src/batch/pool');
  'src/batch/hunt/strategies.ts': typeof import('#src/batch/hunt/strategies');
  'src/batch/hunt/run-simulated.ts': typeof import('#src/batch/hunt/run-simulated');
  'src/run/programs/worker.ts': typeof import('#src/run/programs/worker');
  'src/run/spec/build-spec.ts': typeof import('#src/run/spec/build-spec');
  'src/run/spec/system-files.ts': typeof import('#src/run/spec/system-files');
  'src/run/execute/simulate.ts': typeof import('#src/run/execute/simulate');
}

/** Where releases up to 0.2.0 have them. */
const formerPaths: Readonly<Partial<Record<keyof Modules, string>>> = {
  'src/batch/hunt/strategies.ts': 'src/random-tests/draw.ts',
  'src/batch/hunt/run-simulated.ts': 'src/random-tests/run-simulated.ts',
  'src/run/spec/build-spec.ts': 'src/run/build-spec.ts',
  'src/run/execute/simulate.ts': 'src/run/simulate.ts',
};

export function moduleOf<Path extends keyof Modules>(
  root: string,
  path: Path,
): Promise<Modules[Path]> {
  const file = existsSync(join(root, path)) ? path : (formerPaths[path] ?? path);
  return import(pathToFileURL(join(root, file)).href);
}

/** A hunt without options: the seed chooses everything. */
export const subjectOf = (system: string): HuntSubject => ({
  system,
  systemOptions: undefined,
  workload: undefined,
  nemesis: undefined,
});
