/** What a checker, an invariant or a fault observed in a run: the evidence that it was tested. */

import type { Excuse } from './excuse.ts';

/** Why nothing was observed. Both texts are clauses: lower case, without a full stop. */
export interface Miss {
  /** Such as `no line matched events.vote`. */
  readonly cause: string;
  /** What the user should change. */
  readonly remedy: string;
  /**
   * A sound set-up may observe nothing: the event is rare, or the system is in memory by design.
   * The miss is reported, but does not make a run inconclusive.
   */
  readonly isOptional?: true;
  /** Another attempt may well succeed, as when a fault fell between two writes. */
  readonly mayBeChance?: true;
  /** Traffic bypassed the proxies, so network namespaces may reach it. */
  readonly isBypassed?: true;
  /** The lines were read, and only a second value to compare with was missing. */
  readonly lacksRepeat?: true;
  /** What set aside a violation or a test. No other test makes up for that. */
  readonly excuses?: readonly Excuse[];
}

/**
 * Amounts by a fixed plural label, such as `{ 'votes compared': 12 }`. Equal labels are summed over
 * the injections of a run and the tests of a hunt.
 */
export type Counts = Readonly<Record<string, number>>;

/** It is stored as JSON. */
export type Observation =
  { readonly kind: 'observed'; readonly counts: Counts } | ({ readonly kind: 'missed' } & Miss);

/** The remedy of a check that does not concern a system. */
export const notApplicable = 'this check does not apply';

/** Begins the remedy of a situation that a longer hunt reaches by itself. */
export const moreTests = 'run more tests';

export const missed = (miss: Miss): Observation => ({ kind: 'missed', ...miss });

/** A count of zero is no evidence, so every caller must say what it would mean. */
export const observed = (counts: Counts, ifNone: Miss): Observation =>
  Object.values(counts).some((count) => count > 0) ? { kind: 'observed', counts } : missed(ifNone);

/** For values from a file or a plug-in. */
export function isObservation(value: unknown): value is Observation {
  const { kind, counts, cause, remedy } = Object(value);
  if (kind === 'missed') return typeof cause === 'string' && typeof remedy === 'string';
  const amounts = Object.values<number>(Object(counts));
  return kind === 'observed' && amounts.every(Number.isFinite) && amounts.some((one) => one > 0);
}
