/**
 * Runs a failing test once more with source tracing, so that its report can name the source lines
 * that led to the failure.
 */

import { rmSync } from 'node:fs';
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
import { ownedFolder } from '../../../cluster/owned-folder.ts';
import { runFiles } from '../../../run/folder/run-files.ts';
import { repeatEndNs } from '../../../run/loop/repeated-stall.ts';
import type { ProgramRun } from '../../../run/programs/jobs.ts';
import { runFresh } from '../../../run/programs/run-program.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { traceVariable } from '../../../system-kind/source-trace.ts';
import { programSimulatorOf } from '../../../systems/index.ts';
import { readSource } from './read-source.ts';
import type { Repro } from './repro.ts';

/**
 * The time limit of the traced run. Tracing a long liveness failure can take many minutes, which
 * must not delay the ordinary evidence.
 */
const timeLimitSeconds = 60;

const outlineOf = (history: History, untilNs: number): unknown =>
  history.filter(({ time }) => time < untilNs).map(({ time, type }) => [time, type]);

/** Returns whether a traced run has the history of the run in `folder`, up to `untilNs`. */
const hasHistoryOf = async (folder: string, run: ProgramRun, untilNs = Infinity) =>
  isDeepStrictEqual(
    outlineOf(run.history, untilNs),
    outlineOf((await readHistory(join(folder, runFiles.history))).history, untilNs),
  );

/** Returns when the trace of a stall may end, because further steps would run the same lines. */
function traceEndNs({ spec }: Repro, { results }: ReportData): number | undefined {
  const stall = results.evidence?.liveness;
  return stall && spec.sim?.stepLoop && repeatEndNs(spec, [1e6 * stall.fromMs, 1e6 * stall.toMs]);
}

/**
 * Matches the folders of absolute paths. They are removed from messages, because a page must not
 * depend on where the project and the temporary files are.
 */
const absoluteFolders = /(?<![\w.])\/(?:[^\s/]*\/)+/g;

const unavailable = (reason: string): SourceEvidence => ({ kind: 'unavailable', reason });

async function trace(
  folder: string,
  repro: Repro,
  data: ReportData,
  traced: TestSpec,
  signal: AbortSignal,
  endsAtNs?: number,
): Promise<SourceEvidence> {
  const run = await runFresh({ spec: traced, stopsAtCrash: true, endsAtNs }, { signal });
  signal.throwIfAborted();
  const { sourceSteps: steps = [] } = run;
  if (
    !steps.some(({ records }) => records.some(({ changes, stack }) => changes || stack.length > 0))
  )
    return unavailable(
      'the program reported no trace; docs/source-lines.md says what its language needs',
    );
  // Check that tracing did not change the execution. Outside the step loop the trace hash also
  // covers the program's output, which tracing adds to, so the histories are compared instead.
  const isSame =
    repro.spec.sim?.stepLoop && endsAtNs === undefined
      ? run.traceHash === data.results.traceHash
      : await hasHistoryOf(folder, run, endsAtNs);
  // A repeat that ends early lacks the short steps with which the test may have passed an earlier
  // stall.
  if (!isSame && endsAtNs !== undefined) return trace(folder, repro, data, traced, signal);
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
 * Returns the source lines of a failure. `data` is the report of the repro's run in `folder`.
 * Returns undefined if that run passed, or if the system cannot be traced. It never rejects, so
 * that the ordinary evidence remains.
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
  const scratch = ownedFolder('trace');
  let signal: AbortSignal | undefined;
  try {
    const variables = await prepare(repro.spec, scratch);
    const env = { ...repro.spec.env, ...variables, [traceVariable]: 'all' };
    signal = AbortSignal.timeout(1000 * timeLimitSeconds);
    return await trace(
      folder,
      repro,
      data,
      { ...repro.spec, env },
      signal,
      traceEndNs(repro, data),
    );
  } catch (error) {
    if (signal?.aborted) return unavailable(`tracing took more than ${timeLimitSeconds} s`);
    const [reason = ''] = String(Object(error).message ?? error).split('\n');
    return unavailable(reason.replace(absoluteFolders, ''));
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}
