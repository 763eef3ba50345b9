/**
 * The clients and proxies of a real run live in the harness. While it gets no CPU time, requests
 * time out and heartbeats are late whatever the system does, so a stall in such an interval is no
 * evidence.
 */

import type { Circumstances } from '../folder/folder.ts';
import type { Finding } from './findings.ts';

type Measured = Pick<Circumstances, 'harnessLag'>;

/** The period of the probe, and the smallest delay that counts. */
const tickMs = 50;

/** A stall is inconclusive if the harness lost this fraction of its interval. */
const starvedFraction = 0.25;

/** Measures how late this thread's timers fire. The returned function stops it. */
export function watchLag(nowNs: () => number): () => Measured {
  const bySecond = new Map<number, number>();
  let dueMs = nowNs() / 1e6 + tickMs;
  function tick(): void {
    const nowMs = nowNs() / 1e6;
    for (let fromMs = nowMs - dueMs < tickMs ? nowMs : dueMs; fromMs < nowMs;) {
      const second = Math.floor(fromMs / 1000);
      const toMs = Math.min(nowMs, 1000 * (second + 1));
      bySecond.set(second, (bySecond.get(second) ?? 0) + Math.round(toMs - fromMs));
      fromMs = toMs;
    }
    dueMs = nowMs + tickMs;
  }
  const timer = setInterval(tick, tickMs).unref();
  return () => {
    clearInterval(timer);
    tick();
    return bySecond.size === 0 ? {} : { harnessLag: Object.fromEntries(bySecond) };
  };
}

/** Returns for how long the harness was stalled in the whole seconds that cover an interval. */
export function lagIn([fromNs, toNs]: readonly [number, number], { harnessLag = {} }: Measured) {
  const [from, to] = [Math.floor(fromNs / 1e9), Math.ceil(toNs / 1e9)];
  let lost = 0;
  for (let second = from; second < to; second += 1) lost += (harnessLag[second] ?? 0) / 1000;
  const text = `the harness itself was stalled for ${lost.toFixed(1)} of these ${to - from} s: lower the load on this machine`;
  return { lostMs: 1000 * lost, isStarved: lost > starvedFraction * (to - from), text };
}

/** Makes a stall inconclusive if the harness itself was stalled for much of it. */
export const unlessStarved = (
  stalls: readonly Finding[],
  measured: Measured = {},
): readonly Finding[] =>
  stalls.map((stall) => {
    if (stall.valid !== false || stall.duringNs === undefined) return stall;
    const { isStarved, text } = lagIn(stall.duringNs, measured);
    if (!isStarved) return stall;
    const [what] = stall.reason.split('\n');
    return { kind: stall.kind, valid: 'unknown', reason: `${what}, but ${text}` };
  });
