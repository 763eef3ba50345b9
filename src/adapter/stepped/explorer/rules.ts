/**
 * Applies the adapter's invariants and protocol rules to an episode of a search.
 *
 * A lead is a violated rule that some safe designs also violate, so it is reported but does not end
 * the episode.
 */

import { applyOrder } from '#checkers/invariants/facts';
import { LogInvariants } from '#checkers/invariants/log-invariants';
import { EventList } from '../../../system-kind/events/event-list.ts';
import { EventRecorder, type EventSources } from '../../../system-kind/events/recorder.ts';
import { sourcesWith } from '../../../system-kind/messages/inferred.ts';
import { NodeObserver } from '../observer.ts';
import { episodePersistMs, NodeReporter } from './node-reporter.ts';
import type { Observer } from './observer.ts';
import type { Setup } from './setup.ts';

export interface Rules {
  readonly sources: EventSources;
  /** The names of the rules whose violation does not end an episode. */
  readonly continuesPast: readonly string[];
}

export interface RuleListener {
  readonly onViolation: (name: string) => void;
  /** Called once, with the name of the first lead and the node whose step caused it. */
  readonly onLead: (name: string, culprit: string) => void;
}

/** Returns an observer that checks the rules, and tells the listener about violations and leads. */
export function rulesObserver(
  { sources, continuesPast }: Rules,
  { nodes, spares, electionTimeoutMs, inferred }: Setup,
  nowNs: () => number,
  { onViolation, onLead }: RuleListener,
): Observer {
  const all = [...nodes, ...spares];
  // The adversary may delay anything at any time, so one fault is declared for the whole episode.
  const invariants = new LogInvariants([
    { kind: 'any', nodes: all, fromNs: -Infinity, untilNs: Infinity, effect: 'delays' },
  ]);
  let reportedConflicts = 0;
  let hasLead = false;
  const events = new EventList({
    nowNs,
    lateNs: () => 0,
    onEvent(event) {
      invariants.observe(event);
      const hasNewConflict = invariants.conflicts.length > reportedConflicts;
      // The order of applied entries is left to `QuickChecks`.
      for (const { name } of hasNewConflict ? invariants.conflicts : [])
        if (name !== applyOrder && !continuesPast.includes(name)) onViolation(name);
      reportedConflicts = invariants.conflicts.length;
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
  const replaced: Observer['replaced'] = ({ name }) => {
    const span = { fromNs: nowNs(), untilNs: Infinity };
    invariants.erase({ kind: 'membership', nodes: [name], ...span, effect: 'erases' });
  };
  return Object.assign(new NodeReporter(observer, recorder), { replaced });
}
