/** Runs a failing test once more with a traced program, to name the lines of its failure. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { readHistory } from '#packages/core/history/index';
import type { History } from '#packages/core/history/operation';
import { blamedLead } from '#reports/run/lead-cause';
import type { ReportData } from '#reports/run/types';
import { momentsOf } from '#reports/source/blame';
import { quotedMessages } from '#reports/source/exchange';
import { sourceLines } from '#reports/source/lines';
import { recordingOf } from '#reports/source/recording';
import type { SourceEvidence } from '#reports/source/types';
import { runFiles } from '../../../run/folder/run-files.ts';
import { runFresh } from '../../../run/programs/run-program.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { traceVariable } from '../../../system-kind/source-trace.ts';
import { programSimulatorOf } from '../../../systems/index.ts';
import { readSource } from './read-source.ts';
import type { Repro } from './repro.ts';

/** Tracing a long stall can take many minutes, for which the ordinary evidence must not wait. */
const timeLimitSeconds = 60;

const outlineOf = (history: History): unknown => history.map(({ time, type }) => [time, type]);

/** A page must not depend on where the project and the temporary files are. */
const absoluteFolders = /(?<![\w.])\/(?:[^\s/]*\/)+/g;

const unavailable = (reason: string): SourceEvidence => ({ kind: 'unavailable', reason });

async function trace(
  folder: string,
  repro: Repro,
  data: ReportData,
  traced: TestSpec,
  signal: AbortSignal,
): Promise<SourceEvidence> {
  const run = await runFresh({ spec: traced, stopsAtCrash: true }, { signal });
  signal.throwIfAborted();
  const { sourceSteps: steps = [] } = run;
  if (
    !steps.some(({ records }) => records.some(({ changes, stack }) => changes || stack.length > 0))
  )
    return unavailable(
      'the program reported no trace; docs/source-lines.md says what its language needs',
    );
  // Outside the step loop, the hash also covers the program's output, and so the trace itself.
  const isSame = repro.spec.sim?.stepLoop
    ? run.traceHash === data.results.traceHash
    : isDeepStrictEqual(
        outlineOf(run.history),
        outlineOf((await readHistory(join(folder, runFiles.history))).history),
      );
  if (!isSame) return unavailable('the traced program took a different execution');
  const name = blamedLead(data.results)?.lead ?? data.results.failure?.name ?? '';
  const lines = sourceLines({
    name,
    moments: momentsOf(data),
    quoted: quotedMessages(data),
    steps,
  });
  const project = dirname(repro.spec.systemFile ?? '.');
  return {
    kind: 'traced',
    ...recordingOf(lines, steps, (file) => readSource(resolve(project, file))),
  };
}

/**
 * `data` is the report of the repro's run in `folder`. Returns undefined if that passed, or if the
 * system is not traced. It never rejects, so that the ordinary evidence remains.
 */
export async function sourceEvidence(
  folder: string,
  repro: Repro,
  data: ReportData,
): Promise<SourceEvidence | undefined> {
  const prepare = programSimulatorOf(repro.spec.system)?.prepareTrace;
  if (prepare === undefined || data.results.evidence === undefined) return undefined;
  if (data.results.failure?.name === 'traffic-is-bounded')
    return unavailable('a message storm takes too long to trace');
  const scratch = mkdtempSync(join(tmpdir(), 'dissent-trace-'));
  let signal: AbortSignal | undefined;
  try {
    const variables = await prepare(repro.spec, scratch);
    const env = { ...repro.spec.env, ...variables, [traceVariable]: 'all' };
    signal = AbortSignal.timeout(1000 * timeLimitSeconds);
    return await trace(folder, repro, data, { ...repro.spec, env }, signal);
  } catch (error) {
    if (signal?.aborted) return unavailable(`tracing took more than ${timeLimitSeconds} s`);
    const [reason = ''] = String(Object(error).message ?? error).split('\n');
    return unavailable(reason.replace(absoluteFolders, ''));
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
