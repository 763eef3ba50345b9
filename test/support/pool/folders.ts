/** A test file's folder decides its pool. Paths are relative to the repository. */

export type Pool = 'cpu-bound' | 'real-time';

const cpuBound =
  /^packages\/|^test\/integration\/(sim-[^/]+|algorithms|browser|cli|compatibility|corpus|examples|package|parts|scale|twin)\//;

/** For a file of the integration suite. */
export function poolOf(file: string): Pool {
  if (cpuBound.test(file)) return file.includes('/real/') ? 'real-time' : 'cpu-bound';
  return file.includes('/sim/') ? 'cpu-bound' : 'real-time';
}

export const isIntegration = (file: string): boolean => file.includes('test/integration/');
