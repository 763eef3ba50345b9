/**
 * Moves a test into network namespaces when its nodes bypass the proxies. They are not the default,
 * because a program that dials 127.0.0.1 reaches no peer there, and would be blamed for it.
 */

import { perCommand } from '#packages/core/command-scope';
import { BadInput, exitCodes, HarnessFailure } from '#packages/core/errors';
import { plain } from '#reports/kit/text';
import type { CheckedFolder } from './analyze/analyze.ts';
import { type CheckedRunOptions, runTest } from './run-test.ts';
import type { TestSpec } from './spec/spec.ts';
import { warnOnce } from './warn-once.ts';

const controlSeconds = 2;

/** By system and options, once a bypass was seen: whether it works in namespaces. */
const worksInNamespaces = perCommand(() => new Map<string, boolean>());

const isBypassed = ({ results }: CheckedFolder): boolean =>
  results.valid === 'unknown' &&
  results.faults.some(
    ({ observation }) => observation?.kind === 'missed' && observation.isBypassed,
  );

/** Runs the test there without faults. */
async function whyNotInNamespaces(
  spec: TestSpec,
  options: CheckedRunOptions,
): Promise<string | undefined> {
  const time = Math.min(spec.time, controlSeconds);
  const control = {
    ...spec,
    name: 'namespace-control',
    time,
    schedule: [],
    nemesis: [],
    require: [],
    minSuccesses: undefined,
  };
  try {
    const quiet = { ...options, summary: false, onSightings: undefined };
    const { results, folder } = await runTest(control, quiet);
    if (results.exitCode === exitCodes.valid) return undefined;
    return `it does not pass there without faults; see ${folder}`;
  } catch (error) {
    if (error instanceof BadInput || error instanceof HarnessFailure)
      return error.message.split('\n')[0];
    throw error;
  }
}

/**
 * Runs a test like `runTest`, and again in network namespaces if its traffic bypassed the proxies
 * and no network was requested. Not for measurements, which must stay on one network.
 */
export async function runUnbypassed(
  spec: TestSpec,
  options: CheckedRunOptions,
): Promise<CheckedFolder> {
  if (options.network !== undefined || spec.world !== 'real') return runTest(spec, options);
  const key = JSON.stringify([spec.systemFile, spec.systemOptions]);
  const moved = { ...options, network: 'namespaces' } as const;
  if (worksInNamespaces().get(key)) return runTest(spec, moved);
  const first = await runTest(spec, options);
  if (worksInNamespaces().has(key) || !isBypassed(first) || options.signal?.aborted) return first;
  warnOnce(
    'traffic bypassed the proxies; trying network namespaces (to start there, set `network: namespaces` in the adapter)',
  );
  const obstacle = await whyNotInNamespaces(spec, moved);
  if (options.signal?.aborted) return first;
  worksInNamespaces().set(key, obstacle === undefined);
  if (obstacle === undefined) return runTest(spec, moved);
  warnOnce(`the test cannot be repeated in network namespaces: ${plain(obstacle)}`);
  return first;
}
