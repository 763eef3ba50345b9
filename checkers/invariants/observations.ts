/** What each declared invariant compared in a run, or why it compared nothing. */

import { plain } from 'porcupine-ts/plain';
import { type Excuse, excused, excusesOf } from '#packages/core/excuse';
import { type Miss, missed, type Observation, observed } from '#packages/core/observation';
import { applyOrder, type Fact, invariantName, rules } from './facts.ts';
import type { DeclaredPattern, LogEvent, MessageSummary } from './log-event.ts';
import { isMessageKey, missOfMappings, undecodedTraffic } from './message-observations.ts';
import { ruleObservations } from './rule-observations.ts';

/** The evidence for one invariant. */
export class Tally {
  lines = 0;
  /** How many of them are events from messages. */
  fromMessages = 0;
  /** The lines for which an earlier one with the same key existed. */
  compared = 0;
  /** The lines whose value must not decrease, but holds no integer. */
  withoutOrder = 0;
  /** Why some values have no order. */
  disorder: string | undefined;
  /** Whether values with integers could not be ordered either. */
  hasMixedFormats = false;
  #last: LogEvent | undefined;
  #lastCompared: LogEvent | undefined;
  /** By node, for its log and its messages. */
  readonly #previous = { logged: new Map<string, Fact>(), sent: new Map<string, Fact>() };

  /** The facts of a line arrive together, its leading rank first. */
  add(fact: Fact, isCompared: boolean): void {
    const { event, rule, rank, value } = fact;
    if (isCompared && event !== this.#lastCompared) {
      this.compared += 1;
      this.#lastCompared = event;
    }
    if (event === this.#last) return;
    this.#last = event;
    if (rule.form === 'monotonic' && rank === undefined) {
      this.withoutOrder += 1;
      this.disorder ??= `"${value}" contains no integer`;
      return;
    }
    this.lines += 1;
    if (event.message !== undefined) this.fromMessages += 1;
    if (rank === undefined || this.hasMixedFormats) return;
    const byNode = event.message ? this.#previous.sent : this.#previous.logged;
    const previous = byNode.get(event.node) ?? fact;
    byNode.set(event.node, fact);
    if (previous.rank?.format === rank.format) return;
    if (previous.event.group !== event.group || previous.event.key !== event.key) return;
    this.hasMixedFormats = true;
    this.disorder = `"${previous.value}" and "${value}" cannot be ordered`;
  }
}

export interface Evidence {
  /** By invariant. */
  readonly tallies: ReadonlyMap<string, Tally>;
  /** By event. */
  readonly counts: ReadonlyMap<string, number>;
  /** By node: the kind of fault after which its own lines were not compared. */
  readonly exempt: ReadonlyMap<string, string>;
  /** By invariant or rule, besides those of the rules' tallies. */
  readonly excuses: ReadonlyMap<string, readonly Excuse[]>;
  readonly messages?: MessageSummary | undefined;
  readonly nodes: number;
  /** How many nodes have led. */
  readonly leaders: number;
}

/**
 * Returns a pattern's invariants. Without a list, it has the first rule, which needs no optional
 * group.
 */
function invariantsOf([key, ev, details]: DeclaredPattern): readonly string[] {
  if (details !== undefined) return details.invariants;
  const id = rules.get(ev)?.[0]?.invariant;
  return id ? [invariantName(id)] : key.includes('.') ? [ev] : [];
}

function whyNoLines(all: readonly DeclaredPattern[], { counts, exempt }: Evidence): Miss {
  const ofLogs = all.filter(([key]) => !isMessageKey(key));
  const patterns = ofLogs.length > 0 ? ofLogs : all;
  const fields = patterns.map(([key]) => `events.${key}`).join(' or ');
  const orOptional = `or list ${patterns[0]?.[0]} in events.optional`;
  if (ofLogs.length > 0 && patterns.every(([, ev]) => !counts.has(ev))) {
    const remedy = `compare the pattern with the logs (\`dissent adapter\` does), flush each line, name log files in logs.files, ${orOptional}`;
    return { cause: `no line matched ${fields}`, remedy };
  }
  const [kind] = exempt.values();
  if (kind !== undefined) {
    const cause = `${fields} matched only after a ${kind} fault, which may erase a node's state`;
    return { cause, remedy: 'also test without that fault', isOptional: true };
  }
  if (ofLogs.length === 0) {
    const cause = `the messages of ${fields} carried nothing that the invariant compares`;
    return {
      cause,
      remedy: 'compare the fields with the examples of `dissent adapter --world sim`',
    };
  }
  const cause = `the lines of ${fields} lack a value that the invariant needs`;
  return { cause, remedy: `log and capture every group of the pattern, ${orOptional}` };
}

function observationOf(
  name: string,
  patterns: readonly DeclaredPattern[],
  evidence: Evidence,
): Observation {
  const { lines, fromMessages, compared, withoutOrder, disorder, hasMixedFormats } =
    evidence.tallies.get(name) ?? new Tally();
  const isAlone = evidence.nodes === 1;
  const unmapped = missOfMappings(patterns, evidence.messages);
  const hasOnlyMessages = patterns.every(([key]) => isMessageKey(key));
  if (unmapped && (!isAlone || hasOnlyMessages))
    return missed({ ...unmapped, ...(isAlone && { isOptional: true }) });
  // A single node needs no votes, and neither does the first leader of a cluster that others join.
  const mayBeAbsent = ([key, , details]: DeclaredPattern) =>
    details?.isOptional ||
    (isMessageKey(key) && (isAlone || evidence.messages?.isUnread)) ||
    (key === 'vote' && (isAlone || (details?.isPreset && evidence.leaders < 2)));
  // A miss of `apply` is reported once.
  const isOptional = name === applyOrder || patterns.every(mayBeAbsent);
  const optional = isOptional && ({ isOptional } as const);
  if (disorder !== undefined && (lines === 0 || hasMixedFormats)) {
    const remedy = 'capture a value that begins with a decimal integer, as (7, node-a) does';
    return missed({ cause: plain(disorder), remedy, ...optional });
  }
  if (name === invariantName('I5') && lines > 0 && fromMessages === 0 && compared === 0) {
    const remedy = 'log what every node applies, also after a restart';
    const cause = 'events.apply matched no index twice, so no values were compared';
    return missed({
      cause,
      remedy,
      lacksRepeat: true,
      ...optional,
      ...(isAlone && { isOptional: true }),
    });
  }
  const counts = {
    ...(lines > fromMessages && { 'lines checked': lines - fromMessages }),
    ...(fromMessages > 0 && { 'message events checked': fromMessages }),
    'values compared': compared,
    ...(withoutOrder > 0 && { 'unordered values': withoutOrder }),
  };
  return observed(counts, { ...whyNoLines(patterns, evidence), ...optional });
}

/** By the name that a violation would have. */
export function observationsOf(
  declared: readonly DeclaredPattern[],
  evidence: Evidence,
): Record<string, Observation> {
  // Messages give some events whose invariant needs a further mapping to be tested.
  const logged = [...evidence.tallies].flatMap(([name, one]) => (one.fromMessages > 0 ? [] : name));
  const names = new Set([...declared.flatMap(invariantsOf), ...logged]);
  const ofInvariants = Object.fromEntries(
    [...names].map((name) => {
      const patterns = declared.filter((pattern) => invariantsOf(pattern).includes(name));
      return [name, observationOf(name, patterns, evidence)];
    }),
  );
  const all = {
    ...ofInvariants,
    ...ruleObservations(evidence.messages),
    ...undecodedTraffic(evidence.messages),
  };
  for (const [name, excuses] of evidence.excuses) {
    const own = all[name];
    // An excuse must not hide a miss that makes the run inconclusive.
    if (own && (own.kind === 'observed' || own.isOptional))
      all[name] = excused([...excusesOf(own), ...excuses]);
  }
  return all;
}
