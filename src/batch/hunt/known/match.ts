/**
 * Marks the failures of a run that a list of known failures mutes, so that a hunt continues past
 * them. A run may have several failures, each called a symptom, and a signature is the text that
 * identifies one across runs. A known failure never hides a new one of the same run.
 */

import { logsInFolder } from '#checkers/log-pattern';
import { withoutInvariantId } from '#packages/core/invariant-catalogue';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { isAnonymousCrash } from '#packages/core/stable-text';
import { eventsInHistory } from '#reports/run/history-events';
import type { FinishedRun } from '../../../run/analyze/check.ts';
import { failedWith } from '../../../run/analyze/signature.ts';
import { type Symptom, symptomsIn, type Verdict } from '../../../run/analyze/verdict.ts';
import { confirming } from '../../../run/leads.ts';

/** The conditions that can restrict a known failure. */
export const conditionNames = [
  'system',
  'version',
  'nodes',
  'workload',
  'fault',
  'log',
  'disk',
] as const;
export type ConditionName = (typeof conditionNames)[number];

/**
 * A failure that a hunt mutes. It is plain data, so that it can be sent to workers. In its
 * patterns, `*` stands for any text.
 */
export interface KnownFailure {
  /** Where the entry comes from: a file and line, or the name of a published finding. */
  readonly source: string;
  readonly signature: string;
  /** The conditions that must all hold for a run. */
  readonly conditions: readonly (readonly [ConditionName, pattern: string])[];
}

/**
 * Whether the whole text matches a pattern in which `*` stands for any text. It uses no regular
 * expression, which could backtrack for long.
 */
export function fits(pattern: string, text: string): boolean {
  const [first = '', ...parts] = pattern.split('*');
  const last = parts.pop();
  if (last === undefined) return text === first;
  let at = first.length;
  for (const part of parts) {
    const found = text.indexOf(part, at);
    if (found < 0) return false;
    at = found + part.length;
  }
  return text.startsWith(first) && text.slice(at).endsWith(last);
}

/** Whether a line of some node's log contains the pattern. */
export async function hasLogged(
  { folder, logs = logsInFolder(folder) }: FinishedRun,
  pattern: string,
): Promise<boolean> {
  const [start = ''] = pattern.split('*');
  let isFound = false;
  for (const log of logs.values()) {
    await log((text) => {
      isFound ||= text.includes(start) && fits(`*${pattern}*`, text);
      return !isFound;
    });
  }
  return isFound;
}

/** Matches a condition such as `<= 3.5.1`, and captures the version. */
export const versionBound = /^<= ?(\d+(?:\.\d+)+)$/;

function fitsVersion(pattern: string, version: string): boolean {
  const release = /\d+(?:\.\d+)+/.exec(version)?.[0] ?? '';
  const [, bound] = versionBound.exec(pattern) ?? [];
  if (bound === undefined) return fits(pattern, version) || fits(pattern, release);
  // A Go pseudo-version never matches a bound, because its number may be far below that of the
  // commit's branch.
  const isRelease = release !== '' && !/\d{14}-[\da-f]{12}/.test(version);
  return isRelease && release.localeCompare(bound, 'en', { numeric: true }) <= 0;
}

/** A finished run. `version` is the server's version, for a run that has no folder. */
type Run = FinishedRun & { readonly version?: string | undefined };

/**
 * Returns the pattern itself and each of its comma-separated parts. A test has one system, version,
 * workload and size, so a list of them means any of them.
 */
export const alternativesOf = (pattern: string): readonly string[] => [
  pattern,
  ...pattern.split(/ *, */),
];

const fitsAny = (pattern: string, text: string): boolean =>
  alternativesOf(pattern).some((one) => fits(one, text));

const holds: Record<ConditionName, (run: Run, pattern: string) => boolean | Promise<boolean>> = {
  system: ({ spec }, pattern) => fitsAny(pattern, spec.system),
  nodes: ({ spec }, pattern) => fitsAny(pattern, String(spec.nodes)),
  workload: ({ spec }, pattern) => fitsAny(pattern, spec.workload),
  version: ({ circumstances, version = circumstances?.version ?? '' }, pattern) =>
    alternativesOf(pattern).some((one) => fitsVersion(one, version)),
  fault: ({ history }, pattern) =>
    faultWindowsOf(history).some(
      ({ kind, outcome }) => outcome.kind === 'installed' && fits(pattern, kind),
    ),
  log: hasLogged,
  disk: ({ history }, pattern) =>
    eventsInHistory(history, []).some(
      ({ kind, text }) => kind === 'disk' && fits(`*${pattern}*`, text),
    ),
};

/**
 * Whether a known failure requires a specific log line, disk call or fault. The other conditions
 * describe the test, and hold for any bug that it shows.
 */
export const namesCause = ({ conditions }: KnownFailure): boolean =>
  conditions.some(
    ([name, pattern]) => ['log', 'disk', 'fault'].includes(name) && /[^*\s]/.test(pattern),
  );

/**
 * Returns the spellings of the symptom's signature that the entry may match. A crash without a
 * message or a place is matched only by an entry that names its cause.
 */
function signatureFormsOf(
  { signature, broaderSignature = signature }: Symptom,
  entry: KnownFailure,
): string[] {
  const withoutId = signature.replace(/(?<=^invariant: ).*/, withoutInvariantId);
  return [signature, withoutId, broaderSignature].filter(
    (one) => namesCause(entry) || !isAnonymousCrash(one),
  );
}

const maxTypoLength = 2;

/** Whether the pattern would fit but for case, numbers, punctuation, a missing end or one typo. */
function nearlyFits(pattern: string, text: string): boolean {
  const lettersOf = (one: string): string => one.toLowerCase().replace(/[^\p{L}*]/gu, '');
  const [wanted, found] = [lettersOf(pattern), lettersOf(text)];
  if (fits(`${wanted}*`, found)) return true;
  if (Math.abs(wanted.length - found.length) > maxTypoLength) return false;
  const typoAt = wanted.split('').findIndex((letter, i) => letter !== found[i]);
  return found.endsWith(wanted.slice(typoAt + maxTypoLength));
}

/**
 * Returns how the entry differs from the symptom: an empty list if it matches, and one difference
 * if it nearly matches. Returns undefined if they differ more than that.
 */
async function mismatches(
  entry: KnownFailure,
  symptom: Symptom,
  run: Run,
): Promise<readonly string[] | undefined> {
  const forms = signatureFormsOf(symptom, entry);
  const isSame = forms.some((one) => fits(entry.signature, one));
  if (!isSame && !forms.some((one) => nearlyFits(entry.signature, one))) return undefined;
  const found = isSame ? [] : [`it says "${entry.signature}"`];
  for (const [name, pattern] of entry.conditions) {
    if (await holds[name](run, pattern)) continue;
    if (found.length > 0) return undefined;
    found.push(`"${name}: ${pattern}" did not hold`);
  }
  return found;
}

/**
 * Returns the symptom with the source of the first entry that mutes it (`known`), or else with a
 * note on an entry that nearly does (`nearMatch`).
 */
async function markIfKnown(
  symptom: Symptom,
  run: Run,
  known: readonly KnownFailure[],
): Promise<Symptom> {
  let nearMatch: string | undefined;
  for (const entry of known) {
    const found = await mismatches(entry, symptom, run);
    if (found?.length === 0) return { ...symptom, known: entry.source };
    if (found)
      nearMatch ??= `${entry.source} nearly matches "${symptom.signature}", but ${found[0]}`;
  }
  return { ...symptom, ...(nearMatch && { nearMatch }) };
}

/**
 * Marks each failure of the verdict that is known. The verdict then names the first that is new, if
 * any.
 */
export async function withKnown(
  verdict: Verdict,
  run: Run,
  known: readonly KnownFailure[] = [],
): Promise<Verdict> {
  if (known.length === 0) return verdict;
  // Leads are violated protocol rules without visible harm, which leave a test inconclusive. If all
  // are known, they count as known failures instead.
  if (verdict.kind === 'undecided' && verdict.leads) {
    const all = await Promise.all(verdict.leads.map((one) => markIfKnown(one, run, known)));
    const leads = all.filter((one) => one.known === undefined);
    return leads.length > 0
      ? { ...verdict, leads }
      : confirming({ ...verdict, leads: all }, () => true);
  }
  const symptoms = await Promise.all(
    symptomsIn(verdict).map((one) => markIfKnown(one, run, known)),
  );
  const first = symptoms.find((one) => one.known === undefined) ?? symptoms[0];
  return first === undefined ? verdict : { ...verdict, ...failedWith(first, symptoms) };
}

/**
 * Whether any known failure is a checker's anomaly. A test must then continue past an anomaly, to
 * show the failures that are new.
 */
export const mutesAnomalies = (known: readonly KnownFailure[]): boolean =>
  known.some(({ signature }) => signature.startsWith('checker'));

/** Whether any known failure is a liveness failure. */
export const mutesStalls = (known: readonly KnownFailure[]): boolean =>
  known.some(({ signature }) => signature.startsWith('liveness'));

/** Returns the failures of a verdict that are not known failures. */
export const newSymptoms = (verdict: Verdict): readonly Symptom[] =>
  symptomsIn(verdict).filter(({ known }) => known === undefined);

/**
 * Returns the outcome with the failure of this signature as its main failure. Returns undefined if
 * it has no such failure, or if that failure is known.
 */
export function showing<O extends { readonly verdict: Verdict }>(
  signature: string | undefined,
  outcome: O,
): O | undefined {
  const all = symptomsIn(outcome.verdict);
  const found = all.find((one) => one.signature === signature && one.known === undefined);
  if (found === undefined) return undefined;
  return found === all[0] ? outcome : { ...outcome, verdict: failedWith(found, all) };
}
