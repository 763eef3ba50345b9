/** Which calls an injected disk error fails. */

export interface DiskError {
  readonly code: 'EIO' | 'ENOSPC';
  readonly only?: 'fsync' | undefined;
}

/** `space`: a call that allocates without writing data, such as creating or extending a file. */
export type Call = 'write' | 'sync' | 'space';

/** A full disk does not fail a sync by default, because the write has reserved the space. */
export function fails({ code, only }: DiskError, call: Call): boolean {
  if (only !== undefined) return call === 'sync';
  return call !== (code === 'EIO' ? 'space' : 'sync');
}
