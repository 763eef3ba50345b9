/**
 * Runs one test, real or simulated. Clients execute the operations of a workload against a cluster,
 * while a nemesis injects the faults of a schedule. Every invocation, completion and fault is
 * recorded in a history, which checkers then test for anomalies.
 *
 *     prepare    load the custom parts, and refuse a test that cannot run
 *     record     start the cluster; run the workload under faults, heal, run the final operations; stop the cluster (execute/)
 *     analyze    check and measure the run folder, and write its results and reports (analyze/)
 */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { validateSchedule } from '#nemesis/schedule/validate';
import { BadInput, exitCodes, HarnessFailure, Undecided } from '#packages/core/errors';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { statusLine } from '#reports/kit/status-line';
import type { NetworkKind } from '../cluster/network/network.ts';
import { systems } from '../systems/index.ts';
import { analyze, type CheckedFolder } from './analyze/analyze.ts';
import type { CheckOptions } from './analyze/check.ts';
import { recordReal } from './execute/record-real.ts';
import { recordSimulated } from './execute/record-sim.ts';
import type { SimulateOptions } from './execute/simulate.ts';
import type { SimulatedRun } from './execute/simulated-run.ts';
import { createRunFolder, writeWhole } from './folder/folder.ts';
import { dropLargeData } from './folder/node-data.ts';
import { runFiles } from './folder/run-files.ts';
import { withAllowance } from './load/node-cpu.ts';
import { refuseRealMistake } from './loop/glue-mistake.ts';
import { requireRealLeader } from './loop/missing-leader.ts';
import { refuseUnknownGroups, targetableNodes } from './spec/build-spec.ts';
import { concealed, revealed } from './spec/credentials.ts';
import { known, workloadsOf } from './spec/known.ts';
import { withNetwork } from './spec/network-of.ts';
import { onHosts } from './spec/on-hosts.ts';
import { loadParts } from './spec/parts.ts';
import { refuseUnsupportedHere } from './spec/possible-faults.ts';
import type { TestSpec } from './spec/spec.ts';
import type { Sighting } from './triggers/observer.ts';

export interface RunOptions {
  /** The results directory, in which the run folder is created. */
  readonly store: string;
  readonly ports?: { readonly from: number; readonly to: number };
  /** URL of a running Toxiproxy, or which kind to start. Default: auto. */
  readonly toxiproxy?: string;
  /** Replaces the network of the test; see docs/network.md. */
  readonly network?: NetworkKind | undefined;
  /** For each node, its host as ssh knows it. By default all run on this machine. */
  readonly hosts?: readonly string[];
  /**
   * Simulation: the nodes that must make progress at the end, as in `simulate`; by default `all`.
   */
  readonly core?: SimulateOptions['core'];
  /** Simulated programs: waits for a debugger on this port of 127.0.0.1; 0 chooses a free one. */
  readonly inspectPort?: number | undefined;
  /** Aborting it stops the run early; the history until then is analyzed. */
  readonly signal?: AbortSignal;
  /** The output stream for progress and the summary. If omitted, nothing is printed. */
  readonly words?: NodeJS.WriteStream;
  /** Real clusters: receives the crash points that the nodes reached. */
  readonly onSightings?: ((sightings: readonly Sighting[]) => void) | undefined;
  /** Whether to print the summary; true by default. */
  readonly summary?: boolean;
}

/** With the options that only Dissent's own batches use. */
export interface CheckedRunOptions extends RunOptions, Pick<CheckOptions, 'allowsStalls'> {
  /** Called with the new run folder, which remains even if the run rejects. */
  readonly onFolder?: (folder: string) => void;
}

/**
 * Runs a test and analyzes it. Whatever the system under test does is in the results, never an
 * exception.
 *
 * Rejects with BadInput for a spec that cannot be run, and with HarnessFailure if the harness
 * itself fails.
 */
export async function runTest(given: TestSpec, options: CheckedRunOptions): Promise<CheckedFolder> {
  const spec = await prepare(given, options);
  const folder = newFolder(spec, options);
  options.onFolder?.(folder);
  await record(spec, folder, options);
  const checked = await finishTest(folder, options);
  if (spec.world !== 'real' || options.signal?.aborted) return checked;
  requireRealLeader(spec, checked.results);
  await refuseRealMistake(spec, checked);
  return checked;
}

/**
 * Simulates a test into a new run folder, which `finishTest` can analyze. `isVerified`: as in
 * `simulate`.
 */
export async function simulateIntoFolder(
  given: TestSpec,
  options: RunOptions,
  isVerified = false,
): Promise<{ readonly folder: string; readonly run: SimulatedRun }> {
  const spec = await prepare(given, options);
  const folder = newFolder(spec, options);
  return {
    folder,
    run: await recordSimulated({ ...options, spec, folder, status: statusLine() }, isVerified),
  };
}

function newFolder({ name, schedule }: TestSpec, { store }: RunOptions): string {
  const folder = createRunFolder(store, name, new Date());
  writeWhole(folder, runFiles.schedule, `${JSON.stringify(schedule, null, 2)}\n`);
  return folder;
}

/** Analyzes the folder of a test that has just run, and deletes large node data if it passed. */
export async function finishTest(
  folder: string,
  options: CheckedRunOptions,
): Promise<CheckedFolder> {
  const output = options.summary === false ? undefined : options.words;
  const analyzed = await analyze(folder, {
    allowsStalls: options.allowsStalls,
    ...(output && { words: output }),
  });
  if (analyzed.results.exitCode === exitCodes.valid) dropLargeData(folder);
  return analyzed;
}

/**
 * Loads the test's custom parts, and refuses a test that cannot run before anything is written or
 * started.
 */
async function prepare(given: TestSpec, { hosts, network }: RunOptions): Promise<TestSpec> {
  await loadParts(given);
  const masked = {
    ...given,
    systemOptions: concealed(given.system, given.systemOptions),
  };
  const chosen = withNetwork(masked, known(systems, 'system', given.system), network);
  const spec = hosts === undefined ? chosen : onHosts(chosen, hosts);
  known(workloadsOf(spec.system), 'workload', spec.workload);
  validateSchedule(spec.schedule, { nodes: targetableNodes(spec) });
  if (spec.regions) refuseUnknownGroups(spec, known(systems, 'system', spec.system));
  refuseUnsupportedHere(spec);
  // Throws for a missing credential.
  revealed(spec);
  return withAllowance(spec, hosts);
}

const recorders = { real: recordReal, sim: recordSimulated };

/** Starts a cluster, executes the test on it, and leaves the history in the folder. */
async function record(spec: TestSpec, folder: string, options: RunOptions): Promise<void> {
  const status = statusLine(options.words);
  try {
    await recorders[spec.world]({ ...options, spec, folder, status });
  } catch (error) {
    if (!(await showsViolation(error, spec, folder))) throw withAdvice(error, folder);
  } finally {
    status.end();
  }
}

const hasHistory = (folder: string): boolean =>
  (statSync(join(folder, runFiles.history), { throwIfNoEntry: false })?.size ?? 0) > 0;

/**
 * An adapter's bug ends a run, but the history until then is sound. Without a violation, the bug is
 * the result.
 */
async function showsViolation(error: unknown, spec: TestSpec, folder: string): Promise<boolean> {
  const hasAdapter = systems.get(spec.system)?.nativeWorkloads !== undefined;
  if (!(error instanceof BadInput) || !hasAdapter || !hasHistory(folder)) return false;
  const { results } = await analyze(folder);
  error.message += `\nThe history up to that point was checked and shows no violation: ${shortPath(join(folder, runFiles.report))}`;
  return results.valid === false;
}

/** The history until a harness failure is sound, and may already show a violation. */
function withAdvice(error: unknown, folder: string): unknown {
  // A history with misread responses is not.
  if (error instanceof Undecided) return error;
  if (!(error instanceof HarnessFailure) || !hasHistory(folder)) return error;
  const next = `next: \`dissent analyze ${shellWord(shortPath(folder))}\` checks what was recorded until then`;
  return new HarnessFailure(`${error.message}\n${next}`, { cause: error });
}
