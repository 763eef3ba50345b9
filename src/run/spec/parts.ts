/** Loads the custom parts of a test: its faults, workload and system. */

import { BadInput } from '#packages/core/errors';
import { loadFaultFiles } from './fault-files.ts';
import { prepareSystemFile, registerSystemFile } from './system-files.ts';
import { loadWorkloadFile } from './workload-files.ts';

/** Paths are relative to the working directory. */
export interface PartFiles {
  readonly faultFiles?: readonly string[] | undefined;
  readonly workloadFile?: string | undefined;
  readonly systemFile?: string | undefined;
}

/** Registers the parts under their names. Throws BadInput for a file that cannot be loaded. */
export async function loadParts(
  { faultFiles, workloadFile, systemFile }: PartFiles,
  loadSystem = prepareSystemFile,
): Promise<void> {
  await loadFaultFiles(faultFiles ?? []);
  if (workloadFile !== undefined) await loadWorkloadFile(workloadFile);
  if (systemFile !== undefined) await loadSystem(systemFile);
}

/**
 * Registers the parts without building them, and ignores BadInput. A finished run can do without
 * them, and their files may be gone, or work on another machine only.
 */
export async function loadPartsIfPresent(files: PartFiles): Promise<void> {
  await loadParts(files, registerSystemFile).catch((error: unknown) => {
    if (!(error instanceof BadInput)) throw error;
  });
}
