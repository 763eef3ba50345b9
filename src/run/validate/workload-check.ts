/** Validates on real processes a system that serves only a workload of its own. */

import { join } from 'node:path';
import { type RunOptions, runTest } from '../run-test.ts';
import { buildSpec, type TestRequest } from '../spec/build-spec.ts';
import { isExcluded } from '../spec/possible-faults.ts';
import type { AdapterCheck } from './adapter-check.ts';

/**
 * Runs a short test below `folder`, with a restart if the adapter allows one. The check passes if
 * it is valid.
 */
export async function checkWorkload(
  request: TestRequest,
  folder: string,
  options: Pick<RunOptions, 'signal' | 'network'>,
): Promise<AdapterCheck> {
  const restarts = !isExcluded('kill', [request.system]);
  const schedule = restarts ? [{ at: 1000, for: 500, target: 'n1', fault: { kind: 'kill' } }] : [];
  const spec = buildSpec({ ...request, name: 'workload', rate: 20, time: 4, schedule }, 1);
  const run = await runTest(spec, { ...options, store: folder });
  options.signal?.throwIfAborted();
  const name = `${spec.nodes} nodes pass a short test of ${spec.workload}${restarts ? ' with a restart' : ''}`;
  if (run.results.valid === true) return { name };
  const next = `see ${join(run.folder, 'report.html')}`;
  return { name, problem: run.results.reasons.join('; '), next };
}
