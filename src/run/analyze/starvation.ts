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
    for (let fromMs = nowMs - dueMs < tickMs ? nowMs : dueMs; fromMs < nowMs; ) {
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

/** Makes a stall inconclusive if the harness itself was stalled for much of it. */
export const unlessStarved = (
  stalls: readonly Finding[],
  { harnessLag = {} }: Measured = {},
): readonly Finding[] =>
  stalls.map((stall) => {
    if (stall.valid !== false || stall.duringNs === undefined) return stall;
    const [from, to] = [Math.floor(stall.duringNs[0] / 1e9), Math.ceil(stall.duringNs[1] / 1e9)];
    let lost = 0;
    for (let second = from; second < to; second += 1) lost += (harnessLag[second] ?? 0) / 1000;
    if (lost <= starvedFraction * (to - from)) return stall;
    const [what] = stall.reason.split('\n');
    const reason = `${what}, but the harness itself was stalled for ${lost.toFixed(1)} of these ${to - from} s: lower the load on this machine`;
    return { kind: stall.kind, valid: 'unknown', reason };
  });
