/** What the runs of users' programs share, in the simulated runtime and in the step loop. */

import type { Clock } from '#nemesis/schedule/clock';
import type { SimTimeline } from '../../sim/timeline.ts';
import type { Timeline } from '../../system-kind/timeline.ts';
import type { TestSpec } from '../spec/spec.ts';

/** Virtual time for the start of the cluster, healing and the liveness check, in ms. */
const overheadMs = 3_600_000;

/** Returns the virtual time after which a simulation of this test is given up. */
export const limitMsOf = ({ time, recoveryTimeoutMs }: TestSpec): number =>
  time * 1000 + 2 * recoveryTimeoutMs + overheadMs;

/**
 * Returns a view of the timeline whose time 0 is `originNs`, when the cluster is up. Every wake-up
 * drains promises, so that no node runs the harness's callbacks.
 */
export function timelineFrom(timeline: SimTimeline, originNs: number): Timeline & Clock {
  return {
    nowNs: () => timeline.nowNs() - originNs,
    at: (ns, run) => timeline.at(originNs + Math.ceil(ns), () => void run()),
    soon: (run) => timeline.soon(() => void run()),
    sleepUntil: (ns, signal) => timeline.sleepUntil(originNs + Math.ceil(ns), signal),
  };
}
