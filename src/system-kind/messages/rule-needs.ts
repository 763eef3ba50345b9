/** Which protocol rules a mapping enables, and what it lacks for the others. */

import { paxosRules, raftRules } from '#checkers/protocol/all';
import type { RuleDescription } from '#checkers/protocol/rule';
import { isPaxos } from '#checkers/protocol/step';
import { memoizedByIdentity } from '#packages/core/memoized';
import type { Miss } from '#packages/core/observation';
import { isOfLog, type Mapped } from './mapping.ts';

/** A mapping of `appended` that only reads the term may also match rejections. */
export function matchesOnlySuccess({ kind, mapping }: Mapped, all: readonly Mapped[]): boolean {
  const { type, when, index } = mapping;
  if (kind !== 'appended') return true;
  if (Object.values(when ?? {}).some((value) => typeof value === 'boolean')) return true;
  return Boolean((type ?? when) && (index ?? all.some((one) => one.kind === 'rejected')));
}

function lacking(needs: readonly string[], all: readonly Mapped[]): string[] {
  const has = (need: string): boolean => {
    const [kind, field] = need.split('.');
    const hasField = (one: Mapped): boolean =>
      field === 'when' ? matchesOnlySuccess(one, all) : !field || Object(one.mapping)[field];
    return all.some((one) => one.kind === kind && hasField(one));
  };
  return needs.filter((need) => !need.split('|').some(has));
}

function rulesFor(all: readonly Mapped[]): RuleDescription[] {
  return [
    ...(all.some(({ kind }) => !isPaxos(kind)) ? raftRules : []),
    ...(all.some(({ kind }) => isPaxos(kind)) ? paxosRules : []),
  ].filter(({ appliesWith = [] }) => lacking(appliesWith, all).length === 0);
}

const enabledRules = memoizedByIdentity((all: readonly Mapped[]) =>
  rulesFor(all)
    .filter((rule) => lacking(rule.needs, all).length === 0)
    .map(({ name }) => name),
);

export const checkedRules = (all: readonly Mapped[], skipped: readonly string[] = []): string[] =>
  enabledRules(all).filter((name) => !skipped.includes(name));

/** The rules of Raft that need a field of the log. */
export const rulesOfLog = (): string[] =>
  raftRules
    .filter(({ needs }) => needs.some((need) => isOfLog(need.split('.')[1] ?? '')))
    .map(({ name }) => name);

/** The rules that are blind if no acknowledgement tells which entries it covers. */
export function unplacedRules(): Record<string, Miss> {
  const miss = {
    cause: 'no `appended` had an index, or was paired with its request',
    remedy: 'map `appended.index`, or declare events.pairing (docs/protocol-rules.md)',
  };
  const blind = raftRules.filter(({ needs }) => needs.includes('appended.when'));
  return Object.fromEntries(blind.map(({ name }) => [name, miss]));
}

/** By rule. */
export function uncheckedRules(
  all: readonly Mapped[],
  skipped: readonly string[] = [],
): Record<string, Miss> {
  const misses = rulesFor(all).flatMap((rule): [string, Miss][] => {
    if (skipped.includes(rule.name))
      return [[rule.name, { cause: 'events.skipRules lists it', remedy: 'remove it from there' }]];
    const fields = lacking(rule.needs, all).join(', ').replaceAll('|', ' or ');
    // An unconfirmed mapping is already in the adapter, where its usual messages are not optional.
    const [subject, action] =
      all[0]?.isInferred && all.every(({ isOptional }) => isOptional)
        ? ['the inferred mapping', 'run `dissent adapter --save-mapping`, and extend']
        : ['events.messages', 'extend'];
    const remedy = `${action} the mapping (docs/protocol-rules.md)`;
    return fields ? [[rule.name, { cause: `${subject} lacks ${fields}`, remedy }]] : [];
  });
  return Object.fromEntries(misses);
}
