/** Runs an adapter's maintenance operations, with a time limit. */

import { setTimeout as delay } from 'node:timers/promises';
import type { Maintenance } from '#nemesis/world/world';
import { timeoutTag } from '#packages/core/client/connection';
import { messageOf } from './mistakes.ts';
import type { At, System } from './system.ts';

/** Undefined if the adapter declares no operation. */
export function maintenanceOf(
  { maintenance = {} }: System,
  at: (node: string) => At,
  timeoutMs: number,
  leader?: () => Promise<At | undefined>,
): Maintenance | undefined {
  const operations = Object.keys(maintenance);
  if (operations.length === 0) return undefined;
  return {
    operations,
    async run(node, operation, stop) {
      const ended = new AbortController();
      const signal = AbortSignal.any([ended.signal, ...(stop ? [stop] : [])]);
      // An operation on a paused node never returns, and need not heed the signal.
      const timeout = delay(timeoutMs, undefined, { signal }).then(() => {
        throw new Error(`${timeoutTag} within ${timeoutMs} ms`);
      });
      const perform = async () => maintenance[operation]?.(at(node), signal, leader);
      try {
        const evidence = await Promise.race([perform(), timeout]);
        return typeof evidence === 'string' && evidence !== ''
          ? { kind: 'confirmed', evidence }
          : { kind: 'unconfirmed', why: 'it returned no evidence of an effect' };
      } catch (error) {
        return { kind: 'unconfirmed', why: messageOf(error) };
      } finally {
        ended.abort();
      }
    },
  };
}
