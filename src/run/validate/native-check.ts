/**
 * A smoke test of a native client: one process runs the workload sequentially, so any anomaly is
 * the client's.
 */

import { clients, limit, phases } from '#packages/core/generator/index';
import { isRefusal } from '#packages/core/history/refusal';
import { stream } from '#packages/core/random/random';
import { extendedBy } from '#workloads/extension';
import { workloads } from '#workloads/index';
import { type NativeWorkload, nativeWorkload } from '#workloads/native';
import type { Session } from '../../system-kind/system.ts';
import { checkSafely } from '../analyze/verdict.ts';
import { processClient } from '../interpreter/client.ts';
import { interpret } from '../interpreter/interpreter.ts';
import { finalPhase, lazily } from '../interpreter/phases.ts';
import { RealTimeline } from '../interpreter/real-timeline.ts';
import { memoryRecorder } from '../interpreter/recorder.ts';

const operations = 80;
/** A busy machine must not make an adapter look wrong. */
const timeoutMs = 10_000;

/**
 * Returns a workload in the form for native clients, with its default options; undefined for a
 * custom one that is not loaded.
 */
export function nativeWorkloadNamed(
  name: string,
  nodes: readonly string[],
): NativeWorkload | undefined {
  const extended = extendedBy(name);
  const kind = extended ?? workloads.get(name);
  if (kind === undefined) return undefined;
  const options = kind.options.parse(extended?.extension?.example ?? {}) as Record<string, unknown>;
  return nativeWorkload(kind.create(options, { concurrency: 1, nodes }), options);
}

/**
 * Tries an adapter's native client with its workload. Returns the first error or anomaly, if any.
 */
export async function checkNativeClient(
  workload: NativeWorkload,
  session: Session,
  node: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  using timeline = new RealTimeline();
  const recorder = memoryRecorder();
  const history = recorder.operations;
  const final = () =>
    finalPhase(
      1,
      workload.probe,
      workload.finalOperations?.(history) ?? [],
      timeline.nowNs() + timeoutMs * 1e6,
    );
  const failed = new AbortController();
  const firstError = () => history.find((op) => op.error !== undefined && !isRefusal(op));
  await interpret({
    generator: phases(clients(limit(operations, workload.generator)), lazily(final)),
    concurrency: 1,
    random: stream(1, 'workload'),
    timeline,
    recorder,
    open: () => processClient(workload, session.connect(node), timeoutMs),
    signal: AbortSignal.any([signal, failed.signal]),
    onProgress: () => firstError() && failed.abort(),
  });
  const error = firstError();
  if (error !== undefined)
    return `${error.f} ${JSON.stringify(error.value)} failed: ${error.error}`;
  for (const checker of workload.checkers) {
    const { valid, reason, anomalies } = await checkSafely(checker, {
      history,
      timeLimitMs: timeoutMs,
    });
    if (valid === false) return anomalies?.[0]?.explanation ?? reason ?? `${checker.name} failed`;
  }
  return undefined;
}
