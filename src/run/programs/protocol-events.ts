/** Checks the protocol events of a simulated program, during its run and afterwards. */

import { checkEvents } from '#checkers/invariants/check-events';
import type { Disturbance } from '#checkers/invariants/disturbances';
import { applyOrder } from '#checkers/invariants/facts';
import type { LogEvent } from '#checkers/invariants/log-event';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import { logMonitor } from '#checkers/invariants/log-monitor';
import { storageEffectOf } from '#nemesis/index';
import type { History } from '#packages/core/history/operation';
import type { SimulatedSystem } from '../../system-kind/simulated-system.ts';
import { allNodes } from '../spec/spares.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { ProgramRun } from './jobs.ts';

/** Whether any fault of the schedule, or the episode, may erase a node's storage. */
export const erasesStorage = ({ schedule, episode }: TestSpec): boolean =>
  episode?.replaces === true ||
  schedule.some(({ fault }) => storageEffectOf(fault.kind, fault) === 'erases');

/**
 * Returns whether the events so far violate an invariant. It assumes the worst of the faults, whose
 * times and targets only the history will tell, so the final check confirms whatever it finds.
 */
export function violationWatch(spec: TestSpec): (event: LogEvent) => boolean {
  const worst: Disturbance = {
    kind: 'any',
    nodes: allNodes(spec),
    fromNs: -Infinity,
    untilNs: Infinity,
    effect: erasesStorage(spec) ? 'erases' : 'delays',
  };
  const invariants = new LogInvariants([worst]);
  // The run goes on to show whether entries applied out of order make replicas diverge.
  const passed = [applyOrder, ...(spec.sim?.continuesPast ?? [])];
  return (event) => {
    if (!event.mayBeSpliced) invariants.observe(event);
    return invariants.conflicts.some(({ name }) => !passed.includes(name));
  };
}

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
