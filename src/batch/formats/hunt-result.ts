/**
 * The result of a hunt. Its counts are additive, so that jobs, resumed hunts and shards can be
 * merged.
 */

import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import { sumOfCounts } from '#packages/core/claim';
import { maskOptions } from '#packages/core/credentials';
import { BadInput, exitCodes } from '#packages/core/errors';
import { type FailureIdentity, parseSignature } from '#packages/core/failure-identity';
import { formatFields, modelList } from '#packages/core/format-fields';
import { activeTestsNeeded, missingEvidence } from '#reports/hunt/coverage';
import { simplestFirst } from '#reports/hunt/entries';
import { exitCodeOf, exitCodeOfFailures, validityOf } from '../../run/analyze/verdict.ts';
import { bugOf, familiesOf, hasManyCauses } from '../hunt/grouping.ts';
import type { HuntSubject } from '../hunt/subject.ts';
import { commonDigest } from './common-digest.ts';
import { coverageFields, type HuntCoverage, sumOfCoverage } from './hunt-coverage.ts';
import { leadsSchema, sumOfLeads } from './hunt-leads.ts';

export const failureSchema = z.strictObject({
  /** The seed that generated the failing test. */
  seed: z.number().int(),
  /** The kind of check that found it: `checker`, `invariant`, `liveness` or `crash`. */
  by: z.enum(['checker', 'invariant', 'liveness', 'crash']),
  /** The checker or invariant that found it. */
  invariant: z.string(),
  /** What went wrong. */
  explanation: z.string(),
  /** The new signatures of the seed's run, beginning with the one that the repro preserves. */
  signatures: z.array(z.string()).optional(),
  /** The fault kinds that remain in the repro. */
  faultKinds: z.array(z.string()).optional(),
  /** What nodes logged and disks lost before the failure, one sentence each. */
  logged: z.array(z.string()).optional(),
  /** What to rule out before blaming the system. */
  advice: z.array(z.string()).optional(),
  /** The first line of its report. */
  headline: z.string().optional(),
  /** What went wrong and the steps that prove it, as the terminal shows them. */
  evidence: z.array(z.string()).optional(),
  /** The evidence of a liveness failure, one sentence each. */
  liveness: z.array(z.string()).optional(),
  /** Where the goroutines of a Go server stall in the repro. */
  stallSites: z.string().optional(),
  /** The size after shrinking. */
  faults: z.number().int(),
  operations: z.number().int(),
  /** Path of the repro file. */
  repro: z.string(),
  /** Path of the HTML page, if there is one. */
  page: z.string().optional(),
  /** Why the repro file is elsewhere, unshrunk or missing, or has no page. */
  trouble: z.string().optional(),
  /** Shrinking removed no fault and no operation. */
  unshrunk: z.boolean().optional(),
  /**
   * On real clusters: how often the repro was run, and how many of those runs failed in the same
   * way.
   */
  again: z.strictObject({ runs: z.number().int(), failed: z.number().int() }).optional(),
  /** In simulation: how many variations of the repro were run, and how many of them failed. */
  variations: z.strictObject({ runs: z.number().int(), failed: z.number().int() }).optional(),
  /** The project has a repro of this failure already, which `repro` names. */
  open: z.boolean().optional(),
  /** The repro repeats the faults that preceded the failure. */
  amplified: z.boolean().optional(),
  /** Seconds that shrinking took. */
  shrinkSeconds: z.number(),
});
export type HuntFailure = z.infer<typeof failureSchema>;

/** The additive counts of any number of seeds. */
const countFields = {
  /** The number of tests. */
  runs: z.number().int(),
  /** Inconclusive tests, such as those whose history was too hard to check. */
  undecided: z.number().int(),
  /**
   * Tests in which no response could have revealed an anomaly, or that a known failure cut short.
   * Invariants and liveness were still checked.
   */
  idle: z.number().int(),
  /** The inconclusive tests that the harness could not finish. */
  harnessErrors: z.number().int().optional(),
  /** The first inconclusive seeds, with their reasons. */
  undecidedSeeds: z
    .array(
      z.strictObject({
        seed: z.number().int(),
        reason: z.string(),
        /** The command that repeats it, if its seed alone may not. */
        replay: z.string().optional(),
        /** Whether the reason is one of `leads`. */
        isLead: z.boolean().optional(),
      }),
    )
    .optional(),
  /**
   * The violated rules that left tests inconclusive, because no harm followed. Each has its
   * `signature`, `explanation`, first `seed`, and the numbers of `tests` and `continuations`.
   */
  leads: leadsSchema.optional(),
  virtualSeconds: z.number(),
  /** How often each coverage point was reached, over all runs. */
  coverage: z.record(z.string(), z.number()),
  /** One for each distinct failure that is not known. */
  failures: z.array(failureSchema),
  ...coverageFields,
  /** The number of tests that were loaded from the corpus, summed over the shards. */
  corpusTests: z.number().int().optional(),
} as const;

export const huntCountsSchema = z.strictObject(countFields);
export type HuntCounts = z.infer<typeof huntCountsSchema>;

/** What identifies a hunt. */
const identityFields = {
  /** Default: `sim`. */
  world: z.enum(['sim', 'real']).optional(),
  system: z.string(),
  /** The first seed. */
  seed: z.number().int(),
  /** Which part of the seeds this hunt took. */
  shard: z.strictObject({ index: z.number().int(), of: z.number().int() }),
  /** The number of seeds over all shards, and the parts that are fixed for all tests. */
  asked: z.strictObject({
    runs: z.number().int().optional(),
    systemOptions: z.record(z.string(), z.unknown()).optional(),
    workload: z.string().optional(),
    consistencyModels: modelList.optional(),
    nemesis: z.array(z.string()).optional(),
    coverage: z.boolean().optional(),
    /** Other fields of a test request, such as `check` and `faultFiles`. */
    test: z.record(z.string(), z.unknown()).optional(),
  }),
} as const;

export const huntIdentitySchema = z.strictObject(identityFields);
export type HuntIdentity = z.infer<typeof huntIdentitySchema>;

/** What `hunt --json` prints. */
export const huntResultSchema = z.strictObject({
  ...formatFields,
  valid: z.union([z.boolean(), z.literal('unknown')]),
  ...identityFields,
  /** Identifies the code under test. Omitted for built-in algorithms. */
  programDigest: z.string().optional(),
  /** The hunt was interrupted before its limit. */
  interrupted: z.literal(true).optional(),
  /** The harness failure that ended the hunt early. */
  harnessFailure: z.string().optional(),
  ...countFields,
  /** The duration of the hunt; after a merge, that of the slowest shard. */
  seconds: z.number(),
  seedsPerSecond: z.number(),
  /** The coverage points that were never reached, and thus not tested. */
  neverReached: z.array(z.string()),
  /** The fault kinds that a default hunt did not use on this system, each with the reason. */
  omittedFaults: z.record(z.string(), z.string()).optional(),
});
export type HuntResult = z.infer<typeof huntResultSchema>;

/** Further inconclusive seeds are only counted. */
const undecidedListedMax = 50;

export const noCounts: HuntCounts = {
  runs: 0,
  undecided: 0,
  idle: 0,
  virtualSeconds: 0,
  coverage: {},
  failures: [],
};

/** A failure that is shrunk after the search is stored twice. */
const isReplaced = ({ seed, unshrunk }: HuntFailure, { failures, runs }: HuntCounts): boolean =>
  unshrunk === true && runs === 0 && failures.some((later) => later.seed === seed);

export function sumOf(a: HuntCounts, b: HuntCounts): HuntCounts {
  const undecidedSeeds = [...(a.undecidedSeeds ?? []), ...(b.undecidedSeeds ?? [])];
  undecidedSeeds.sort((one, other) => one.seed - other.seed);
  const harnessErrors = (a.harnessErrors ?? 0) + (b.harnessErrors ?? 0);
  const leads = sumOfLeads(a.leads, b.leads);
  const corpusTests = (a.corpusTests ?? 0) + (b.corpusTests ?? 0);
  return {
    runs: a.runs + b.runs,
    undecided: a.undecided + b.undecided,
    idle: a.idle + b.idle,
    ...(harnessErrors > 0 && { harnessErrors }),
    ...(undecidedSeeds.length === 0
      ? {}
      : { undecidedSeeds: undecidedSeeds.slice(0, undecidedListedMax) }),
    ...(leads.length > 0 && { leads }),
    virtualSeconds: a.virtualSeconds + b.virtualSeconds,
    coverage: sumOfCounts(a.coverage, b.coverage),
    failures: [...a.failures.filter((one) => !isReplaced(one, b)), ...b.failures],
    ...sumOfCoverage(a, b),
    ...(corpusTests > 0 && { corpusTests }),
  };
}

/** The request of a hunt as it is stored. `test`: the other parts that are fixed for all seeds. */
export const askedOf = (
  {
    runs,
    systemOptions,
    workload,
    consistencyModels,
    nemesis,
  }: HuntSubject & { readonly runs?: number | undefined },
  test: Readonly<Record<string, unknown>>,
): HuntResult['asked'] => ({
  ...(runs === undefined ? {} : { runs }),
  ...(systemOptions === undefined ? {} : { systemOptions: maskOptions(systemOptions) }),
  ...(workload === undefined ? {} : { workload }),
  ...(consistencyModels && { consistencyModels: [...consistencyModels] }),
  ...(nemesis === undefined ? {} : { nemesis: nemesis.toSorted() }),
  ...(Object.keys(test).length > 0 && { test }),
});

/** Stored hunts omit this world. */
const defaultWorld = 'sim';

export const worldField = (world: HuntIdentity['world'] = defaultWorld) =>
  world === defaultWorld ? {} : { world };

const worldNames = { sim: 'in simulation', real: 'on real clusters' };

export const newSignatures = ({ signatures = [] }: HuntCoverage): string[] =>
  signatures.flatMap(({ signature, known }) => (known === undefined ? signature : []));

export const newIdentities = (coverage: HuntCoverage): FailureIdentity[] =>
  newSignatures(coverage).map(parseSignature);

/** Beginning with the one that the repro preserves. Empty in results of early versions. */
export const identitiesOf = ({ signatures = [] }: HuntFailure): FailureIdentity[] =>
  signatures.map(parseSignature);

/**
 * False if a test showed a new failure. Otherwise unknown if a test was inconclusive, too many were
 * idle, evidence is missing, or the hunt was interrupted.
 */
export const verdictOf = ({
  failures,
  signatures,
  undecided,
  runs,
  idle,
  interrupted,
  ...covered
}: Pick<HuntResult, 'failures' | 'undecided' | 'runs' | 'idle' | 'interrupted'> &
  HuntCoverage): HuntResult['valid'] => {
  if (failures.length + newSignatures({ signatures }).length > 0) return false;
  const isOpen = undecided > 0 || interrupted === true;
  const hasEvidence =
    runs - idle >= activeTestsNeeded(runs) && missingEvidence(covered).length === 0;
  return validityOf(exitCodeOf({ kind: isOpen ? 'undecided' : hasEvidence ? 'passed' : 'idle' }));
};

/** `isWhole`: whether all shards are present. */
export function resultOf(
  { world, ...identity }: HuntIdentity,
  counts: HuntCounts,
  { seconds, interrupted, programDigest, isWhole = true }: HuntEnd,
): HuntResult {
  const stopped = interrupted ? ({ interrupted: true } as const) : {};
  const valid = verdictOf({ ...counts, ...stopped });
  return {
    valid: isWhole || valid === false ? valid : 'unknown',
    ...worldField(world),
    ...identity,
    ...(programDigest && { programDigest }),
    ...stopped,
    ...counts,
    failures: counts.failures.toSorted((a, b) => Number(a.open ?? 0) - Number(b.open ?? 0)),
    seconds,
    seedsPerSecond: seconds === 0 ? 0 : counts.runs / seconds,
    neverReached: Object.keys(counts.coverage).filter((name) => counts.coverage[name] === 0),
  };
}

export function huntExitCode({ valid, failures, signatures, harnessErrors }: HuntResult): number {
  if (valid === true) return exitCodes.valid;
  if (valid === 'unknown') return harnessErrors ? exitCodes.harnessFailure : exitCodes.unknown;
  const detectors = newIdentities({ signatures }).map(({ detector }) => detector);
  return exitCodeOfFailures([...failures.map(({ by }) => by), ...detectors], 'batch');
}

export interface HuntEnd {
  readonly seconds: number;
  readonly interrupted: boolean;
  readonly programDigest?: string | undefined;
  readonly isWhole?: boolean;
}

export const identityOf = ({ world, system, seed, shard, asked }: HuntResult): HuntIdentity => ({
  ...(world === undefined ? {} : { world }),
  system,
  seed,
  shard,
  asked,
});

/**
 * Merges the results of the shards of one hunt. The time is that of the slowest shard.
 *
 * Throws BadInput if they differ in system, first seed, options or version, or if a shard appears
 * twice.
 */
export function merge(parts: readonly { readonly file: string; readonly result: HuntResult }[]) {
  const [first, ...others] = parts;
  if (first === undefined)
    throw new BadInput('nothing to merge; specify the files that `hunt --json` wrote');
  const { shard } = first.result;
  const whole = (result: HuntResult): HuntIdentity => {
    const { world = defaultWorld, ...identity } = identityOf(result);
    return { ...identity, world, shard: { index: 1, of: result.shard.of } };
  };
  for (const { file, result } of others) {
    if (isDeepStrictEqual(whole(result), whole(first.result))) continue;
    throw new BadInput(
      `${file} is of another hunt (${describe(result)}) than ${first.file} (${describe(first.result)}); ` +
        'allowed: shards of one system, with the same first seed, number of shards and options',
    );
  }
  const indices = parts.map(({ result }) => result.shard.index);
  const twice = indices.find((index, i) => indices.indexOf(index) !== i);
  if (twice !== undefined) throw new BadInput(`shard ${twice} of ${shard.of} appears twice`);
  const results = parts.map(({ result }) => result);
  const missing = shard.of - parts.length;
  const merged = resultOf(
    { ...identityOf(first.result), shard: { index: 1, of: 1 } },
    results.reduce<HuntCounts>(sumOf, noCounts),
    {
      seconds: Math.max(...results.map(({ seconds }) => seconds)),
      interrupted: results.some(({ interrupted }) => interrupted),
      programDigest: commonDigest(parts.map(({ file, result }) => ({ ...result, name: file }))),
      isWhole: missing === 0,
    },
  );
  const { omittedFaults } = first.result;
  const failures = smallestOfEach(merged.failures);
  return { merged: { ...merged, failures, ...(omittedFaults && { omittedFaults }) }, missing };
}

/** Several shards may have found the same failure. */
function smallestOfEach(failures: readonly HuntFailure[]): HuntFailure[] {
  const keyOf = (failure: HuntFailure): string | undefined => {
    const [first] = identitiesOf(failure);
    if (first === undefined) return undefined;
    const families = hasManyCauses(first) ? familiesOf(failure.faultKinds).sort() : [];
    return [bugOf(first), ...new Set(families)].join();
  };
  const groups = Map.groupBy(failures, (one) => keyOf(one) ?? one);
  return [...groups.values()].flatMap((same) => simplestFirst(same).slice(0, 1));
}

const describe = ({ system, seed, shard, asked, world = defaultWorld }: HuntResult): string =>
  `${system} ${worldNames[world]}, first seed ${seed}, ${shard.of} shards, options ${JSON.stringify(asked)}`;
