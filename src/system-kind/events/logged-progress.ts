/** What the log lines of each node show of its part in replication. */

import type { Matched } from '#checkers/invariants/log-event';

export const commitEvents: ReadonlySet<string> = new Set([
  'apply',
  'chosen',
  'commit',
  'snapshotInstalled',
]);

export interface NodeProgress {
  /** The number of its `commitEvents`. */
  readonly commits: number;
  /** The highest index that it has applied. A restart does not lower it. */
  readonly applied?: number | undefined;
  /** The last ballot that it has promised. */
  readonly promised?: string | undefined;
  /** The ballot of its last leadership. */
  readonly led?: string | undefined;
}

/** By node. */
export type LoggedProgress = ReadonlyMap<string, NodeProgress>;

export function noteProgress(all: Map<string, NodeProgress>, node: string, event: Matched): void {
  // A node need not belong to the group that gets a write.
  if (event.group !== undefined) return;
  const known = all.get(node) ?? { commits: 0 };
  if (commitEvents.has(event.ev)) {
    // An index such as `n2.7` is no position in one log.
    const index = event.ev === 'apply' ? Number(event.index) : Number.NaN;
    const isNewest = Number.isSafeInteger(index) && index > (known.applied ?? -1);
    all.set(node, { ...known, commits: known.commits + 1, ...(isNewest && { applied: index }) });
  } else if (event.ev === 'promised') all.set(node, { ...known, promised: event.ballot });
  else if (event.ev === 'becomeLeader') all.set(node, { ...known, led: event.ballot });
}
