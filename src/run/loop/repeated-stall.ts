/**
 * Ends the repeat of a stalled test early. Nothing that nodes send tells a stall from a wait for a
 * long timer, so every run that could acquit them waits for the whole recovery limit. But a repeat
 * that only explains a known execution learns nothing from that wait, and ends once the
 * stall has repeated itself for a few election timeouts.
 */

import { stallTimeouts } from '../../system-kind/stall.ts';
import { systems } from '../../systems/index.ts';
import type { TestSpec } from '../spec/spec.ts';

/** How far a repeat runs into the stall, in election timeouts. */
const repeatedTimeouts = 8;

const timeoutNsOf = ({ system, systemOptions }: TestSpec): number =>
  1e6 * (systems.get(system)?.electionTimeoutMs(systemOptions) ?? Infinity);

/**
 * Returns when the repeat of a test that stalled in this interval may end. Returns undefined for an
 * interval that is too short for a recovery limit, because its violation may be a single event.
 */
export function repeatEndNs(
  spec: TestSpec,
  [fromNs, untilNs]: readonly [number, number],
): number | undefined {
  const timeoutNs = timeoutNsOf(spec);
  const isWait = untilNs - fromNs >= stallTimeouts * timeoutNs;
  return isWait ? fromNs + repeatedTimeouts * timeoutNs : undefined;
}
