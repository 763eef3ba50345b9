/** Hunts as users get them. A suite asserts only on the verdict, so they also print its caveats. */

import { printError } from '#packages/core/invocation';
import { verdictLines } from '#reports/hunt/console';
import { type OptionNames, warnOfUnknownOptions } from '../../run/public/ignored-options.ts';
import { byBug } from '../bugs/hunt-bugs.ts';
import type { HuntResult } from '../formats/hunt-result.ts';
import { type HuntOptions, huntIn, type RealHuntOptions } from '../hunt/hunt.ts';

const common: OptionNames<HuntOptions | RealHuntOptions> = {
  system: true,
  systemFile: true,
  systemOptions: true,
  workload: true,
  workloads: true,
  workloadFile: true,
  workloadOptions: true,
  stringWorkloads: true,
  consistencyModels: true,
  nemesis: true,
  faultFiles: true,
  nodes: true,
  clients: true,
  rate: true,
  closedLoop: true,
  time: true,
  opTimeoutMs: true,
  recoveryTimeoutMs: true,
  checkTimeoutMs: true,
  electionTimeoutMs: true,
  sim: true,
  regions: true,
  nodeCpu: true,
  diskProfile: true,
  check: true,
  minSuccesses: true,
  oddValues: true,
  isNative: true,
  hasCostlyClients: true,
  seed: true,
  runs: true,
  timeBudgetSeconds: true,
  shard: true,
  workers: true,
  corpus: true,
  failuresMax: true,
  known: true,
  shrinkBudgetMs: true,
  shrinksWithinBudget: true,
  out: true,
  folder: true,
  command: true,
  signal: true,
  onFolder: true,
  onTrouble: true,
  onFailure: true,
  onProgress: true,
};

const simulated: OptionNames<HuntOptions> = { ...common, coverage: true };

const real: OptionNames<RealHuntOptions> = {
  ...common,
  runsPerCandidate: true,
  toxiproxy: true,
  network: true,
};

const advice = {
  world: 'hunt() simulates, and huntReal() tests real clusters',
  schedule: 'a hunt generates its schedules, and runTest() runs a written one',
};

function withSummary(result: HuntResult): HuntResult {
  printError(`hunt of ${result.system}: ${verdictLines(byBug(result)).join('\n  ')}`);
  return result;
}

/**
 * Runs a simulated hunt. If it is aborted, it returns the results so far.
 *
 * Throws BadInput for a hunt without a limit or a subject that cannot be tested, and HarnessFailure
 * if the harness finishes no test.
 */
export async function hunt(options: HuntOptions): Promise<HuntResult> {
  warnOfUnknownOptions('hunt', options, simulated, advice);
  return withSummary(await huntIn('sim', options));
}

/**
 * Like `hunt`, on real clusters. One run folder for each signature is kept in `runs` below `out`.
 */
export async function huntReal(options: RealHuntOptions): Promise<HuntResult> {
  warnOfUnknownOptions('huntReal', options, real, advice);
  return withSummary(await huntIn('real', options));
}
