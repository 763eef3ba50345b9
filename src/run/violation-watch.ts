/** Checks a program's protocol events as they occur, so that a violation ends its test. */

import type { Disturbance } from '#checkers/invariants/disturbances';
import { applyOrder } from '#checkers/invariants/facts';
import type { LogEvent } from '#checkers/invariants/log-event';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import { storageEffectOf } from '#nemesis/index';
import { allNodes } from './spec/spares.ts';
import type { TestSpec } from './spec/spec.ts';

/** The reason with which a violation stops its run. */
export const violationStop = 'an invariant was violated';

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
