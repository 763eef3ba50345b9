/**
 * Waits until a program's own clients have returned from the calls that outlasted their timeouts.
 */

import type { OpenCall } from '../../system-kind/system.ts';
import { probeWrite, wait } from './node-probes.ts';
import type { Recovery } from './recovery.ts';

/** In election timeouts. The waits grow from the first to the longest. */
const waits = { first: 0.1, longest: 1 };

/** A client that goes round the nodes for ever is awaited for this many rounds. */
const mostRounds = 10;

/**
 * Resolves with whether to go on. The recovery limit starts again whenever a client turns to
 * another node, because it may back off for long between two attempts.
 */
export async function probeCalls(recovery: Recovery): Promise<boolean> {
  const { core, run, patience } = recovery;
  const { system } = run.stage;
  const fromNs = core.clock.nowNs();
  const awaited = system.openCalls?.() ?? [];
  const mostSwitches = mostRounds * system.world.nodes.length;
  const stillOpen = (): OpenCall[] =>
    (system.openCalls?.() ?? []).flatMap((call) => {
      const first = awaited.find(
        ({ client, sinceNs }) => client === call.client && sinceNs === call.sinceNs,
      );
      if (first === undefined) return [];
      return { ...call, switches: Math.min(call.switches - first.switches, mostSwitches) };
    });
  const switches = new Map<string, number>();
  let switchedNs = fromNs;
  const isWaiting = (): boolean => {
    const open = stillOpen();
    for (const call of open) {
      if (call.switches > (switches.get(call.client) ?? 0)) switchedNs = core.clock.nowNs();
      switches.set(call.client, call.switches);
    }
    return open.length > 0 && core.clock.nowNs() - switchedNs < patience.recoveryTimeoutMs * 1e6;
  };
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
