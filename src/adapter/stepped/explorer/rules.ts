/** Applies the adapter's invariants and protocol rules to an episode of a search. */

import { applyOrder } from '#checkers/invariants/facts';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import { EventList } from '../../../system-kind/events/event-list.ts';
import { EventRecorder, type EventSources } from '../../../system-kind/events/recorder.ts';
import { sourcesWith } from '../../../system-kind/messages/inferred.ts';
import { NodeObserver } from '../observer.ts';
import { episodePersistMs, Observing } from './observing.ts';
import type { Setup } from './setup.ts';
import type { Witness } from './witness.ts';

export interface Rules {
  readonly sources: EventSources;
  /** The rules whose violation does not end an episode. */
  readonly continuesPast: readonly string[];
}

export interface RuleListener {
  readonly onViolation: (name: string) => void;
  /** Called once, with the first lead and the node that took its step. */
  readonly onLead: (name: string, culprit: string) => void;
}

/** Returns a witness that tells the listener of each rule that is violated. */
export function rulesWitness(
  { sources, continuesPast }: Rules,
  { nodes, spares, electionTimeoutMs, inferred }: Setup,
  nowNs: () => number,
  { onViolation, onLead }: RuleListener,
): Witness {
  const all = [...nodes, ...spares];
  const invariants = new LogInvariants([
    { kind: 'any', nodes: all, fromNs: -Infinity, untilNs: Infinity, effect: 'delays' },
  ]);
  let reported = 0;
  let hasLead = false;
  const events = new EventList({
    nowNs,
    lateNs: () => 0,
    onEvent(event) {
      invariants.observe(event);
      for (const { name } of invariants.conflicts.length > reported ? invariants.conflicts : [])
        if (name !== applyOrder && !continuesPast.includes(name)) onViolation(name);
      reported = invariants.conflicts.length;
      const lead = hasLead ? undefined : invariants.leads[0];
      if (lead) onLead(lead.name, event.node);
      hasLead ||= lead !== undefined;
    },
  });
  const recorder = new EventRecorder({
    ...sourcesWith(sources, inferred),
    persistMs: episodePersistMs,
    nowNs,
    openTrace: (node, incarnation) => events.openTrace(node, incarnation),
  });
  const observer = new NodeObserver({
    recorder,
    sink: recorder.readMessages(),
    record: undefined,
    capture: undefined,
    printsEvents: false,
    electionTimeoutMs,
    nowNs,
    onNodeEvent: () => undefined,
    onActivity: undefined,
  });
  const replaced: Witness['replaced'] = ({ name }) => {
    const span = { fromNs: nowNs(), untilNs: Infinity };
    invariants.erase({ kind: 'membership', nodes: [name], ...span, effect: 'erases' });
  };
  return Object.assign(new Observing(observer, recorder), { replaced });
}
