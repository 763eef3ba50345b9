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
  /** The last ballot that it has promised. */
  readonly promised?: string | undefined;
}

/** By node. */
export type LoggedProgress = ReadonlyMap<string, NodeProgress>;

export function noteProgress(all: Map<string, NodeProgress>, node: string, event: Matched): void {
  // A node need not belong to the group that gets a write.
  if (event.group !== undefined) return;
  const { commits = 0, promised } = all.get(node) ?? {};
  if (commitEvents.has(event.ev)) all.set(node, { commits: commits + 1, promised });
  else if (event.ev === 'promised') all.set(node, { commits, promised: event.ballot });
}
