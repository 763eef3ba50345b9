/**
 * Nodes that never exchanged data with another node. A replica that never connected returns stale
 * or missing values, and the usual cause is a wrong address in the adapter. Anomalies in such a run
 * are therefore no evidence against the system.
 */

import type { CheckResult } from '#checkers/checker';
import type { RunningSystem } from '../../systems/index.ts';
import type { Circumstances } from '../folder/folder.ts';
import type { Finding } from './findings.ts';

type Known = Pick<Circumstances, 'silentNodes'> | undefined;

/**
 * Returns the nodes that had no traffic with any other node, if there are any. Call it at the end
 * of a run.
 */
export async function silentNodesOf(system: RunningSystem): Promise<Known> {
  // If the proxy server is gone, the run has failed already.
  const silentNodes = (await system.silentNodes?.().catch(() => undefined)) ?? [];
  return silentNodes.length === 0 ? {} : { silentNodes };
}

/** Names the nodes that had no traffic with any other node; undefined if there are none. */
export const silenceText = ({ silentNodes = [] }: Known = {}): string | undefined =>
  silentNodes.length === 0
    ? undefined
    : `no traffic was seen between ${silentNodes.join(', ')} and any other node`;

const advice =
  'check the peer addresses in the adapter (`peers`, `peerPorts`), or use `--network namespaces`';

const explained = (silence: string, found = 'anomalies'): string =>
  `${silence}: ${advice}. That may explain this: ${found}`;

/** A violation becomes inconclusive if some node was silent. */
export function unlessSilent(result: CheckResult, known: Known): CheckResult {
  const silence = silenceText(known);
  if (silence === undefined || result.valid !== false) return result;
  return { valid: 'unknown', reason: explained(silence, result.reason) };
}

/** Makes all stalls inconclusive if some node had no traffic with any other. */
export function stallsUnlessSilent(stalls: readonly Finding[], known: Known): readonly Finding[] {
  const silence = silenceText(known);
  if (silence === undefined) return stalls;
  return stalls.map(({ reason }) => ({
    kind: 'silent-nodes',
    valid: 'unknown',
    reason: explained(silence, reason),
  }));
}
