/**
 * Computes what a hunt could test (its search space), and what each of its tests has covered. The
 * hunt's summary reports the difference as untested.
 *
 * A claim records whether a fault, a check or a situation (such as a shutdown) was exercised, or
 * missed. A sequence is a named series of faults. A lead is a violated protocol rule without
 * visible harm, and its continuations are further runs that try to cause that harm.
 */

import { asOptional, type Claim, isMissed, sumOfClaims, withSeed } from '#packages/core/claim';
import { hadEffect } from '#packages/core/metrics/coverage';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { symptomsIn } from '../../run/analyze/verdict.ts';
import { leadsIn } from '../../run/leads.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import { finalChecks } from '../../system-kind/tolerance.ts';
import { algorithmOf } from '../../systems/index.ts';
import { type OperationCounts, type SeedLine, signaturesOf } from '../formats/hunt-coverage.ts';
import type { Leads } from '../formats/hunt-leads.ts';
import { type HuntCounts, noCounts } from '../formats/hunt-result.ts';
import type { Attempt } from './attempt.ts';
import { hasCrashPoints } from './crash-points/search.ts';
import { impossibleChecks } from './generate/check-obstacles.ts';
import { declaredSpace } from './generate/declared.ts';
import { electionSpace } from './generate/election-test.ts';
import { knownVariations, variationsIn } from './generate/option-values.ts';
import { upTo } from './generate/sampling.ts';
import { type Family, families, familyOf, fits } from './generate/sequences.ts';
import type { Strategy } from './generate/strategy.ts';
import { workloadChoices } from './generate/workload.ts';
import { newSymptoms } from './known/match.ts';
import { operationCounts } from './operation-counts.ts';
import { showsElections } from './protocol-depth.ts';
import type { Run } from './runner.ts';
import { isLeftToOthers, isSuperseded, shownClaims } from './situations/claims.ts';
import type { HuntSubject } from './subject.ts';
import { claimsOfTest, type TestClaims } from './test-claims.ts';

/** What the tests of a hunt can have, by dimension: faults, workloads, cluster sizes and so on. */
export type SearchSpace = Readonly<Record<string, readonly string[]>>;

/** What one test has covered, for the hunt's summary. */
export interface TestFacts extends Omit<SeedLine, 'seed' | 'verdict' | 'detail'>, TestClaims {
  readonly outcomes?: OperationCounts;
}

/**
 * The number of tests that are generated to find out which cluster sizes, families of fault
 * sequences and system options a hunt can have.
 */
const sampledSeeds = 60;

const distinct = (values: readonly string[]): string[] => [...new Set(values)];

const sequencesIn = (schedule: TestSpec['schedule']): string[] =>
  distinct(schedule.flatMap(({ sequence }) => sequence ?? []));

/**
 * Lists the test's system options as `name=value`. The numeric options of a built-in algorithm are
 * omitted, because they have too many values to cover.
 */
function optionsIn(spec: TestSpec, subject: HuntSubject): string[] {
  if (algorithmOf(spec.system) === undefined) return [...variationsIn(spec, subject)];
  return Object.entries(spec.systemOptions)
    .filter(([, value]) => ['boolean', 'string'].includes(typeof value))
    .map(([name, value]) => `${name}=${String(value)}`);
}

/**
 * Returns the fault sequences that the hunt can generate, however rarely: those of the sampled
 * tests, the other members of their families that fit the system, and those that follow a crash
 * point.
 */
function possibleSequences(
  subject: HuntSubject,
  strategy: Strategy,
  tests: readonly TestSpec[],
  kinds: readonly string[],
): string[] {
  const sampled = sequencesIn(tests.flatMap(({ schedule }) => schedule));
  const largest = tests.reduce((best, one) => (one.nodes > best.nodes ? one : best));
  const space =
    declaredSpace(subject) || tests.some(({ focus }) => focus)
      ? electionSpace(largest, subject, kinds)
      : strategy.faultSpace(subject, largest);
  const usedFamilies = (Object.keys(families) as Family[]).filter((family) =>
    family === 'crash-point'
      ? hasCrashPoints(subject, kinds)
      : sampled.some((name) => name in families[family]),
  );
  const members = usedFamilies.flatMap(familyOf).filter((name) => fits(name, space));
  return distinct([...sampled, ...members]).sort();
}

/** Returns what the hunt's tests can have, partly from a sample of generated tests. */
export function searchSpace(subject: HuntSubject, strategy: Strategy): SearchSpace {
  const tests = upTo(sampledSeeds).map((seed) => strategy.generate(subject, seed));
  const optionsByTest = tests.map((spec) => optionsIn(spec, subject));
  const varied = distinct(optionsByTest.flat()).filter((one) =>
    optionsByTest.some((all) => !all.includes(one)),
  );
  const faults = subject.nemesis ?? strategy.defaultKinds(subject);
  const impossible = impossibleChecks(subject, strategy);
  return {
    faults,
    sequences: possibleSequences(subject, strategy, tests, faults),
    workloads: subject.workload === undefined ? workloadChoices(subject) : [subject.workload],
    nodes: distinct(tests.map(({ nodes }) => String(nodes))),
    checks: finalChecks.filter((name) => !impossible.has(name)),
    options: distinct([...knownVariations(subject), ...varied.sort()]),
  };
}

/**
 * Whether a claim is about a fault that the user did not request. Such a claim is optional, because
 * the fault may be impossible in this system, and always be skipped.
 */
const isUnrequested = ({ kind, mayBeChance }: Claim, { nemesis }: HuntSubject): boolean =>
  kind === 'fault' && mayBeChance === true && nemesis === undefined;

/** Summarizes a finished test. Only the faults that took effect count. */
export function factsOf({ spec, outcome }: Run, subject: HuntSubject): TestFacts {
  const { history, elections, verdict } = outcome;
  const faults = faultWindowsOf(history).filter(hadEffect);
  const entries = faults.flatMap(({ index = -1 }) => spec.schedule[index] ?? []);
  const byKind = Map.groupBy(faults, ({ kind }) => kind);
  const { claims, ...cutShort } = claimsOfTest({ spec, outcome });
  const isConclusive = !cutShort.isCutShort && ['passed', 'failed'].includes(verdict.kind);
  const hasSituations = declaredSpace(subject) !== undefined;
  let operations = 0;
  for (const { type } of history) if (type === 'ok') operations += 1;
  return {
    workload: spec.workload,
    nodes: spec.nodes,
    options: optionsIn({ ...spec, schedule: entries }, subject),
    operations,
    faults: Object.fromEntries([...byKind].map(([kind, all]) => [kind, all.length])),
    triggered: entries.filter(({ on }) => on !== undefined).length,
    ...(spec.focus && { focus: spec.focus }),
    sequences: sequencesIn(entries),
    ...(elections !== undefined && showsElections(spec) && { elections }),
    outcomes: operationCounts(spec, history),
    claims: sumOfClaims([
      ...claims
        .filter((claim) => !(hasSituations && isSuperseded(claim, outcome)))
        .filter((claim) => !isLeftToOthers(claim, spec))
        .map((claim) => (isUnrequested(claim, subject) ? asOptional(claim) : claim)),
      ...(isConclusive && hasSituations ? shownClaims({ spec, outcome }, subject, faults) : []),
    ]),
    ...cutShort,
  };
}

/** Returns counts in which every value of the search space has this count. */
export const eachCounted = (space: SearchSpace, count: number): HuntCounts['tested'] =>
  Object.fromEntries(
    Object.entries(space).map(([dimension, values]) => [
      dimension,
      Object.fromEntries(values.map((value) => [value, count])),
    ]),
  );

function verdictIn({ verdict }: Attempt): Pick<SeedLine, 'verdict' | 'detail'> {
  // The first line of a lead's explanation names the step, and the last says what would confirm or
  // dismiss it.
  const lines = leadsIn(verdict)[0]?.explanation.split('\n');
  if (lines) return { verdict: 'undecided', detail: `${lines[0]} ${lines.at(-1)}` };
  if (verdict.kind === 'undecided') return { verdict: verdict.kind, detail: verdict.reason };
  if (verdict.kind !== 'failed') return { verdict: verdict.kind };
  const detail = symptomsIn(verdict)[0]?.signature;
  if (newSymptoms(verdict).length > 0) return { verdict: 'failed', detail };
  // A known failure must not hide that another checker did not finish.
  return verdict.doubt === undefined
    ? { verdict: 'known', detail }
    : { verdict: 'undecided', detail: verdict.doubt };
}

/** Maps each claim of this kind to 1 if the test observed it, and to 0 if it was missed. */
const observedClaims = (claims: readonly Claim[], kind: Claim['kind']): Record<string, number> =>
  Object.fromEntries(
    claims.filter((one) => one.kind === kind).map((one) => [one.name, Number(!isMissed(one))]),
  );

/**
 * Returns the summary's rows for the test's leads. Only the first lead is pursued, so it gets all
 * continuations.
 */
const leadRows = ({ verdict, seed, continuations = 0 }: Attempt): Leads =>
  leadsIn(verdict).map(({ signature, explanation }, i) => ({
    signature,
    tests: 1,
    seed,
    continuations: i === 0 ? continuations : 0,
    explanation,
  }));

/**
 * Returns what one test adds to the hunt's counts, apart from a saved failure. An inconclusive test
 * adds no coverage of workloads, sizes, options or sequences.
 */
export function countsOf(attempt: Attempt, space: SearchSpace): HuntCounts {
  const { seed, virtualSeconds, coverage, electionTimeout, inferred, replay } = attempt;
  const { claims, isCutShort = false, outcomes, ...facts } = attempt.facts;
  const options = facts.options.filter((one) => space['options']?.includes(one));
  const seedLine = { seed, ...verdictIn(attempt), ...facts, options };
  const { verdict, detail: reason = '', faults, workload, nodes, elections } = seedLine;
  const checked = observedClaims(claims, 'liveness');
  const checks = finalChecks.filter((name) => checked[name]);
  const covered = {
    workloads: [workload],
    nodes: [String(nodes)],
    ...(checks.length > 0 && { checks }),
  };
  const protocol = {
    ...(elections !== undefined && { elections: { [elections]: 1 } }),
    ...(electionTimeout && { electionTimeout }),
    ...(inferred && { inferred }),
  };
  // A hunt whose search space has no sequences, as in the step loop, counts none as covered.
  const sequences = space['sequences']?.length === 0 ? [] : (seedLine.sequences ?? []);
  const invariants = observedClaims(claims, 'invariant');
  const isIdle = verdict === 'idle' || isCutShort;
  const leads = leadRows(attempt);
  const isConclusive = !isIdle && verdict !== 'undecided';
  return {
    ...noCounts,
    runs: 1,
    idle: Number(isIdle),
    ...(verdict === 'undecided' && {
      undecided: 1,
      undecidedSeeds: [
        { seed, reason, ...(replay && { replay }), ...(leads.length > 0 && { isLead: true }) },
      ],
    }),
    ...(leads.length > 0 && { leads }),
    ...(attempt.harnessError !== undefined && { harnessErrors: 1 }),
    virtualSeconds,
    coverage,
    claims: claims.map((one) => withSeed(one, seed)),
    tested: {
      faults: observedClaims(claims, 'fault'),
      ...eachCounted({ ...covered, options, sequences }, Number(isConclusive)),
      ...(Object.keys(invariants).length > 0 && { invariants }),
    },
    ...(Object.keys(protocol).length > 0 && { protocol }),
    ...(outcomes && verdict !== 'known' && { outcomes }),
    signatures: signaturesOf([seed], symptomsIn(attempt.verdict), Object.keys(faults)),
    seeds: [seedLine],
    ...(attempt.explored && {
      explored: {
        ...attempt.explored,
        ...(['failed', 'known'].includes(verdict) && { suspects: 0 }),
      },
    }),
    ...(attempt.fallbacks && { fallbacks: attempt.fallbacks }),
    ...(attempt.source && { source: attempt.source }),
  };
}
