/**
 * What a logged event states. Every invariant over logs has one of two forms: a key has one value,
 * or its value never decreases. Neither can be violated by a missing or repeated line.
 */

import { catalogue, type InvariantId } from '#packages/core/invariant-catalogue';
import { getOrCreate } from '#packages/core/maps';
import { memoized } from '#packages/core/memoized';
import type { LogEvent, Matched, Scope } from './log-event.ts';
import { precedes, type Rank, ranksOf } from './rank.ts';

export const invariantName: (id: InvariantId) => string = memoized(
  (id) => `${id} ${catalogue[id as InvariantId].name}`,
);

/** Entries that are applied out of order often go on to violate `state-machine-safety`. */
export const applyOrder = invariantName('I7');

export interface Rule {
  /** Omitted for a custom invariant. */
  readonly invariant?: InvariantId;
  readonly form: 'unique' | 'monotonic';
  readonly per: Scope;
  /** The fields of the key. One that an event lacks is a value of its own, unless it is needed. */
  readonly key: readonly ('ballot' | 'index' | 'key' | 'entryTerm')[];
  readonly value: 'ballot' | 'candidate' | 'index' | 'node' | 'value' | 'entryTerm';
  /** The fields without which an event states nothing. */
  readonly needs: readonly ('ballot' | 'index' | 'candidate' | 'value')[];
  /** Compares with the values of this other event, and adds none to them. */
  readonly against?: string;
  /** Compares with the values of this other event, and adds its own. */
  readonly among?: string;
  /** Default: every earlier event binds every later one. */
  binds?(earlier: LogEvent, later: LogEvent): boolean;
  /** Default: to every event that has what it needs. */
  appliesTo?(event: Matched): boolean;
  explain(earlier: LogEvent, later: LogEvent): string;
}

const valueText = ({ value }: LogEvent): string => (value === '' ? 'an empty value' : `${value}`);

const agreement = (invariant: InvariantId, verb: string, place: string): Rule => ({
  invariant,
  form: 'unique',
  per: 'cluster',
  key: ['index'],
  value: 'value',
  needs: ['index', 'value'],
  explain: (a, b) =>
    `${a.node} ${verb} ${valueText(a)} ${place} ${a.index}, and ${b.node} ${verb} ${valueText(b)}`,
});

const ballotsGrow = { form: 'monotonic', per: 'node', value: 'ballot', needs: ['ballot'] } as const;

const keepsPromise = (key: Rule['key']): Rule => ({
  ...ballotsGrow,
  invariant: 'I26',
  key,
  against: 'promised',
  explain: (a, b) => `${b.node} accepted in ballot ${b.ballot} after it promised ${a.ballot}`,
});

const inTerm = ({ ev, ballot }: LogEvent): string =>
  `${ev === 'voteGranted' ? 'voted' : 'responded'} in term ${ballot}`;

const termsGrow: Rule = {
  ...ballotsGrow,
  invariant: 'I8',
  key: [],
  among: 'voteGranted',
  explain: (a, b) => `${a.node} ${inTerm(b)} after it ${inTerm(a)}`,
};

const oneValuePerBallot: Rule = {
  invariant: 'I27',
  form: 'unique',
  per: 'cluster',
  key: ['ballot', 'index'],
  value: 'value',
  needs: ['ballot', 'index', 'value'],
  explain: (a, b) =>
    `${a.node} ${a.ev} ${a.value} and ${b.node} ${b.ev} ${b.value} for slot ${a.index} in ballot ${a.ballot}`,
};

/** By event. */
export const rules: ReadonlyMap<string, readonly Rule[]> = new Map(
  Object.entries<readonly Rule[]>({
    becomeLeader: [
      {
        invariant: 'I1',
        form: 'unique',
        per: 'cluster',
        key: ['ballot'],
        value: 'node',
        needs: ['ballot'],
        explain: (a, b) => `${a.node} and ${b.node} both became leader in term ${a.ballot}`,
      },
    ],
    voteGranted: [
      {
        invariant: 'I26',
        form: 'unique',
        per: 'node',
        key: ['ballot'],
        value: 'candidate',
        needs: ['ballot', 'candidate'],
        explain: (a, b) =>
          `${a.node} voted for both ${a.candidate} and ${b.candidate} in term ${a.ballot}`,
      },
      termsGrow,
    ],
    apply: [
      agreement('I5', 'applied', 'at index'),
      {
        invariant: 'I7',
        form: 'monotonic',
        per: 'process',
        key: [],
        value: 'index',
        needs: ['index'],
        // An index such as `n2.7` is no position in one log.
        appliesTo: ({ isOrdered = true, index = '' }) => isOrdered && !/\D/.test(index),
        explain: (a, b) =>
          `${a.node} applied index ${b.index} after index ${a.index}, without a restart`,
      },
    ],
    promised: [
      {
        ...ballotsGrow,
        invariant: 'I8',
        key: ['index'],
        explain: (a, b) => `${a.node} promised ballot ${b.ballot} after it promised ${a.ballot}`,
      },
    ],
    // A promise covers all slots, or names one.
    accepted: [
      keepsPromise([]),
      keepsPromise(['index']),
      {
        ...ballotsGrow,
        invariant: 'I26',
        key: ['index'],
        explain: (a, b) =>
          `${a.node} accepted in ballot ${b.ballot} after it accepted in ${a.ballot}`,
      },
      oneValuePerBallot,
    ],
    chosen: [agreement('I24', 'decided', 'for slot')],
  }),
);

const oneTermPerIndex = {
  form: 'unique',
  per: 'cluster',
  key: ['index'],
  value: 'entryTerm',
  needs: ['index'],
} as const;

/** For what only messages tell. */
const messageRules: ReadonlyMap<string, readonly Rule[]> = new Map(
  Object.entries<readonly Rule[]>({
    termReported: [termsGrow],
    proposed: [oneValuePerBallot],
    entrySent: [
      {
        invariant: 'I3',
        form: 'unique',
        per: 'cluster',
        key: ['index', 'entryTerm'],
        value: 'value',
        needs: ['value'],
        explain: (a, b) =>
          `${a.node} sent one entry for index ${a.index} and term ${a.entryTerm}, and ${b.node} sent another`,
      },
      {
        ...oneTermPerIndex,
        invariant: 'I4',
        against: 'commit',
        // A deposed leader may go on sending entries that were never committed.
        binds: (a, b) => precedes(a.ballot ?? '', b.ballot ?? ''),
        explain: (a, b) =>
          `${a.node} committed an entry of term ${a.entryTerm} at index ${a.index}, but ${b.node} leads term ${b.ballot} with one of term ${b.entryTerm} there`,
      },
    ],
    commit: [
      {
        ...oneTermPerIndex,
        invariant: 'I5',
        explain: (a, b) =>
          `${a.node} committed an entry of term ${a.entryTerm} at index ${a.index}, and ${b.node} committed one of term ${b.entryTerm}`,
      },
    ],
  }),
);

function explainCustom(a: LogEvent, b: LogEvent): string {
  const what = a.key === undefined ? a.ev : `${a.ev} of ${a.key}`;
  return a.rule === 'unique'
    ? `${what} was ${a.value} at ${a.node}, and then ${b.value} at ${b.node}`
    : `${what} decreased from ${a.value} at ${a.node} to ${b.value} at ${b.node}`;
}

function rulesOf(event: LogEvent): readonly Rule[] {
  const { ev, rule: form, message } = event;
  if (form === undefined) return (message && messageRules.get(ev)) ?? rules.get(ev) ?? [];
  const { per = 'cluster' } = event;
  const rule: Rule = {
    form,
    per,
    key: ['key'],
    value: 'value',
    needs: ['value'],
    explain: explainCustom,
  };
  // The lines of one process are in order even where their times cannot tell.
  return form === 'monotonic' && per === 'cluster' ? [rule, { ...rule, per: 'process' }] : [rule];
}

export interface Fact {
  readonly rule: Rule;
  readonly event: LogEvent;
  readonly key: string;
  readonly value: string;
  /** Of a value that must not decrease. Undefined if it holds no integer. */
  readonly rank: Rank | undefined;
}

/**
 * By event. Short keys are much faster to build and to hash, so they have these in place of names.
 */
const eventNumbers = new Map<string, number>();

function keyOf(rule: Rule, event: LogEvent, rank: Rank | undefined): string {
  const name = rule.against ?? rule.among ?? event.ev;
  const number = getOrCreate(eventNumbers, name, () => eventNumbers.size);
  // Logs and messages may spell the same node, ballot or value differently.
  let key = `${number}${event.message ? 's' : 'l'}${rank?.format ?? ''}\n${event.group ?? ''}`;
  // A missing field equals an empty key: a promise without a slot covers all slots.
  if (rule.key.length === 0) key += '\n';
  for (const field of rule.key) key += `\n${event[field] ?? ''}`;
  return key;
}

function states(event: LogEvent, rule: Rule): boolean {
  for (const field of rule.needs) if (event[field] === undefined) return false;
  return rule.appliesTo?.(event) ?? true;
}

const noRank = [undefined];

export function factsOf(event: LogEvent): Fact[] {
  const facts: Fact[] = [];
  for (const rule of rulesOf(event)) {
    if (!states(event, rule)) continue;
    const value = event[rule.value] ?? '';
    const ranks = rule.form === 'monotonic' ? ranksOf(value) : noRank;
    for (const rank of ranks.length > 0 ? ranks : noRank)
      facts.push({ rule, event, key: keyOf(rule, event, rank), value, rank });
  }
  return facts;
}
