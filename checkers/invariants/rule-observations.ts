/** How many messages each protocol rule has checked, or why it could not. */

import { type Excuse, excuse, excused } from '#packages/core/excuse';
import { type Miss, missed, type Observation, observed } from '#packages/core/observation';
import type { MessageSummary, RuleTally } from './log-event.ts';
import { mappingMiss } from './message-observations.ts';

const doubts: Readonly<Record<NonNullable<RuleTally['doubt']>, Miss | Excuse>> = {
  voters: {
    cause: 'no election showed that a quorum needs more than one node',
    remedy: 'test with faults that depose the leader',
  },
  terms: { cause: 'the mapped terms are not integers', remedy: 'map `term` to one integer field' },
  flexible: excuse('flexible-quorum'),
  undecoded: excuse('undecoded-message'),
  mapping: excuse('unmatched-mapping'),
};

const notReached: Miss = {
  cause: 'no message said anything that the rule could contradict',
  remedy: 'test with faults that depose the leader under load',
};

/** A message that may be wrong outweighs any number of right ones. */
function observationOf({ checked, unchecked, doubt, excuses }: RuleTally): Observation {
  if (excuses) return excused(excuses);
  const why = doubt ? doubts[doubt] : notReached;
  if ('name' in why) return excused([why]);
  const miss = { ...why, isOptional: true } as const;
  if (checked === 0 || doubt === 'terms') return missed(miss);
  const rest = unchecked > 0 && { 'messages with unknown voters': unchecked };
  return observed({ 'messages checked': checked, ...rest }, miss);
}

/**
 * Correct systems need this excuse in every hunt with membership changes. So it has a claim of its
 * own, and that of a rule covers only the steps that were justified without it.
 */
function afterReconfiguration(rules: Readonly<Record<string, RuleTally>>): [string, Observation][] {
  const names = Object.keys(rules).filter((name) => rules[name]?.needsReconfiguration);
  if (names.length === 0) return [];
  return [['rules-after-reconfiguration', excused([excuse('reconfigured-node', ...names)])]];
}

/** By rule. */
export function ruleObservations(summary: MessageSummary | undefined): Record<string, Observation> {
  const { rules = {}, uncheckedRules = {}, mappings = {} } = summary ?? {};
  const broken = Object.keys(mappings).find((key) => mappings[key]?.problems.length);
  const miss = broken && mappingMiss(broken, false, summary);
  return Object.fromEntries([
    ...Object.entries(rules).map(([name, one]) => [name, miss ? missed(miss) : observationOf(one)]),
    ...Object.entries(uncheckedRules).map(([name, one]) => [
      name,
      missed({ ...one, isOptional: true }),
    ]),
    ...afterReconfiguration(rules),
  ]);
}
