/** What a hunt has tested and seen, in forms that can be merged in any order. */

import { z } from 'zod';
import { type Claim, claimKinds, sumOfClaims, sumOfCounts } from '#packages/core/claim';
import { type ExcuseName, excuseTable } from '#packages/core/excuse';
import type { Miss } from '#packages/core/observation';
import { mergeSources } from '#packages/core/source-coverage';
import type { Explored } from '../../system-kind/episode.ts';
import { inferredSchema } from '../../system-kind/messages/inferred.ts';

const counts = z.record(z.string(), z.number());
const flag = z.literal(true).exactOptional();

const excuseSchema = z.object({
  name: z.enum(Object.keys(excuseTable) as ExcuseName[]),
  subjects: z.array(z.string()).readonly(),
  seeds: z.array(z.int()).readonly(),
});

const claimSchema: z.ZodType<Claim> = z.strictObject({
  kind: z.enum(claimKinds),
  name: z.string(),
  observation: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('observed'), counts }),
    z.object({
      kind: z.literal('missed'),
      cause: z.string(),
      remedy: z.string(),
      isOptional: flag,
      isBypassed: flag,
      lacksRepeat: flag,
      mayBeChance: flag,
      excuses: z.array(excuseSchema).readonly().exactOptional(),
    } satisfies Record<'kind' | keyof Miss, z.ZodType>),
  ]),
  tests: z.int(),
  mayBeChance: flag,
});

const signatureSchema = z.strictObject({
  signature: z.string(),
  /** The entry that mutes it: a file and line, or a published finding. */
  known: z.string().optional(),
  /** Names an entry of the known failures that nearly mutes it, and the difference. */
  nearMatch: z.string().optional(),
  /** The smallest sets of fault kinds with which it showed, in a test or a shrunk repro. */
  faultSets: z.array(z.array(z.string())).optional(),
  tests: z.number().int(),
  /** The first of their seeds. */
  seeds: z.array(z.number().int()),
});

const crashPointSchema = z.strictObject({
  name: z.string(),
  /** How often the event was observed. */
  seen: z.number(),
  /** The fault kinds that apply to it, and those that were injected there. */
  faults: z.array(z.string()).readonly(),
  covered: z.array(z.string()).readonly(),
});
export type CrashPointCoverage = z.infer<typeof crashPointSchema>;

const seedSchema = z.strictObject({
  seed: z.number().int(),
  /** `known`: all its failures are muted. */
  verdict: z.enum(['passed', 'idle', 'undecided', 'failed', 'known']),
  /** Its first signature, or why it is inconclusive. */
  detail: z.string().optional(),
  workload: z.string(),
  nodes: z.number().int(),
  /** The options and magnitudes that the hunt chose. */
  options: z.array(z.string()),
  /** The successful operations. */
  operations: z.number().int(),
  /** The faults that took effect by kind, and how many of them an event triggered. */
  faults: counts,
  triggered: z.number().int(),
  /**
   * The part of the generator that made it, and the fault sequences of which a fault took effect.
   */
  focus: z.string().optional(),
  sequences: z.array(z.string()).readonly().optional(),
  /** The leaders that were elected after its start, if the system shows them. */
  elections: z.number().int().optional(),
});
export type SeedLine = z.infer<typeof seedSchema>;

const protocolSchema = z.strictObject({
  /** How many tests had each number of elections. Empty if the system does not show its leaders. */
  elections: counts.optional(),
  /** The time scale of election tests. */
  electionTimeout: z
    .strictObject({ ms: z.number(), source: z.enum(['declared', 'measured', 'assumed']) })
    .optional(),
  /** What the hunt has inferred from the messages. */
  inferred: inferredSchema.optional(),
  /** By invariant: what it needs in order to be checked. */
  needs: z.record(z.string(), z.string()).optional(),
});
export type ProtocolDepth = z.infer<typeof protocolSchema>;

const operationsSchema = z.record(
  z.string(),
  z.strictObject({
    ok: z.number().int(),
    /** Only while the node served other requests. */
    failed: z.number().int(),
    /** One of their errors in quotes, unless any succeeded. */
    error: z.string().optional(),
  }),
);
export type OperationCounts = z.infer<typeof operationsSchema>;

/** `ms` and `plainMs`: a sample of the tests, with the fallback and without. */
const fallbackSchema = z.strictObject({
  tests: z.int(),
  ms: z.number(),
  plainMs: z.number(),
  /** The first effect in which two runs of a program that does not repeat differed. */
  difference: z.string().optional(),
  /** Why the program did not start as an ordinary process. */
  error: z.string().optional(),
});
export type Fallback = z.infer<typeof fallbackSchema>;

const sumOfExplored = (a: Explored | undefined, b: Explored | undefined): Explored => ({
  episodes: (a?.episodes ?? 0) + (b?.episodes ?? 0),
  inputs: (a?.inputs ?? 0) + (b?.inputs ?? 0),
  suspects: (a?.suspects ?? 0) + (b?.suspects ?? 0),
});

export const untimedFallback: Fallback = { tests: 1, ms: 0, plainMs: 0 };

const fallbacksSchema = z.partialRecord(
  z.enum(['isolated', 'shim', 'unrepeatable', 'outsideLoop', 'lengthened']),
  fallbackSchema,
);
export type Fallbacks = z.infer<typeof fallbacksSchema>;

const lineNumbers = z.array(z.int()).readonly();
const functionSchema = z.strictObject({ name: z.string(), line: z.int(), isReached: z.boolean() });
const fileSchema = z.strictObject({
  path: z.string(),
  hash: z.string(),
  reached: lineNumbers,
  unreached: lineNumbers,
  functions: z.array(functionSchema).readonly(),
});
const sourceSchema = z.strictObject({
  files: z.array(fileSchema).readonly(),
  notes: z.array(z.string()).readonly(),
});

/** What a hunt has covered. A field is omitted if the hunt did not measure it. */
export const coverageFields = {
  /** Every checker, declared invariant and planned fault kind, with its evidence over all tests. */
  claims: z.array(claimSchema).readonly().optional(),
  /**
   * By dimension (`faults`, `workloads`, ...) and value: the conclusive tests that had it. A value
   * that no test had counts 0.
   */
  tested: z.record(z.string(), counts).optional(),
  /** The operations by kind, such as `cas of register`, with `ok`, `failed` and an `error`. */
  outcomes: operationsSchema.optional(),
  /** The crash points that were observed, and the faults that were injected at each. */
  crashPoints: z.array(crashPointSchema).optional(),
  /** How deeply the protocol of an external system was tested. `inferred` is as in `test.json`. */
  protocol: protocolSchema.optional(),
  /**
   * Stepped nodes: the tests by mode (`isolated`, `shim`, `outsideLoop`) or `unrepeatable`, with
   * the first `difference` of two runs or the loader's `error`.
   */
  fallbacks: fallbacksSchema.optional(),
  /**
   * Stepped nodes and servers: the `episodes` that the tests and their searches have run, their
   * `inputs`, and the `suspects` that their test did not confirm.
   */
  explored: z.strictObject({ episodes: z.int(), inputs: z.int(), suspects: z.int() }).optional(),
  /**
   * With `--coverage`: `notes`, and the `files` of the program's own source, each with its `path`,
   * `hash`, `reached` and `unreached` lines, and `functions`.
   */
  source: sourceSchema.optional(),
  /** Every signature that a test showed, with its `tests`, `seeds` and, if it is muted, `known`. */
  signatures: z.array(signatureSchema).optional(),
  /** The first 1000 seeds that passed, and the first 1000 others. */
  seeds: z.array(seedSchema).optional(),
} as const;

export type HuntCoverage = z.infer<z.ZodObject<typeof coverageFields>>;

export const seedsListedMax = 1000;
const seedsPerSignature = 5;
const faultSetsMax = 8;

export const hasAll = (kinds: readonly string[], needed: readonly string[] = []): boolean =>
  needed.every((kind) => kinds.includes(kind));

const smallestSets = (a: string[][] = [], b: string[][] = []): string[][] =>
  [...a, ...b]
    .sort((one, other) => one.length - other.length || (one.join() < other.join() ? -1 : 1))
    .filter((kinds, i, all) => all.findIndex((smaller) => hasAll(kinds, smaller)) === i)
    .slice(0, faultSetsMax);

function mergedBy<T>(
  keyOf: (item: T) => string,
  [a = [], b = []]: readonly (T[] | undefined)[],
  combine: (one: T, other: T) => T,
): T[] {
  if (b.length === 0) return a;
  return [...Map.groupBy([...a, ...b], keyOf).values()].map((same) => same.reduce(combine));
}

function firstSeeds(a: SeedLine[] = [], b: SeedLine[] = []): SeedLine[] {
  if (b.length === 0) return a;
  const left = { passed: seedsListedMax, others: seedsListedMax };
  return [...a, ...b]
    .sort((one, other) => one.seed - other.seed)
    .filter(({ verdict }) => left[verdict === 'passed' ? 'passed' : 'others']-- > 0);
}

function sumOfOutcomes(a: OperationCounts = {}, b: OperationCounts = {}): OperationCounts {
  const sum = new Map(Object.entries(a));
  for (const [name, one] of Object.entries(b)) {
    const other = sum.get(name) ?? { ok: 0, failed: 0 };
    const ok = one.ok + other.ok;
    const [error] = ok > 0 ? [] : [one.error ?? [], other.error ?? []].flat().sort();
    sum.set(name, { ok, failed: one.failed + other.failed, ...(error && { error }) });
  }
  return Object.fromEntries(sum);
}

const noFallback: Fallback = { tests: 0, ms: 0, plainMs: 0 };

const sumOfFallback = (a = noFallback, b = noFallback): Fallback => ({
  ...b,
  ...a,
  tests: a.tests + b.tests,
  ms: a.ms + b.ms,
  plainMs: a.plainMs + b.plainMs,
});

function sumOfFallbacks(a: Fallbacks = {}, b: Fallbacks = {}): Fallbacks {
  const modes = Object.keys({ ...a, ...b }) as (keyof Fallbacks)[];
  return Object.fromEntries(modes.map((mode) => [mode, sumOfFallback(a[mode], b[mode])]));
}

const union = (a: readonly string[], b: readonly string[]): string[] => [...new Set([...a, ...b])];

export function sumOfCoverage(a: HuntCoverage, b: HuntCoverage): HuntCoverage {
  const tested = Object.keys({ ...a.tested, ...b.tested }).map(
    (name) => [name, sumOfCounts(a.tested?.[name], b.tested?.[name])] as const,
  );
  const crashPoints = mergedBy(
    ({ name }) => name,
    [a.crashPoints, b.crashPoints],
    (one, other) => ({
      name: one.name,
      // Both are totals so far.
      seen: Math.max(one.seen, other.seen),
      faults: union(one.faults, other.faults),
      covered: union(one.covered, other.covered),
    }),
  );
  const signatures = mergedBy(
    ({ signature, known }) => `${signature}\n${known}`,
    [a.signatures, b.signatures],
    (one, other) => ({
      ...other,
      ...one,
      faultSets: smallestSets(one.faultSets, other.faultSets),
      tests: one.tests + other.tests,
      seeds: [...one.seeds, ...other.seeds].sort((x, y) => x - y).slice(0, seedsPerSignature),
    }),
  );
  const source = b.source ? mergeSources(a.source, b.source) : a.source;
  const seeds = firstSeeds(a.seeds, b.seeds);
  const elections = sumOfCounts(a.protocol?.elections, b.protocol?.elections);
  const claims =
    a.claims && b.claims ? sumOfClaims([...a.claims, ...b.claims]) : (a.claims ?? b.claims);
  return {
    ...(claims && { claims }),
    ...((a.fallbacks ?? b.fallbacks) && { fallbacks: sumOfFallbacks(a.fallbacks, b.fallbacks) }),
    ...((a.explored ?? b.explored) && { explored: sumOfExplored(a.explored, b.explored) }),
    ...(tested.length > 0 && { tested: Object.fromEntries(tested) }),
    ...((a.outcomes ?? b.outcomes) && { outcomes: sumOfOutcomes(a.outcomes, b.outcomes) }),
    ...(crashPoints.length > 0 && { crashPoints }),
    ...(signatures.length > 0 && { signatures }),
    ...(source && { source }),
    ...(seeds.length > 0 && { seeds }),
    ...((a.protocol ?? b.protocol) && { protocol: { ...a.protocol, ...b.protocol, elections } }),
  };
}

/** The counts of the signatures of one test, or without a seed those of a shrunk repro. */
export const signaturesOf = (
  seeds: number[],
  symptoms: readonly Pick<z.infer<typeof signatureSchema>, 'signature' | 'known' | 'nearMatch'>[],
  faultKinds: readonly string[],
): NonNullable<HuntCoverage['signatures']> =>
  symptoms.map(({ signature, known, nearMatch }) => ({
    signature,
    ...(nearMatch !== undefined && { nearMatch }),
    ...(known !== undefined && { known }),
    faultSets: [[...new Set(faultKinds)].sort()],
    tests: seeds.length,
    seeds,
  }));
