/** Checks the protocol events of a simulated program after its run. */

import { checkEvents } from '#checkers/invariants/check-events';
import type { LogEvent } from '#checkers/invariants/log-event';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { storageEffectOf } from '#nemesis/index';
import type { History } from '#packages/core/history/operation';
import { firingInWords } from '#reports/kit/fault-sentence';
import { outside } from '../../sim/runtime/kernel/running.ts';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { ProgramRun } from './jobs.ts';

const milestoneNames = new Set(['becomeLeader', 'becomeCandidate', 'snapshotInstalled']);

/**
 * Checks the invariants on a run's protocol events, and lists its elections, snapshots and source
 * steps with times since `originNs`.
 */
export function eventSummary(
  system: Pick<SimulatedSystem, 'protocolEvents' | 'patternMatches' | 'sourceSteps'>,
  history: History,
  originNs: number,
): Pick<
  ProgramRun,
  'electedNs' | 'candidacies' | 'snapshots' | 'invariants' | 'matches' | 'sourceSteps'
> {
  const sourceSteps = system.sourceSteps?.map((step) => ({
    ...step,
    timeMs: step.timeMs - originNs / 1e6,
  }));
  const monitor = logMonitor(history, originNs, storageEffectOf, firingInWords);
  const milestones: LogEvent[] = [];
  // One pass, because the events of a long run are read from a file.
  const observe = (event: LogEvent): void => {
    if (milestoneNames.has(event.ev)) milestones.push(event);
    monitor.observe(event);
  };
  // Checking a long run takes many seconds, which the watchdog would take for a client's busy loop.
  const invariants = outside(() =>
    checkEvents(system.protocolEvents(), { ...monitor, observe }, Infinity),
  );
  return {
    electedNs: milestones.flatMap(({ ev, timeNs, isSecondary }) =>
      ev === 'becomeLeader' && !isSecondary ? timeNs - originNs : [],
    ),
    candidacies: milestones.flatMap(({ ev, node, timeNs, isSecondary }) =>
      ev === 'becomeCandidate' && !isSecondary ? { node, timeNs: timeNs - originNs } : [],
    ),
    snapshots: milestones.flatMap(({ ev, node, timeNs }) =>
      ev === 'snapshotInstalled' ? { node, timeNs: timeNs - originNs } : [],
    ),
    invariants,
    matches: system.patternMatches?.(),
    ...(sourceSteps && { sourceSteps }),
  };
}
