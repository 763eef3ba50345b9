/** A rule is a named, pure function of the records of a run. */

import { quotedError } from '#packages/core/metrics/client-errors';
import type { Stall } from '../../system-kind/stall.ts';
import type { FinalCheck } from '../../system-kind/tolerance.ts';
import type { EvidenceName } from './evidence.ts';
import type { RequestRecord } from './probes.ts';
import type { Records, Traits } from './traits.ts';

/** The input of a rule. */
export interface Evidence extends Records {
  readonly traits: Traits;
}

export interface Violation extends Partial<Pick<Stall, 'fromNs' | 'untilNs' | 'only'>> {
  readonly explanation: string;
  /** Follows the explanation. By default ` after all faults were healed`. */
  readonly when?: string;
  /** Follows that, with its own punctuation. */
  readonly suffix?: string;
  /** Of a safety violation. By default `lost-write`. */
  readonly anomaly?: 'stale-read';
}

/** `idle`: the test was too small to show anything. */
type Consequence =
  | { readonly otherwise: 'liveness failure'; readonly name: Stall['rule'] }
  | { readonly otherwise: 'safety violation' | 'inconclusive' | 'idle'; readonly name: string };

/**
 * A requirement for a pass: its description, its check, and what its violation means for the
 * verdict.
 */
export type Rule = Consequence & {
  /** One sentence of Markdown for the manual. */
  readonly requires: string;
  /** What must be true of a correct system for it to pass, in the same form. */
  readonly assumes: string;
  /** The evidence that it needs beyond the clients' responses. Any one of these suffices. */
  readonly needs?: readonly EvidenceName[];
  /** If given, only tests with one of these can violate it. */
  readonly finalChecks?: readonly FinalCheck[];
  /** Empty if the rule holds. */
  check(evidence: Evidence): readonly Violation[];
};

const subjectOf = ({ f, key }: RequestRecord): string => (key === undefined ? f : `${f} of ${key}`);

/** `write at n1, n2 kept failing with "disk full"`. */
function unservedText(unserved: readonly RequestRecord[]): string {
  const silent = unserved.filter(({ outcome }) => outcome === 'silent');
  if (silent[0] !== undefined) {
    const other = silent[0].error ? ` other than ${quotedError(silent[0].error)}` : '';
    return `there was no response to ${silent.map(({ f, node }) => `${f} at ${node}`).join(', ')}${other}`;
  }
  return [...Map.groupBy(unserved, subjectOf)]
    .map(([subject, same]) => {
      const nodes = same.map(({ node }) => node).join(', ');
      return `${subject} at ${nodes} kept failing with ${quotedError(same[0]?.error)}`;
    })
    .join(', and ');
}

/** One violation for all of these requests, if there are any. */
export const violationBy = (unserved: readonly RequestRecord[], suffix = ''): Violation[] =>
  unserved.length === 0
    ? []
    : [
        {
          explanation: unservedText(unserved),
          suffix,
          fromNs: Math.min(...unserved.map(({ fromNs }) => fromNs)),
          untilNs: Math.max(...unserved.map(({ untilNs }) => untilNs)),
          only: unserved.some(({ isRead }) => isRead) ? undefined : 'writes',
        },
      ];
