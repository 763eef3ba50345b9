/** The machine that a native program sees, whatever the host is. */

export const platform = {
  /** The user and group. */
  id: 1000,
  cpus: 2,
  memoryBytes: 4 * 2 ** 30,
  release: '6.1.0',
} as const;

/** The stack of the main thread. */
export const mainStack = { start: 0x6fff_0000_0000 - 8 * 2 ** 20, end: 0x6fff_0000_0000 } as const;

export const pageBytes = 4096;
export const pageFloor = (at: number): number => at - (at % pageBytes);
export const pageCeil = (at: number): number => pageFloor(at + pageBytes - 1);

export const PROT = { READ: 1, WRITE: 2, EXEC: 4 } as const;
