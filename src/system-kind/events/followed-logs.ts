/** Tails the nodes' logs. */

import { Tail } from '../../cluster/tail.ts';

/** A tenth of a short election timeout. */
const pollMs = 25;

export interface FollowedLogs extends Disposable {
  /** Delivers all lines written so far. */
  poll(): void;
  /** Call before each start of a node. Drops a line that its last process left unfinished. */
  restart(node: string): void;
}

/**
 * `files` maps nodes to their logs. A line was printed at most `lateNs` ago. Disposal delivers the
 * remaining lines.
 */
export function followLogs(
  files: ReadonlyMap<string, string>,
  onLine: (node: string, line: string, lateNs: number) => void,
): FollowedLogs {
  let lastPollMs = performance.now();
  const lateNs = (): number => Math.ceil(performance.now() - lastPollMs + pollMs) * 1e6;
  const logs = new Map([...files].map(([node, file]) => [node, { file, tail: new Tail() }]));
  const poll = (): void => {
    const startMs = performance.now();
    for (const [node, { file, tail }] of logs)
      for (const line of tail.linesAt(file)) onLine(node, line, lateNs());
    lastPollMs = startMs;
  };
  const timer = setInterval(poll, pollMs);
  return {
    poll,
    restart(node) {
      poll();
      logs.get(node)?.tail.takeUnfinished();
    },
    [Symbol.dispose]() {
      clearInterval(timer);
      poll();
    },
  };
}
