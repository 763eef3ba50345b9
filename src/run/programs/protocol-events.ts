/** Checks the protocol events of a simulated program after its run. */

import { checkEvents } from '#checkers/invariants/check-events';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { storageEffectOf } from '#nemesis/index';
import type { History } from '#packages/core/history/operation';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import type { ProgramRun } from './jobs.ts';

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
  const events = system.protocolEvents();
  return {
    electedNs: events.flatMap(({ ev, timeNs, isSecondary }) =>
      ev === 'becomeLeader' && !isSecondary ? timeNs - originNs : [],
    ),
    candidacies: events.flatMap(({ ev, node, timeNs, isSecondary }) =>
      ev === 'becomeCandidate' && !isSecondary ? { node, timeNs: timeNs - originNs } : [],
    ),
    snapshots: events.flatMap(({ ev, node, timeNs }) =>
      ev === 'snapshotInstalled' ? { node, timeNs: timeNs - originNs } : [],
    ),
    invariants: checkEvents(events, logMonitor(history, originNs, storageEffectOf), Infinity),
    matches: system.patternMatches?.(),
    ...(sourceSteps && { sourceSteps }),
  };
}
