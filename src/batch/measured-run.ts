/**
 * One checked run of a command that measures. Its run folder is kept only if it fails: hundreds
 * would fill the disk.
 */

import { rmSync } from 'node:fs';
import { z } from 'zod';
import { gapsOfHunt, sumOfClaims } from '#packages/core/claim';
import { exitCodes } from '#packages/core/errors';
import type { History } from '#packages/core/history/operation';
import type { Attempts } from '#packages/core/metrics/attempts';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { measuredAttempts } from '#packages/core/metrics/outage-threshold';
import type { Leadership } from '#packages/core/metrics/types';
import { shortPath } from '#packages/core/short-path';
import { gapTexts } from '#reports/kit/claim-text';
import { plain, plural } from '#reports/kit/text';
import { exitCodeOfMany, type Verdict } from '../run/analyze/verdict.ts';
import type { Circumstances } from '../run/folder/folder.ts';
import { evidenceOf, type Recorded, readRecorded, workloadEndNs } from '../run/folder/recorded.ts';
import { runInMemory } from '../run/run-in-memory.ts';
import { type RunOptions, runTest } from '../run/run-test.ts';
import type { TestSpec } from '../run/spec/spec.ts';
import { evidenceIn } from '../run/witness.ts';
import { coverageFields } from './formats/hunt-coverage.ts';

/** What the check of a run found. These fields are stored in `results.jsonl`. */
export const runCheckFields = {
  /** The run folder, if it shows a violation. */
  violation: z.string().optional(),
  /** The run folder, if the cluster did not recover after the heal. */
  notRecovered: z.string().optional(),
  /** Why the run is inconclusive, if so. */
  unchecked: z.string().optional(),
  /** Whether it was too small to show anything. */
  idle: z.literal(true).optional(),
  /** Of a run that passed. */
  claims: coverageFields.claims,
};
export type RunCheck = Readonly<z.infer<z.ZodObject<typeof runCheckFields>>>;

function checkOf(verdict: Verdict, claims: RunCheck['claims'], folder?: string): RunCheck {
  if (verdict.kind === 'undecided') return { unchecked: verdict.reason };
  if (verdict.kind === 'idle') return { idle: true };
  if (verdict.kind === 'passed') return { claims };
  if (folder === undefined) return {};
  const path = shortPath(folder);
  return verdict.by === 'liveness' ? { notRecovered: path } : { violation: path };
}

const gapsIn = (runs: readonly RunCheck[]) =>
  gapsOfHunt(sumOfClaims(runs.flatMap(({ claims = [] }) => claims)));

/** Of the runs of one system. */
export function exitCodeOfChecks(runs: readonly RunCheck[]): number {
  const code = exitCodeOfMany(
    runs.map(({ violation, notRecovered, unchecked, idle }) => {
      if (violation !== undefined) return { kind: 'failed' };
      if (notRecovered !== undefined) return { kind: 'failed', by: 'liveness' };
      if (unchecked !== undefined) return { kind: 'undecided' };
      return { kind: idle ? 'idle' : 'passed' };
    }),
  );
  return code === exitCodes.valid && gapsIn(runs).length > 0 ? exitCodes.unknown : code;
}

export interface MeasuredRun {
  readonly history: History;
  /**
   * From the nodes' traces. Empty in simulation, where the nemesis learns the leader exactly when a
   * fault fires.
   */
  readonly leaderships: readonly Leadership[];
  /** When nodes became leaders, in ns; empty if they do not report it. */
  readonly electedNs: readonly number[];
  readonly check: RunCheck;
  readonly verdict: Verdict;
  /** When the violation showed, if that is known. */
  readonly failedAtMs?: number | undefined;
  /** How long the harness of a real run was stalled in each second. */
  readonly harnessLag?: Circumstances['harnessLag'];
  /** The run folder, if it was kept. */
  readonly folder?: string;
  /** The Toxiproxy of a real run, and the version of an installed server. */
  readonly proxy?: string | undefined;
  readonly version?: string | undefined;
}

interface MeasuredOptions extends RunOptions {
  /** Whether a real run keeps its folder even if it passes. */
  readonly keepsFolder?: boolean;
}

/** The attempts of a run of this test, with its outage threshold. */
export const attemptsIn = (
  history: History,
  { outageThresholdMs }: Pick<TestSpec, 'outageThresholdMs'>,
): Attempts =>
  measuredAttempts({
    history,
    faults: faultWindowsOf(history),
    workloadEndNs: workloadEndNs(history),
    outageThresholdMs,
  });

export const measuredRun = (spec: TestSpec, options: MeasuredOptions): Promise<MeasuredRun> =>
  ({ sim: inMemory, real: inFolder })[spec.world](spec, options);

async function inMemory(spec: TestSpec, options: RunOptions): Promise<MeasuredRun> {
  const { signal } = options;
  const electedNs: number[] = [];
  const observing = {
    ...(signal && { signal }),
    observe: ({ ev, timeNs }: { readonly ev: string; readonly timeNs: number }) => {
      if (ev === 'becomeLeader') electedNs.push(timeNs);
    },
  };
  const { verdict, claims, ...run } = await runInMemory(spec, {
    ...observing,
    core: 'all',
    allowsStalls: true,
  });
  const { history, version } = run;
  const measured = {
    history,
    version,
    verdict,
    leaderships: [],
    electedNs: run.electedNs ?? electedNs,
  };
  if (verdict.kind !== 'failed' || signal?.aborted === true) {
    return { ...measured, check: checkOf(verdict, claims) };
  }
  // A simulation is deterministic, so a second run leaves the folder and the report of this one.
  const { folder } = await runTest(spec, options);
  const check = checkOf(verdict, claims, folder);
  if (run.ended === 'exhausted') return { ...measured, check, folder };
  // A broken invariant has cut the first run short.
  return {
    ...(await measuredIn(await readRecorded(folder))),
    leaderships: [],
    check,
    verdict,
    folder,
  };
}

async function inFolder(spec: TestSpec, options: MeasuredOptions): Promise<MeasuredRun> {
  const { folder, results, verdict } = await runTest(spec, { ...options, allowsStalls: true });
  const recorded = await readRecorded(folder);
  const measured = await measuredIn(recorded);
  const { proxy, version, originNs, harnessLag } = recorded.circumstances;
  const isKept = verdict.kind === 'failed' || options.keepsFolder === true;
  if (!isKept) rmSync(folder, { recursive: true });
  return {
    ...measured,
    check: checkOf(verdict, results.claims, folder),
    verdict,
    failedAtMs: evidenceIn(results, recorded.history, originNs)?.untilMs,
    ...(isKept && { folder }),
    harnessLag,
    proxy: proxy?.startsWith('none') ? undefined : proxy,
    version,
  };
}

async function measuredIn(recorded: Recorded): Promise<Omit<MeasuredRun, 'check' | 'verdict'>> {
  const { leaderships } = await evidenceOf(recorded);
  const electedNs = leaderships.map(({ startMs }) => startMs * 1e6);
  return { history: recorded.history, leaderships, electedNs };
}

/** The lines of a report about the checks of the runs of each system. */
export function checkWarnings(...systems: readonly (readonly RunCheck[])[]): readonly string[] {
  const runs = systems.flat();
  const unchecked = runs.flatMap((run) => run.unchecked ?? []);
  return [
    ...runs.flatMap(({ violation }) =>
      violation === undefined ? [] : [`Consistency violation: see ${violation}.`],
    ),
    ...runs.flatMap(({ notRecovered }) =>
      notRecovered === undefined
        ? []
        : [`The cluster did not recover after the faults: see ${notRecovered}.`],
    ),
    ...(runs.length > 0 && runs.every(({ idle }) => idle)
      ? ['In every run no write succeeded, or no response could have revealed an anomaly.']
      : []),
    ...systems
      .flatMap((own) => gapTexts(gapsIn(own)))
      .map((text) => `Inconclusive: ${plain(text)}.`),
    ...(unchecked.length === 0
      ? []
      : [`The check of ${plural(unchecked.length, 'run')} was inconclusive: ${unchecked[0]}`]),
  ];
}
