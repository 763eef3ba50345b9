/**
 * Waits until a program's own clients have returned from the calls that outlasted their timeouts.
 */

import { probeWrite, wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';

/** In election timeouts. The waits grow from the first to the longest. */
const waits = { first: 0.1, longest: 1 };

/** Resolves with whether to go on. */
export async function probeCalls(recovery: Recovery): Promise<boolean> {
  const { core, run, patience } = recovery;
  const fromNs = core.clock.nowNs();
  const awaited = run.stage.system.openCalls?.() ?? [];
  const stillOpen = () =>
    (run.stage.system.openCalls?.() ?? []).filter((call) =>
      awaited.some(({ client, sinceNs }) => client === call.client && sinceNs === call.sinceNs),
    );
  const isWaiting = (): boolean =>
    stillOpen().length > 0 && core.clock.nowNs() - fromNs < patience.recoveryTimeoutMs * 1e6;
  for (let timeouts = waits.first; isWaiting(); timeouts *= 2) {
    // A deposed leader may learn only from a later entry that it has lost a request.
    const isIdle = timeouts >= waits.longest;
    if (core.signal.aborted) return false;
    if (isIdle && !(await probeWrite(recovery, 'healed', core.nodes[0] ?? ''))) return false;
    await wait(recovery, Math.min(timeouts, waits.longest));
  }
  const open = stillOpen().map(({ client, f, key }) => ({ client, f, key }));
  recovery.record({ kind: 'calls', open, fromNs, untilNs: core.clock.nowNs() });
  return open.length === 0;
}
