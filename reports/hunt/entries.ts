/** Signatures as lines for a file of known failures. */

import { needsFaults, parseSignature } from '#packages/core/failure-identity';
import { isAnonymousCrash } from '#packages/core/stable-text';
import { plain, plural } from '../kit/text.ts';
import type { FailureRow, SignatureRow } from './types.ts';

export const simplestFirst = <F extends FailureRow>(failures: readonly F[]): F[] =>
  failures.toSorted(
    (a, b) =>
      Number(a.open ?? 0) - Number(b.open ?? 0) ||
      a.faults - b.faults ||
      a.operations - b.operations,
  );

export const logPlaceholder = '<text that only this crash logs>';

export const nearMatchLines = (rows: readonly Pick<SignatureRow, 'nearMatch'>[]): string[] =>
  rows.flatMap(({ nearMatch }) => (nearMatch === undefined ? [] : plain(nearMatch)));

export function entryOf(signature: string, kinds: readonly string[] = []): string {
  if (isAnonymousCrash(signature)) return `${signature} | log: ${logPlaceholder}`;
  return needsFaults(parseSignature(signature)) && kinds.length > 0
    ? `${signature} | fault: ${kinds.join(', ')}`
    : signature;
}

/** Together they mute the tests that the row counts. */
export function entriesOf({ signature, known, faultSets = [[]] }: SignatureRow): string[] {
  if (known !== undefined) return [signature];
  return [...new Set(faultSets.map((kinds) => entryOf(signature, kinds)))];
}

export const seedsText = ({ tests, seeds }: SignatureRow): string =>
  `${tests === 1 ? 'seed' : 'seeds'} ${seeds.join(', ')}${tests > seeds.length ? ', ...' : ''}`;

/** The entries, the first with the row's counts as a comment. */
export function entryLines(row: SignatureRow): string[] {
  const [first, ...others] = entriesOf(row);
  const tests = `${plural(row.tests, 'test')}${others.length > 0 ? ' with this signature' : ''}`;
  const source = row.known === undefined ? '' : `; ${row.known}`;
  return [`${first}  # ${tests}: ${seedsText(row)}${source}`, ...others].map(plain);
}
