/**
 * The commands that measure, as users get them. A misspelt option would measure something else.
 * Each is loaded at its first call, so that a program which only runs tests does not load them all.
 */

import type { CampaignReportData } from '#reports/campaign/types';
import type { CapacityComparison, VariedComparison } from '#reports/curves/types';
import type { FailoverResult } from '#reports/failover/types';
import type { Scorecard } from '#reports/scorecard/types';
import type { SweepResult } from '#reports/sweep/types';
import { requestFields } from '../../run/public/build-spec.ts';
import { type OptionNames, warnOfUnknownOptions } from '../../run/public/ignored-options.ts';
import { runOptions } from '../../run/public/run-test.ts';
import type { RunOptions } from '../../run/run-test.ts';
import type { BatchResult, ResumeOptions } from '../batch-folder.ts';
import type { ChaosInput } from '../chaos/api.ts';
import type { CapacityInput } from '../compare/capacity/capacity.ts';
import type { CompareInput } from '../compare/compare.ts';
import type { Comparison } from '../compare/comparison.ts';
import type { VariedInput } from '../compare/vary/vary.ts';
import type { FailoverInput, FailoverOptions } from '../failover/failover.ts';
import type { ScorecardRequest } from '../scorecard/plan.ts';
import type { SweepInput, SweepOptions } from '../sweep/sweep.ts';

const batchOptions: OptionNames<RunOptions & ResumeOptions> = {
  ...runOptions,
  folder: true,
  commandLine: true,
};
const failoverOptions: OptionNames<FailoverOptions> = {
  ...batchOptions,
  expectations: true,
  onProgress: true,
};
const sweepOptions: OptionNames<SweepOptions> = { ...batchOptions, onPoint: true };

const { system: _system, systemOptions: _options, ...testFields } = requestFields;
const compareFields: OptionNames<CompareInput> = { ...testFields, systems: true, rounds: true };
const capacityFields: OptionNames<CapacityInput> = { ...compareFields, maxP99Ms: true };
const variedFields: OptionNames<VariedInput> = { ...capacityFields, vary: true, capacity: true };

const common: OptionNames<FailoverInput | SweepInput | ChaosInput> = {
  world: true,
  seed: true,
  rate: true,
  nodeCpu: true,
  regions: true,
  diskProfile: true,
  outageThresholdMs: true,
};

const failoverFields: OptionNames<FailoverInput> = {
  ...common,
  systems: true,
  nodes: true,
  ways: true,
  times: true,
  opTimeoutMs: true,
  workload: true,
  expect: true,
};

const sweepFields: OptionNames<SweepInput> = {
  ...common,
  system: true,
  nodes: true,
  fault: true,
  from: true,
  to: true,
  target: true,
  runs: true,
};

const chaosFields: OptionNames<ChaosInput> = {
  ...common,
  systems: true,
  systemOptions: true,
  machine: true,
  workload: true,
  workloadFile: true,
  workloadOptions: true,
  consistencyModels: true,
  faultFiles: true,
  check: true,
  minSuccesses: true,
  recoveryTimeoutMs: true,
  groups: true,
  minutes: true,
  shard: true,
  workers: true,
  corpus: true,
  known: true,
  keep: true,
  shrinkBudgetSeconds: true,
};

const advice = {
  systemOptions: 'write options after the name of a system, as in raft:preVote=false',
  capacity: 'compareCapacity() searches for the capacity',
  vary: 'compareAcross() varies a dimension',
};

/**
 * Runs the same test on several systems, and tests their differences for significance. Without
 * `rounds`, a simulated comparison adds rounds until its differences are decided.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws.
 */
export async function compare(
  input: CompareInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<Comparison>> {
  warnOfUnknownOptions('compare', input, compareFields, advice);
  warnOfUnknownOptions('compare', options, batchOptions);
  return (await import('../compare/compare.ts')).compare(input, options);
}

/**
 * Finds the highest rate that each system sustains, without faults and under each fault.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws.
 */
export async function compareCapacity(
  input: CapacityInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<CapacityComparison>> {
  warnOfUnknownOptions('compareCapacity', input, capacityFields, advice);
  warnOfUnknownOptions('compareCapacity', options, batchOptions);
  return (await import('../compare/capacity/capacity.ts')).compareCapacity(input, options);
}

/**
 * Repeats a comparison for each value of one dimension, such as the number of nodes.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws.
 */
export async function compareAcross(
  input: VariedInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<VariedComparison>> {
  warnOfUnknownOptions('compareAcross', input, variedFields, advice);
  warnOfUnknownOptions('compareAcross', options, batchOptions);
  return (await import('../compare/vary/vary.ts')).compareAcross(input, options);
}

export type ScorecardInput = Pick<ScorecardRequest, 'systems'> &
  Partial<Omit<ScorecardRequest, 'scenarios'>> & {
    /** The names or files of scenarios. By default, all the standard ones. */
    readonly scenarios?: readonly string[];
  };

/**
 * Gives each system an outcome in each scenario, and checks it against stored scorecards.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws when nothing was
 * measured before.
 */
export async function scorecard(
  input: ScorecardInput,
  options: RunOptions & ResumeOptions,
): Promise<BatchResult<Scorecard>> {
  const { nemesis: _, schedule: __, ...fields } = compareFields;
  warnOfUnknownOptions('scorecard', input, { ...fields, scenarios: true, stored: true }, advice);
  warnOfUnknownOptions('scorecard', options, batchOptions);
  const { scenariosNamed, standard } = await import('../scorecard/scenarios.ts');
  const { scorecard: runScorecard } = await import('../scorecard/scorecard.ts');
  const { systemsGiven } = await import('../system-argument.ts');
  const scenarios = scenariosNamed(input.scenarios ?? [standard]);
  return runScorecard({ ...input, systems: await systemsGiven(input.systems), scenarios }, options);
}

/**
 * Measures the downtime after repeated leader failures, and checks it against objectives.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws when nothing was
 * measured before.
 */
export async function failover(
  input: FailoverInput,
  options: FailoverOptions,
): Promise<BatchResult<FailoverResult>> {
  warnOfUnknownOptions('failover', input, failoverFields, advice);
  warnOfUnknownOptions('failover', options, failoverOptions);
  return (await import('../failover/failover.ts')).failover(input, options);
}

/**
 * Finds the intensity of a fault that a system no longer tolerates.
 *
 * Throws BadInput for a request that cannot be run, and what `runTest` throws when nothing was
 * measured before.
 */
export async function sweep(
  input: SweepInput,
  options: SweepOptions,
): Promise<BatchResult<SweepResult>> {
  warnOfUnknownOptions('sweep', input, sweepFields, advice);
  warnOfUnknownOptions('sweep', options, sweepOptions);
  return (await import('../sweep/sweep.ts')).sweep(input, options);
}

/**
 * Runs a campaign of simulated and real tests under every group of faults, for a fixed time.
 */
export async function chaos(
  input: ChaosInput,
  options: RunOptions,
): Promise<BatchResult<CampaignReportData>> {
  warnOfUnknownOptions('chaos', input, chaosFields, advice);
  warnOfUnknownOptions('chaos', options, batchOptions);
  return (await import('../chaos/api.ts')).chaos(input, options);
}
