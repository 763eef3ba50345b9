/** What a cluster needs of a node, whether it is a process or runs in virtual time. */

import type { World } from '#nemesis/world/world';
import { splitLines } from '#packages/core/lines';
import type { NodeUsage } from '#packages/core/metrics/usage';
import type { Message } from './protocol.ts';

export interface NodeEvents {
  /** Receives every line of stdout. */
  readonly onLine: (line: string) => void;
  /** The node exited by itself: how, and the end of its log, in lines. */
  readonly onExit: (message: readonly string[], signal?: string | null) => void;
  /** Its process has ended, for whatever reason. */
  readonly onStop: () => void;
  /** Call it after every start. Initializes a node that was restarted. */
  readonly ready: () => Promise<void>;
}

export interface MaelstromNode {
  deliver(message: Message): void;
  /** The beginning of what the node has written to stdout since its last newline. */
  unfinishedLine?(): string;
  usage?(): NodeUsage;
  stop(): Promise<void>;
}

export interface Runtime {
  readonly startNode: (node: string, events: NodeEvents) => Promise<MaelstromNode>;
  readonly faults: Pick<World, 'processes' | 'clocks' | 'disks' | 'meters'>;
}

/** Tells a durable node its data directory. */
export const dataDirVariable = 'DISSENT_DATA_DIR';

/** Characters of a line that error messages show. */
export const shownLength = 500;

/** Splits a node's stdout into lines, and remembers the one that has no newline yet. */
export function stdoutReader(onLine: NodeEvents['onLine']) {
  const split = splitLines(onLine);
  let unfinished = '';
  return {
    write: (chunk: string): void => {
      const start = chunk.lastIndexOf('\n') + 1;
      unfinished = (
        (start === 0 ? unfinished : '') + chunk.slice(start, start + shownLength)
      ).slice(0, shownLength);
      split(chunk);
    },
    unfinishedLine: (): string => unfinished,
  };
}
