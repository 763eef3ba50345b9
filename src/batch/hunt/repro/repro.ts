/**
 * Defines, reads and builds repro files. A repro is a failing test, with everything that is needed
 * to make it fail again.
 */

import { statSync } from 'node:fs';
import { z } from 'zod';
import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { awaitsNovelty, triggerTarget } from '#nemesis/schedule/trigger';
import { BadInput } from '#packages/core/errors';
import { documentText } from '#packages/core/format';
import { formatFields } from '#packages/core/format-fields';
import { scriptOf } from '#packages/core/generator/script';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { versionOption } from '../../../adapter/go/source.ts';
import { phaseStartNs } from '../../../run/execute/phase-marks.ts';
import { readDocument } from '../../../run/folder/document.ts';
import { threadCount } from '../../../run/load/spare-clients.ts';
import { notDeterministic } from '../../../run/programs/run-program.ts';
import { withDefaults } from '../../../run/spec/build-spec.ts';
import { spareNames } from '../../../run/spec/spares.ts';
import { describeIssues, outlineOf, specSchema } from '../../../run/spec/spec.ts';
import { algorithmOf, systems } from '../../../systems/index.ts';
import { asPlayed, type Run } from '../runner.ts';
import type { ScriptedTest } from '../shrink/shrink.ts';
import { amplifiedSchema, calibrationSchema } from './calibration.ts';
import { projectPathsOf, withProjectFiles } from './project-files.ts';

const wholeReproSchema = z.strictObject({
  ...formatFields,
  /** `dissent-repro`, which distinguishes a repro from the files of a run folder. */
  kind: z.literal('dissent-repro'),
  /** The test, as in `test.json`. */
  spec: specSchema,
  /** Maps the path of each file in `spec` to its path from the root of its repository. */
  projectPaths: z.record(z.string(), z.string()).optional(),
  /** The recorded failure: `by`, `name`, `explanation`, `brief` and `signature`. */
  failure: z.strictObject({
    by: z.enum(['checker', 'invariant', 'liveness', 'crash']),
    name: z.string(),
    explanation: z.string(),
    /** A shorter form of the explanation for a terminal, as in an `Anomaly`. */
    brief: z.array(z.string()).readonly().optional(),
    /** Identifies the failure across seeds, nodes and shrinking. */
    signature: z.string().optional(),
  }),
  /** The hash of all events of the failing run, if it was simulated. */
  traceHash: z.string().optional(),
  /**
   * The build that failed, if the system is a simulated Go server: its `hash`, `toolchain` and
   * `version`.
   */
  build: z
    .strictObject({ hash: z.string(), toolchain: z.string(), version: z.string().optional() })
    .optional(),
  /**
   * The hashes of the host's `files` that a simulated native program read, and the `cpu` that it
   * saw.
   */
  host: z
    .strictObject({
      files: z.record(z.string(), z.string()),
      cpu: z.strictObject({ model: z.string(), features: z.string() }),
    })
    .optional(),
  /**
   * The failure rate of a real repro: how often the final test was repeated, and how many of those
   * runs failed in the same way.
   */
  again: z
    .strictObject({ runs: z.number().int().min(1), failed: z.number().int().min(0) })
    .optional(),
  /** Set if the test repeats the faults that preceded the failure, to raise its failure rate. */
  amplified: z.literal(true).optional(),
  /** The test of a simulated repro before shrinking, up to its failure. Some variations use it. */
  unshrunk: amplifiedSchema.optional(),
  /**
   * How often the variations of a simulated repro failed, as a hunt or `dissent shrink` measured
   * it: `runs`, `failed`, `amplified`, `episodes`, `scenarios` and `events`.
   */
  calibration: calibrationSchema.optional(),
  /** The number of the workload's operations. */
  operations: z.number().int(),
  /**
   * The seed and the size of the test before shrinking, and the number of runs that shrinking took.
   */
  origin: z.strictObject({
    seed: z.number().int(),
    faults: z.number().int(),
    operations: z.number().int(),
    tried: z.number().int(),
  }),
});

/** The field that a repro of each world must have, as the record of how its failure repeats. */
const requiredField = { sim: 'traceHash', real: 'again' } as const;

/**
 * The schema of repro files. A simulated repro records a trace hash, and a real one its failure
 * rate.
 */
export const reproSchema = wholeReproSchema.superRefine((repro, context) => {
  const { world } = repro.spec;
  if (repro[requiredField[world]] !== undefined) return;
  const message = `needed where "spec.world" is "${world}"`;
  context.addIssue({ code: 'custom', path: [requiredField[world]], message });
});
export type Repro = z.infer<typeof reproSchema>;

/** The planned time, or longer if a workload on real processes has continued after it. */
function workloadSeconds({ spec, outcome: { history } }: Run): number {
  if (spec.world !== 'real') return spec.time;
  const healNs = phaseStartNs(history, 'heal') ?? 0;
  const last = history.findLast(
    ({ type, process, time }) => type === 'invoke' && process !== 'nemesis' && time < healNs,
  );
  return Math.max(spec.time, last ? (Math.floor(last.time / 1e8) + 1) / 10 : 0);
}

/**
 * Returns the test of a run, with a script of the workload's operations in place of its generator.
 */
export function scripted(run: Run): ScriptedTest {
  const { spec, outcome } = run;
  const time = workloadSeconds(run);
  return { ...spec, time, operations: scriptOf(outcome.history, threadCount(spec), time * 1e9) };
}

/**
 * Counts the operations of a test's workload. Final operations are not counted, because shrinking
 * cannot remove them.
 */
export const operationsIn = (run: Run): number =>
  (run.spec.operations ?? scripted(run).operations).length;

/** Returns the seed and the size of a failed test before shrinking. */
export const originOf = (run: Run): Repro['origin'] => ({
  seed: run.spec.seed,
  faults: asPlayed(run).spec.schedule.length,
  operations: operationsIn(asPlayed(run)),
  tried: 0,
});

/**
 * The rate of a real failure that had only its original run. Summaries compare with this object by
 * identity, and then do not say that the failure was reproduced.
 */
export const notRepeated = { runs: 1, failed: 1 };

/** The repro of a failed run. */
export function reproOf(failed: Run, origin: Repro['origin']): Repro {
  const run = asPlayed(failed);
  const { spec, outcome } = run;
  const { verdict, traceHash, build, host } = outcome;
  if (verdict.kind !== 'failed') {
    if (algorithmOf(spec.system) === undefined)
      throw notDeterministic(spec, 'One failed, and the other did not.');
    throw new Error(`a failing test passes when it is run again: ${JSON.stringify(spec)}`);
  }
  const { by, name, explanation, signature, symptoms } = verdict;
  const brief = symptoms?.find((one) => one.explanation === explanation)?.brief;
  // `minSuccesses` is dropped: a shrunk test has few operations, and must be able to pass once its
  // bug is fixed.
  const { minSuccesses, ...unlimited } = spec;
  return {
    kind: 'dissent-repro',
    spec: minSuccesses === undefined ? spec : unlimited,
    failure: {
      by,
      name,
      explanation,
      ...(brief && { brief }),
      ...(signature !== undefined && { signature }),
    },
    ...(traceHash === undefined ? { again: notRepeated } : { traceHash }),
    ...(build && { build }),
    ...(host && { host }),
    operations: operationsIn(run),
    origin,
  };
}

/**
 * Returns the repro of a failed run before shrinking. Its operations are scripted: real processes
 * never repeat exactly, but they then get the same requests and faults.
 */
export const unshrunkRepro = (run: Run): Repro =>
  reproOf({ ...run, spec: scripted(run) }, originOf(run));

/**
 * Returns the repro's test with the release of its Go server pinned. Without that, a real cluster
 * would run the installed release.
 */
export function pinnedSpec({ spec, build }: Pick<Repro, 'spec' | 'build'>): Repro['spec'] {
  if (build?.version === undefined) return spec;
  return { ...spec, systemOptions: { ...spec.systemOptions, [versionOption]: build.version } };
}

/** Returns the content of a repro file. */
export const serializeRepro = (repro: Repro): string =>
  documentText({ ...repro, projectPaths: projectPathsOf(repro.spec) });

/** The command that replays a repro file. */
export const replayCommand = (path: string): string =>
  `npx dissent replay ${shellWord(shortPath(path))}`;

/** Returns the command that shrinks a repro file. */
export const shrinkLine = (path: string): string => `npx dissent shrink ${shellWord(path)}`;

const replayable =
  'a file that `dissent hunt` wrote, or a run folder; `dissent store unpack` makes one of a packed run';

/**
 * Reads a repro file. `wanted` tells the error message what to suggest instead.
 *
 * Throws BadInput when there is no such file, or it is not a repro.
 */
export function readRepro(path: string, wanted = replayable): Repro {
  const input = readDocument(path, `.\nnext: give ${wanted}`);
  const parsed = reproSchema.safeParse(input);
  if (parsed.success) {
    const { formatVersion: _format, dissentVersion: _writer, ...repro } = parsed.data;
    const spec = withProjectFiles(path, repro.spec, repro.projectPaths);
    // Defaults are applied only if the repro's own adapter is loaded. Another of the same name may
    // be registered, with other options.
    const isLoaded = systems.get(spec.system)?.file === spec.systemFile;
    return { ...repro, spec: isLoaded ? withDefaults(spec, path) : spec };
  }
  if (!z.looseObject({ kind: z.literal('dissent-repro') }).safeParse(input).success) {
    throw new BadInput(
      `${path} is not a repro file: it holds ${outlineOf(input)}.\nnext: give ${wanted}`,
    );
  }
  throw new BadInput(describeIssues(parsed.error, input, path));
}

/**
 * Reads a repro that can be replayed event by event. Throws BadInput for a run folder and for a
 * real repro.
 */
export function readSimulatedRepro(path: string): Repro {
  const wanted = 'a *.repro.json that a simulated hunt wrote';
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    throw new BadInput(`${path} is a folder.\nnext: give ${wanted}`);
  }
  const repro = readRepro(path, wanted);
  if (repro.traceHash !== undefined) return repro;
  throw new BadInput(
    `${path} was found on real processes, which cannot be followed event by event.\nnext: give ${wanted}`,
  );
}

/** A real cluster shows no new messages or calls, so a fault that waits for one starts at `at`. */
function withoutNoveltyTrigger(entry: ScheduleEntry): ScheduleEntry {
  const { on, ...timed } = entry;
  if (on === undefined || !awaitsNovelty(on)) return entry;
  return entry.target === triggerTarget ? { ...timed, target: 'one' } : timed;
}

/**
 * Returns the repro's test for a real cluster: without simulator options, and with its release
 * pinned. An episode is reduced to its faults and operations.
 */
export function realTestOf(repro: Pick<Repro, 'spec' | 'build'>): Repro['spec'] {
  const { sim: _, inferred: __, episode, ...spec } = pinnedSpec(repro);
  // Entries that name an episode's spare nodes are dropped, because a schedule can name only the
  // initial members.
  const spares = (episode && spareNames(repro.spec)) ?? [];
  const namesSpare = (entry: object): boolean =>
    JSON.stringify(entry)
      .match(/\bn\d+\b/g)
      ?.some((node) => spares.includes(node)) === true;
  const schedule = spec.schedule.filter((entry) => !namesSpare(entry)).map(withoutNoveltyTrigger);
  return { ...spec, schedule, world: 'real' };
}
