/** Renders a run as junit.xml for CI. */

import type { CheckResult } from '#checkers/checker';
import { type Claim, isMissed } from '#packages/core/claim';
import { claimTitle, evidenceText } from '../kit/claim-text.ts';
import { firingInWords } from '../kit/fault-sentence.ts';
import { escapeMarkup, printableLines } from '../kit/text.ts';
import { reasonWithCulprit } from '../verdict/culprit.ts';
import { headlineText } from '../verdict/headline.ts';
import { stepText } from '../verdict/steps.ts';
import { verdictOf } from '../verdict/verdict.ts';
import type { Results } from './results.ts';

export type Case = Outcome & {
  /** How long it took; omitted: too short to measure. */
  readonly timeMs?: number;
};

type Outcome =
  | { readonly kind: 'passed'; readonly name: string }
  /** A finding about the system. */
  | {
      readonly kind: 'failure';
      readonly name: string;
      readonly message: string;
      readonly text: string;
    }
  /** An error is inconclusive, which also fails the build. */
  | {
      readonly kind: 'error' | 'skipped';
      readonly name: string;
      readonly message: string;
      readonly text: string;
    };

function claimCase(name: string, claim: Claim | undefined): Case {
  if (claim?.observation.kind !== 'missed') return { kind: 'passed', name };
  const { cause, remedy, isOptional } = claim.observation;
  return { kind: isOptional ? 'skipped' : 'error', name, message: cause, text: remedy };
}

/** Only the untested ones: a tested invariant may have been violated, which its checker reports. */
const missedCases = ({ claims = [] }: Results): Case[] =>
  claims
    .filter((claim) => claim.kind !== 'checker' && isMissed(claim))
    .map((claim) => claimCase(claimTitle(claim), claim));

function checkerCase(name: string, result: CheckResult, results: Results): Case {
  const claim = results.claims?.find((one) => one.kind === 'checker' && one.name === name);
  if (result.valid === true) return claimCase(name, claim);
  const message = reasonWithCulprit(result, results);
  const text = (result.anomalies ?? [])
    .map((one) => `${one.name}: ${one.explanation}`)
    .join('\n\n');
  return { kind: result.valid === false ? 'failure' : 'error', name, message, text };
}

/**
 * Fails if the cluster did not recover, and is inconclusive if recovery from some fault was not
 * observed.
 */
function livenessCase(results: Results): Case {
  const name = 'liveness';
  if (verdictOf(results).kind === 'not-recovered') {
    const message = results.reasons[0] ?? 'the system did not recover';
    return { kind: 'failure', name, message, text: results.reasons.join('\n') };
  }
  const open = results.faults.filter(
    ({ outcome, recoveryMs }) => outcome.kind === 'installed' && recoveryMs === null,
  );
  if (open.length === 0) return { kind: 'passed', name };
  const text = open.map(firingInWords).join('\n');
  return { kind: 'error', name, message: 'not every node was seen to recover', text };
}

/**
 * The whole run: red whenever its exit code is not 0, also for reasons that belong to no checker.
 */
function verdictCase(results: Results): Case {
  const verdict = verdictOf(results);
  const { kind, why } = verdict;
  if (kind === 'valid') return { kind: 'passed', name: 'verdict' };
  const found = kind === 'unknown' ? 'error' : 'failure';
  return {
    kind: found,
    name: 'verdict',
    message: headlineText(verdict),
    text: [...why, ...(results.evidence?.steps ?? []).map(stepText)].join('\n'),
  };
}

/** Line breaks stay; everything else that is invisible becomes visible. */
const safe = (text: string): string => escapeMarkup(printableLines(text).join('\n'));

/** Parsers read a missing `time` as NaN, so it is always written. */
const seconds = (ms = 0): string => (ms / 1000).toFixed(3);

function testcase(one: Case, classname: string): string {
  const head = `<testcase classname="${safe(classname)}" time="${seconds(one.timeMs)}" name="${safe(one.name)}"`;
  if (one.kind === 'passed') return `  ${head}/>`;
  return `  ${head}><${one.kind} message="${safe(one.message)}">${safe(one.text)}</${one.kind}></testcase>`;
}

/**
 * One test case per checker and per untested invariant or fault, one for liveness, one for the
 * verdict as a whole, which carries the duration of the run.
 */
export function junitXml(results: Results, durationMs = 0): string {
  const cases = [
    ...Object.entries(results.checkers).map(([name, result]) => checkerCase(name, result, results)),
    ...missedCases(results),
    livenessCase(results),
    { ...verdictCase(results), timeMs: durationMs },
  ];
  const headline = headlineText(verdictOf(results));
  const evidence = (results.claims ?? []).map((one) => `${claimTitle(one)}: ${evidenceText(one)}`);
  return junitSuite(`dissent.${results.system}.${results.workload}`, cases, [
    headline,
    ...evidence,
  ]);
}

/** Renders a complete file. `notes` go to `system-out`. */
export function junitSuite(
  classname: string,
  cases: readonly Case[],
  notes: readonly string[] = [],
): string {
  const timeMs = cases.reduce((sum, one) => sum + (one.timeMs ?? 0), 0);
  const count = (kind: Case['kind']): number => cases.filter((one) => one.kind === kind).length;
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuite name="${safe(classname)}" tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}" time="${seconds(timeMs)}">`,
    ...cases.map((one) => testcase(one, classname)),
    ...(notes.length === 0 ? [] : [`  <system-out>${safe(notes.join('\n'))}</system-out>`]),
    '</testsuite>',
    '',
  ].join('\n');
}
