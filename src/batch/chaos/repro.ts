/** The repro files of a campaign's real failures. */

import { join, relative } from 'node:path';
import { HarnessFailure } from '#packages/core/errors';
import { parseSignature } from '#packages/core/failure-identity';
import { plural } from '#reports/kit/text';
import type { Results } from '#reports/run/results';
import { analyze, type CheckedFolder } from '../../run/analyze/analyze.ts';
import { failedWith } from '../../run/analyze/signature.ts';
import { readResults, readTest, writeWhole } from '../../run/folder/folder.ts';
import type { CampaignRun } from '../formats/campaign.ts';
import { signaturesOf, sumOfCoverage } from '../formats/hunt-coverage.ts';
import {
  notRepeated,
  type Repro,
  readRepro,
  serializeRepro,
  unshrunkRepro,
} from '../hunt/repro/repro.ts';
import {
  outcomeIn,
  type RealOptions,
  type RealOutcome,
  realCandidates,
  runReal,
} from '../hunt/run-real.ts';
import { shrinkFailure } from '../hunt/shrink/shrink-failure.ts';

/** In the folder of a run that failed. */
export const reproFile = 'repro.json';

/** Written beside it if a smaller test fails in the same way. */
const shrunkFile = 'shrunk.repro.json';

/** Undefined if the run did not fail. */
export function reproOfRun(outcome: RealOutcome): Repro | undefined {
  if (outcome.verdict.kind !== 'failed') return undefined;
  return unshrunkRepro({ spec: readTest(outcome.folder).spec, outcome });
}

export interface ShrinkOptions {
  /** The campaign's folder. */
  readonly folder: string;
  readonly budgetMs: number;
  readonly running: Omit<RealOptions, 'store' | 'words'>;
}

/** The results of early releases do not list their failures. */
async function storedFailure(folder: string, results: Results): Promise<CheckedFolder> {
  const [first, ...others] = (results.failures ?? []).map((one) => ({
    ...one,
    identity: parseSignature(one.signature),
  }));
  return first ? { folder, results, verdict: failedWith(first, others) } : analyze(folder);
}

/** Runs before a candidate counts as passing. Few, because each takes seconds. */
const runsPerCandidate = 2;

/**
 * Shrinks the failure of a run. The run's own folder stays, and that of the smallest failing run is
 * kept below `shrunk`. After a harness failure the run is returned unchanged, since its failure is
 * already saved.
 */
export async function shrunkRun(
  run: CampaignRun,
  { folder, budgetMs, running }: ShrinkOptions,
  runTest: typeof runReal = runReal,
): Promise<CampaignRun> {
  const own = run.folder === undefined ? undefined : join(folder, run.folder);
  const results = own === undefined ? undefined : readResults(own);
  if (own === undefined || run.repro === undefined || results === undefined) return run;
  const whole = readRepro(join(folder, run.repro));
  const failed = {
    spec: whole.spec,
    outcome: await outcomeIn(await storedFailure(own, results), running.knownFailures),
  };
  const store = join(folder, 'shrunk');
  const all = realCandidates(
    (spec, signal) => runTest(spec, { ...running, store, signal }),
    runsPerCandidate,
  );
  const discard: typeof all.discard = (outcome) =>
    outcome === failed.outcome || all.discard?.(outcome);
  try {
    const repro = await shrinkFailure(
      failed,
      { ...all, discard },
      { budgetMs, signal: running.signal },
    );
    const { again } = repro;
    // A smaller test that does not fail again is a worse repro than the original.
    if ((repro.amplified || isSmaller(repro, whole)) && again !== undefined && again.failed > 0) {
      writeWhole(own, shrunkFile, serializeRepro(repro));
      const shrunk = { faults: repro.spec.schedule.length, operations: repro.operations };
      return {
        ...run,
        ...withFaultsOf(repro, run),
        repro: relative(folder, join(own, shrunkFile)),
        shrunk,
        again,
        ...(repro.amplified && { amplified: true }),
      };
    }
    if (isSmaller(repro, whole) || again === undefined || again === notRepeated) return run;
    writeWhole(own, reproFile, serializeRepro({ ...whole, again }));
    return { ...run, again };
  } catch (error) {
    if (error instanceof HarnessFailure) return run;
    throw error;
  }
}

/** The run's signatures, with the fault kinds that remain after shrinking. */
function withFaultsOf({ spec }: Repro, { signatures = [] }: CampaignRun) {
  const kinds = spec.schedule.map(({ fault }) => fault.kind);
  return sumOfCoverage({ signatures }, { signatures: signaturesOf([], signatures, kinds) });
}

const isSmaller = ({ spec: a }: Repro, { spec: b }: Repro): boolean =>
  a.schedule.length < b.schedule.length ||
  (a.operations?.length ?? 0) < (b.operations?.length ?? 0) ||
  a.time < b.time;

/** The result of shrinking in a sentence; undefined if the run was not shrunk. */
export function shrinkingSaid({ shrunk, again, amplified }: CampaignRun): string | undefined {
  if (again === undefined) return undefined;
  const { runs, failed } = again;
  const how = `${failed} of ${plural(runs, 'more run')} of it failed in the same way`;
  if (shrunk === undefined) return `nothing smaller failed; ${how}`;
  const { faults, operations } = shrunk;
  return `${amplified ? 'amplified' : 'shrunk'} to ${plural(faults, 'fault')} and ${plural(operations, 'operation')}; ${how}`;
}
