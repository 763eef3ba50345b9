/**
 * The library: a test suite can call `runTest`, `compare`, `chaos`, `failover` or `sweep` and
 * assert on the result.
 */

export { BadInput, exitCodes, HarnessFailure } from '#packages/core/errors';
export type { Regions } from '#packages/core/regions';
export type { BatchResult } from './batch/batch-folder.ts';
export type { ChaosInput } from './batch/chaos/api.ts';
export type { CapacityInput } from './batch/compare/capacity/capacity.ts';
export type { CompareInput } from './batch/compare/compare.ts';
export type { VariedInput } from './batch/compare/vary/vary.ts';
export type { FailoverInput } from './batch/failover/failover.ts';
export {
  chaos,
  compare,
  compareAcross,
  compareCapacity,
  failover,
  type ScorecardInput,
  scorecard,
  sweep,
} from './batch/public/measure.ts';
export type { SweepInput } from './batch/sweep/sweep.ts';
export { checkFile } from './check/check-file.ts';
export type { Analyzed, AnalyzeOptions } from './run/analyze/analyze.ts';
export { renderReports } from './run/analyze/render.ts';
export { buildSpec } from './run/public/build-spec.ts';
export { analyze, runTest } from './run/public/run-test.ts';
export type { RunOptions } from './run/run-test.ts';
export type { TestRequest } from './run/spec/build-spec.ts';
export { loadFaultFiles } from './run/spec/fault-files.ts';
export type { TestSpec } from './run/spec/spec.ts';
export { loadSystemFile } from './run/spec/system-files.ts';
export { systems } from './systems/index.ts';
