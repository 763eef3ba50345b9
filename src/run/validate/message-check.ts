/** Shows what the mappings of `events.messages` matched, or proposes some. */

import { Document, visit } from 'yaml';
import type { CheckResult } from '#checkers/checker';
import type { MessageSummary } from '#checkers/invariants/log-event';
import {
  isMessageKey,
  mappingMiss,
  undecodedMiss,
} from '#checkers/invariants/message-observations';
import { catalogue } from '#packages/core/invariant-catalogue';
import { plain, plural } from '#reports/kit/text';
import { type ImplementedStage, takesRequests } from '../../system-kind/implemented.ts';
import {
  type MessageMappings,
  mappedIn,
  type TrafficSettings,
  yieldOf,
} from '../../system-kind/messages/mapping.ts';
import { lineOf } from '../../system-kind/messages/reader.ts';
import { checkedRules, rulesOfLog } from '../../system-kind/messages/rule-needs.ts';
import type { EventOffer } from '../../system-kind/protocol.ts';
import type { Proposal } from '../messages/propose/propose.ts';
import type { AdapterCheck } from './adapter-check.ts';

function undecodedChecks(summary: MessageSummary): AdapterCheck[] {
  const miss = undecodedMiss(summary);
  if (miss === undefined) return [];
  return [
    {
      name: `${miss.cause}, so no invariant is checked on it`,
      next: miss.remedy,
      isOpen: true,
    },
  ];
}

/** The rules of a later stage are omitted, because no mapping could enable them yet. */
function uncheckedLines(
  { uncheckedRules = {} }: MessageSummary,
  implemented: ImplementedStage | undefined,
): string[] {
  const later = takesRequests({ implemented }) ? [] : rulesOfLog();
  const rules = Object.entries(uncheckedRules).filter(([name]) => !later.includes(name));
  return [...Map.groupBy(rules, ([, { cause }]) => cause)].map(
    ([cause, own]) => `unchecked, since ${cause}: ${own.map(([name]) => name).join(', ')}`,
  );
}

/**
 * Returns checks that say how many messages each mapping matched, and which rules stay unchecked.
 */
export function mappingChecks(
  offer: EventOffer | undefined,
  invariants: CheckResult | undefined,
  implemented?: ImplementedStage,
): AdapterCheck[] {
  const summary = invariants?.['messages'] as MessageSummary | undefined;
  if (offer === undefined || summary === undefined) return [];
  const checks = offer.declared
    .filter(({ key }) => isMessageKey(key))
    .map(({ key, isOptional = false }): AdapterCheck => {
      const { count = 0, example } = summary.mappings[key] ?? {};
      const miss = mappingMiss(key, isOptional, summary);
      return {
        name: `events.${key} matches ${plural(count, 'message')}`,
        ...(example && { details: [plain(example)] }),
        ...(miss?.isOptional
          ? { isOpen: true }
          : miss && { problem: miss.cause, next: miss.remedy }),
      };
    });
  const unchecked = uncheckedLines(summary, implemented).map(
    (name): AdapterCheck => ({ name, isOpen: true }),
  );
  return [...checks, ...unchecked, ...undecodedChecks(summary)];
}

const unprovenLines = (rules: readonly string[], unproven: ReadonlyMap<string, string>): string[] =>
  rules
    .filter((rule) => unproven.has(rule))
    .map((rule) => `mapped, but not shown to catch a violation: ${rule}; ${unproven.get(rule)}`);

/**
 * Returns checks that say which protocol rules of a written mapping or a preset fire on edited
 * messages. A short run may lack what a proof needs, so none fails.
 */
export function proofChecks(
  { rules = {}, uncheckedRules = {} }: MessageSummary,
  unproven: ReadonlyMap<string, string>,
): AdapterCheck[] {
  const enabled = Object.keys(rules).filter((rule) => !uncheckedRules[rule]);
  const proven = enabled.filter((rule) => !unproven.has(rule)).join(', ');
  return [
    ...(proven ? [{ name: `these rules catch a violation in edited messages: ${proven}` }] : []),
    ...unprovenLines(enabled, unproven).map(
      (line): AdapterCheck => ({ name: plain(line), isOpen: true }),
    ),
  ];
}

/** A mapping with more fields gets a line for each. */
const inlineFieldsMax = 5;

/** The line of `events` that marks a proposed mapping as a guess. */
export const unconfirmedLine =
  '  unconfirmed: true # delete this line once you have reviewed the mapping';

function yamlOf(messages: MessageMappings, traffic: TrafficSettings): string[] {
  const document = new Document({ events: { messages, ...traffic } });
  visit(document, {
    Map(_, map, ancestors) {
      map.flow =
        (ancestors.length > 5 || map.has('request')) && map.items.length <= inlineFieldsMax;
    },
    Seq(_, list, ancestors) {
      list.flow = ancestors.length !== 7;
    },
  });
  const lines = document.toString({ lineWidth: 0, singleQuote: true }).trimEnd().split('\n');
  return lines.map(plain).toSpliced(1, 0, unconfirmedLine);
}

const tieAssumption =
  'assumed that the higher node wins within a round, since this run had no tie; otherwise add `desc` after the node in each ballot';

const conflictCheck = (conflict: string): AdapterCheck => ({
  name: 'with this mapping the run would already fail, through a bug or a wrong guess',
  details: [plain(conflict), 'next: if the mapping is right, a hunt with it can save a repro'],
  isOpen: true,
});

function contradictionChecks({ notes }: Proposal): AdapterCheck[] {
  return [...notes].flatMap(([field, { cause, contradiction }]) => {
    if (contradiction === undefined) return [];
    const messages = contradiction.samples
      .flatMap((one) => one?.message ?? [])
      .map((one) => `${one.from} → ${one.to}: ${lineOf(one)}`);
    const next = contradiction.isMapped
      ? `next: check the code that sets it; if it means something else, remove ${field} from the mapping`
      : `next: check the code that sets it; if it is meant as ${field}, add that to the mapping`;
    return {
      name: plain(`possible bug: ${cause}`),
      details: [...messages, next].map(plain),
      isOpen: true,
    };
  });
}

/** Returns the check of a proposal under which a run without faults violates these properties. */
export const faultFreeConflictCheck = (names: readonly string[]): AdapterCheck => ({
  name: `with this mapping even a run without faults violates ${names.join(', ')}`,
  details: ['next: fix the bug, or correct the lines above and add them yourself'],
  isOpen: true,
  rejectsProposal: true,
});

/**
 * Presents a proposed mapping as checks. None fails: only a mapping in the adapter affects a
 * verdict.
 */
export function proposalChecks(
  proposal: Proposal,
  implemented?: ImplementedStage,
  adoption = 'these lines belong in the adapter; --save-mapping writes them',
): AdapterCheck[] {
  const { mappings, traffic, summary, conflict, notes } = proposal;
  const mapped = mappedIn({ messages: mappings });
  if (mapped.length === 0) {
    if (summary.types.length === 0) return undecodedChecks(summary);
    const name = plain(
      `the messages were not recognized as Raft or Paxos: ${summary.types.join(', ')}`,
    );
    const details = ['next: if they are, map them as in docs/protocol-rules.md'];
    return [...undecodedChecks(summary), { name, details, isOpen: true }];
  }
  const names = new Set(
    mapped.flatMap((one) => yieldOf(one).invariants).map((id) => catalogue[id].name),
  );
  const enabled = checkedRules(mapped).filter((rule) => !summary.uncheckedRules?.[rule]);
  const unproven = proposal.unproven();
  const details = [
    ...mapped.map(
      ({ kind, key }) => `${kind}, ${summary.mappings[key]?.example ?? 'none in this run'}`,
    ),
    ...[...notes].flatMap(([field, { cause, contradiction }]) =>
      contradiction?.isMapped ? [] : `omitted ${field}: ${cause}`,
    ),
    ...(proposal.assumesTieOrder ? [tieAssumption] : []),
    ...uncheckedLines(summary, implemented),
    ...unprovenLines(enabled, unproven),
    `next: if these examples are what their names say, ${adoption}`,
  ];
  const name = `the messages look like ${(mappings.accept ?? mappings.prepare) ? 'Paxos' : 'Raft'}, and could be checked for ${[...names, ...enabled.filter((rule) => !unproven.has(rule))].join(', ')}`;
  return [
    ...undecodedChecks(summary),
    {
      name,
      details: details.map(plain),
      isOpen: true,
      proposal: yamlOf(mappings, traffic).join('\n'),
    },
    ...contradictionChecks(proposal),
    ...(conflict === undefined ? [] : [conflictCheck(conflict)]),
  ];
}
