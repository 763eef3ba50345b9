/**
 * What an event did to a node's process or disk. Reports select events by it, so that their texts
 * can be reworded.
 */
export type Change =
  | {
      readonly kind:
        | 'start'
        | 'kill'
        | 'power-loss'
        | 'exit'
        | 'pause'
        | 'resume'
        | 'isolation'
        | 'reconnection'
        /** A power loss has discarded unsynced data, or found none. */
        | 'discard'
        | 'nothing-discarded'
        /** Of Dissent's own write-ahead log. */
        | 'wal-write'
        | 'wal-sync';
    }
  /** A path inside the data directory is relative to it. */
  | { readonly kind: 'write'; readonly path: string; readonly bytes: number }
  | { readonly kind: 'sync' | 'removal'; readonly path: string }
  | { readonly kind: 'rename'; readonly path: string; readonly to: string };
