/** The next step after `dissent adapter` has failed. */

import type { AdapterCheck } from '../run/validate/adapter-check.ts';

/**
 * Undefined if no check failed, or if the first that did names its own. `mayRefuse`: the system
 * has followers, and its adapter has to classify their responses.
 */
export function nextStep(checks: readonly AdapterCheck[], mayRefuse = true): string | undefined {
  const failed = checks.find(({ problem }) => problem !== undefined);
  if (failed === undefined || failed.next !== undefined) return undefined;
  return mayRefuse && failed.code === 'unserved-clients'
    ? "next: if only the leader serves, list the followers' response in client.refused. If a leader can fail with the same response, set `leaderOnly: all` instead, with `leads`: any request that only the leader serves, such as a read"
    : "next: start with the first failed check, and compare its responses and the nodes' logs with the adapter; see docs/troubleshooting.md";
}
