/** `buildSpec` as users get it. A misspelt field would silently give another test. */

import * as internal from '../spec/build-spec.ts';
import type { TestSpec } from '../spec/spec.ts';
import { type OptionNames, warnOfUnknownOptions } from './ignored-options.ts';

/** The options that the public `buildSpec` knows. It warns of any other. */
export const requestFields: OptionNames<internal.TestRequest> = {
  system: true,
  systemOptions: true,
  workload: true,
  workloadFile: true,
  workloadOptions: true,
  consistencyModels: true,
  oddValues: true,
  nemesis: true,
  alike: true,
  intensity: true,
  interval: true,
  faultFiles: true,
  check: true,
  minSuccesses: true,
  require: true,
  finalChecks: true,
  nodes: true,
  firstNode: true,
  clients: true,
  rate: true,
  closedLoop: true,
  time: true,
  opTimeoutMs: true,
  recoveryTimeoutMs: true,
  checkTimeoutMs: true,
  outageThresholdMs: true,
  seed: true,
  world: true,
  network: true,
  bypassProxies: true,
  nodeCpu: true,
  regions: true,
  diskProfile: true,
  sim: true,
  trace: true,
  name: true,
  schedule: true,
};

/**
 * Completes a test request with defaults and a fault schedule generated from the seed.
 *
 * Throws BadInput for whatever cannot be used.
 */
export function buildSpec(asked: internal.TestRequest, seed: number): TestSpec {
  warnOfUnknownOptions('buildSpec', asked, requestFields);
  return internal.buildSpec(asked, seed);
}
