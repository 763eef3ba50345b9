/** Checks the logged events of a finished run, and explains each conflict. */

import { plain } from 'porcupine-ts/plain';
import { excuse } from '#packages/core/excuse';
import type { History } from '#packages/core/history/operation';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import type { Observation } from '#packages/core/observation';
import { protocolRules } from '../protocol/all.ts';
import type { EventMonitor } from './check-events.ts';
import { disturbancesIn, type EffectOf, type WordsOf } from './disturbances.ts';
import { anomalyOf, leadOf } from './explain.ts';
import { applyOrder, invariantName } from './facts.ts';
import type { LogEvent } from './log-event.ts';
import { LogInvariants } from './log-invariants.ts';
import { observationsOf } from './observations.ts';
import { withoutSplices } from './without-splices.ts';

const milestones = new Set(['started', 'becomeLeader', 'becomeFollower', 'snapshotInstalled']);

/** Without those whose mappings are missing or have failed. */
function checkedNames(
  { checked, tallies }: LogInvariants,
  observations: Record<string, Observation>,
): string[] {
  const unmapped = [...tallies]
    .filter(([name, one]) => one.fromMessages > 0 && observations[name]?.kind !== 'observed')
    .map(([name]) => withoutInvariantId(name));
  const rules = protocolRules.keys().filter((name) => observations[name]?.kind === 'observed');
  return [...new Set([...checked, ...rules])].filter((name) => !unmapped.includes(name)).sort();
}

/** `originNs` is time 0 of the history on the clock of the events. */
export function logMonitor(
  history: History,
  originNs: number,
  effectOf: EffectOf,
  wordsOf?: WordsOf,
): EventMonitor<LogEvent> {
  const disturbances = disturbancesIn(history, originNs, effectOf, wordsOf);
  const invariants = new LogInvariants(disturbances);
  const context: LogEvent[] = [];
  const counts = new Map<string, number>();
  const nodes = new Set<string>();
  const leaders = new Set<string>();
  let declared: LogEvent['declared'];
  let messages: LogEvent['summary'];
  return withoutSplices({
    observe(event) {
      declared ??= event.declared;
      const { ev, line, summary } = event;
      messages ??= summary;
      if (summary !== undefined) return;
      if (ev === 'becomeLeader') leaders.add(event.node);
      nodes.add(event.node);
      invariants.observe(event);
      if (event.isSecondary) return;
      if (ev !== 'started' && ev !== 'stepDown') counts.set(ev, (counts.get(ev) ?? 0) + 1);
      if (milestones.has(ev) && (line !== undefined || ev === 'started')) context.push(event);
    },
    result() {
      const { tallies, exempt } = invariants;
      const excuses = new Map(invariants.excuses);
      if (messages?.witnesses)
        excuses.set(invariantName('I3'), [excuse('witness', ...messages.witnesses)]);
      const hasDiverged = invariants.conflicts.some(({ name }) => name === invariantName('I5'));
      const conflicts = invariants.conflicts.filter(
        ({ name }) => !hasDiverged || name !== applyOrder,
      );
      const sizes = { nodes: nodes.size, leaders: leaders.size };
      const evidence = { tallies, counts, messages, exempt, excuses, ...sizes };
      const observations = observationsOf(declared ?? [], evidence);
      const assumptions = messages?.inferred?.assumptions;
      const run = { context, disturbances, originNs, assumptions };
      return {
        anomalies: conflicts.map((one) => anomalyOf(one, run)),
        leads: invariants.leads.map((one) => leadOf(one, run)),
        reason: conflicts[0] && plain(conflicts[0].explanation),
        details: {
          eventCounts: Object.fromEntries(counts),
          invariants: checkedNames(invariants, observations),
          exempt: Object.fromEntries(exempt),
          observations,
          unmatched: (declared ?? []).flatMap(([key, ev]) =>
            counts.has(ev) || messages?.mappings[key]?.count ? [] : key,
          ),
          ...(messages && { messages }),
        },
      };
    },
  });
}
