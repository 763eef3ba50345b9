/**
 * Proves that a mapping enables a rule: edits the recorded messages so that they violate it, and
 * sees whether it fires.
 */

import type { Step } from '#checkers/protocol/step';
import { excuseText } from '#packages/core/excuse';
import type { FieldRole, Mapped, MessageKey } from '../../../system-kind/messages/mapping.ts';
import { type Match, MessageReader } from '../../../system-kind/messages/reader.ts';
import { checkedRules } from '../../../system-kind/messages/rule-needs.ts';
import {
  addendsOf,
  integerOf,
  opened,
  stepsOf,
  valueAt,
} from '../../../system-kind/messages/values.ts';
import { withoutBatches } from './batches.ts';
import { type Recorded, replay } from './recording.ts';

/** What to do with a matched message. Undefined keeps it. */
type Edit = (
  match: Match,
) => { label?: string; fields: unknown; isLost?: true } | 'lost' | 'omitted' | undefined;

/** Some edits depend on the whole run. */
type EditsOf = (steps: readonly Step[], all: readonly Mapped[]) => readonly Edit[];

function withValue(root: unknown, [step, ...rest]: readonly string[], value: unknown): unknown {
  if (step === undefined) return value;
  const parent: Record<string, unknown> = Object(opened(root));
  const copy = Array.isArray(parent) ? [...parent] : { ...parent };
  return Object.assign(copy, { [step]: withValue(parent[step], rest, value) });
}

type Changes = Partial<Record<FieldRole, (value: unknown) => unknown>>;

function changed({ mapping }: Mapped, root: unknown, changes: Changes): unknown {
  let fields = root;
  for (const [role, change] of Object.entries(changes)) {
    for (const path of [mapping[role as FieldRole] ?? []].flat()) {
      const steps = stepsOf(addendsOf(path)[0] ?? path);
      fields = withValue(fields, steps, change(valueAt(fields, steps)));
    }
  }
  return fields;
}

const changing =
  (kind: MessageKey, changes: Changes): Edit =>
  ({ step, mapped, fields }) =>
    step.kind === kind ? { fields: changed(mapped, fields, changes) } : undefined;

const losing =
  (kind: MessageKey): Edit =>
  ({ step }) =>
    step.kind === kind ? 'lost' : undefined;

const adding = (amount: number) => (value: unknown) => (integerOf(value) ?? 0) + amount;

const emptyLog = changing('requestVote', { lastIndex: () => 0, lastTerm: () => 0 });

/** No follower is sent one entry, but they acknowledge the later ones. */
const skippedEntry: EditsOf = (steps) => {
  const ends = steps.flatMap(({ kind, prevIndex, lastIndex = 0 }) =>
    kind === 'appendEntries' && lastIndex > (prevIndex ?? Infinity) ? lastIndex : [],
  );
  return [0.1, 0.5].map((share): Edit => {
    const index = ends[Math.ceil(share * ends.length)] ?? Infinity;
    return ({ step }) => {
      const { kind, prevIndex = Infinity, lastIndex = 0 } = step.request ?? step;
      return kind === 'appendEntries' && prevIndex < index && index <= lastIndex
        ? 'omitted'
        : undefined;
    };
  });
};

/** Every third acknowledgement becomes a rejection. */
const falseRejection: EditsOf = (_, all) =>
  all
    .filter(({ kind }) => kind === 'rejected')
    .map(({ mapping: { type, when = {} } }): Edit => {
      let count = 0;
      return ({ step, fields }) => {
        if (step.kind !== 'appended' || ++count % 3 > 0) return undefined;
        const denied = Object.entries(when).reduce(
          (root, [path, value]) => withValue(root, stepsOf(path), value),
          fields,
        );
        return { label: type ?? step.label, fields: denied };
      };
    });

/** Later leaders replicate only entries of the previous term. */
const oldEntries: EditsOf = (steps) => [
  ({ step, mapped, fields }) => {
    const term = Number(step.ballot);
    const first = steps.find(({ kind }) => kind === 'appendEntries');
    if (step.kind !== 'appendEntries' || step.ballot === first?.ballot) return undefined;
    const earlier = (value: unknown): unknown => (integerOf(value) === term ? term - 1 : value);
    const entries = (list: unknown): unknown =>
      [opened(list) || []].flat().map((one) => changed(mapped, one, { entryTerm: earlier }));
    return { fields: changed(mapped, fields, { prevTerm: earlier, entries }) };
  },
];

/** Nothing is known to be chosen, and promises report no acceptance. */
const blankPromise: Edit = (match) => {
  const { kind } = match.step;
  if (kind === 'decide') return 'omitted';
  if (kind === 'accepted') return 'lost';
  return changing('promise', { acceptedBallot: () => 0, entries: () => [] })(match);
};

/** A promise may also tell of an acceptance, so duelling proposers need an edit that loses both. */
const withLostPromises =
  (edit: Edit): Edit =>
  (match) =>
    match.step.kind === 'promise'
      ? { fields: match.fields, ...Object(edit(match)), isLost: true }
      : edit(match);

const ownValue: Edit = (match) => changing('accept', { value: () => match.step.ballot })(match);

/** By rule: the edits of which any must violate it, and what the run needs for them. */
const proofs: Readonly<Record<string, readonly [EditsOf, needs: string]>> = {
  'election-quorum': [() => [losing('vote')], 'an election'],
  'up-to-date-vote': [() => [emptyLog], 'a vote of a node that had acknowledged entries'],
  'candidate-log': [
    () => [changing('requestVote', { lastIndex: adding(1e6) })],
    'a candidate with entries',
  ],
  'contiguous-entries': [() => [changing('appendEntries', { prevIndex: adding(2) })], 'entries'],
  'acknowledged-match': [skippedEntry, 'acknowledged entries'],
  'acknowledged-durable': [
    (steps, all) => [emptyLog, ...falseRejection(steps, all)],
    'a candidate or a rejection after acknowledged entries',
  ],
  'commit-quorum': [() => [losing('appended')], 'an election and then a commit'],
  'commit-own-term': [oldEntries, 'a commit by a second leader'],
  'commit-within-match': [() => [losing('appended')], 'a commit'],
  'complete-promise': [
    () => [withLostPromises(blankPromise)],
    'a promise for a slot with an acceptance',
  ],
  'proposal-quorum': [() => [losing('promise')], 'a proposal after a first phase'],
  'highest-value': [() => [ownValue], 'a proposal that repeats a reported value'],
  'decision-quorum': [
    () => [losing('accepted'), withLostPromises(losing('accepted'))],
    'a decision',
  ],
};

/** Undefined if the rule fires, and otherwise the excuses that it had instead. */
function excusesUnder(
  rule: string,
  edit: Edit,
  mapped: readonly Mapped[],
  matches: ReadonlyMap<Recorded, Match | undefined>,
): string[] | undefined {
  let hasFired = false;
  const skipRules = checkedRules(mapped).filter((name) => name !== rule);
  const reader = new MessageReader(
    mapped,
    (_, { violation }) => {
      hasFired ||= violation?.rule === rule;
    },
    // Whether quorums may be flexible does not depend on the mapping.
    { skipRules, toleratesMinority: true },
  );
  replay(matches.keys(), reader, (one) => {
    const match = matches.get(one);
    const result = hasFired ? 'omitted' : match && edit(match);
    if (result === 'omitted') return undefined;
    if (result === 'lost') return { isLost: true };
    // The fields of a preset's match lack the envelope that named its type.
    return match && result ? { label: match.step.label, ...result } : {};
  });
  return hasFired ? undefined : (reader.summary([]).rules?.[rule]?.excuses ?? []).map(excuseText);
}

/**
 * Edits the recorded messages to violate each rule that the mapping has the fields for. Returns the
 * rules that no edit made fire, each with the reason.
 */
export function unprovenRules(
  mapped: readonly Mapped[],
  messages: readonly Recorded[],
): Map<string, string> {
  const matches = new Map<Recorded, Match | undefined>();
  let current: Recorded;
  const reader = new MessageReader(mapped, () => undefined, {
    onMatch: (match) => matches.set(current, match),
  });
  replay(withoutBatches(messages, mapped[0]?.traffic.batch), reader, (one) => {
    current = one;
    matches.set(one, undefined);
    return {};
  });
  const steps = [...matches.values()].flatMap((match) => match?.step ?? []);
  const unproven = new Map<string, string>();
  for (const rule of checkedRules(mapped)) {
    const [editsOf, needs] = proofs[rule] as (typeof proofs)[string];
    const excuses: string[] = [];
    const hasFired = editsOf(steps, mapped).some((edit) => {
      const found = excusesUnder(rule, edit, mapped, matches);
      excuses.push(...(found ?? []));
      return found === undefined;
    });
    if (!hasFired) unproven.set(rule, excuses[0] ?? `this run lacked ${needs}`);
  }
  return unproven;
}
