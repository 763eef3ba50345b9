/** `judge` as users get it. Its types are written out, so that internal fields stay internal. */

import type { CheckResult } from '#checkers/checker';
import type { FaultRecord } from '#nemesis/schedule/player';
import type { Claim } from '#packages/core/claim';
import { pickFields } from '#packages/core/fields';
import type { History } from '#packages/core/history/operation';
import type { SourceCoverage } from '#packages/core/source-coverage';
import type { Verdict } from '../../run/analyze/verdict.ts';
import { type OptionNames, warnOfUnknownOptions } from '../../run/public/ignored-options.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import type { Sighting } from '../../run/triggers/observer.ts';
import type { HostInputs, ModuleBuild } from '../../system-kind/simulated-system.ts';
import { runSimulated, type SimulatedOptions } from '../hunt/run-simulated.ts';

export type SimulationCheckOptions = Pick<
  SimulatedOptions,
  | 'by'
  | 'coversLines'
  | 'findsPoints'
  | 'hash'
  | 'isVerified'
  | 'knownFailures'
  | 'observe'
  | 'onCluster'
  | 'signal'
  | 'turn'
  | 'witness'
>;

const optionNames: OptionNames<SimulationCheckOptions> = {
  by: true,
  coversLines: true,
  findsPoints: true,
  hash: true,
  isVerified: true,
  knownFailures: true,
  observe: true,
  onCluster: true,
  signal: true,
  turn: true,
  witness: true,
};

/** What every world reports of a checked run. */
export interface CheckedRun {
  readonly verdict: Verdict;
  readonly history: History;
  readonly claims: readonly Claim[];
  /** Identifies a deterministic execution. */
  readonly traceHash?: string;
  /** The module of a simulated Go server. */
  readonly build?: ModuleBuild;
  readonly host?: HostInputs;
  /** When the witness of the failure ends, in ms, and its key. */
  readonly evidence?: { readonly untilMs: number; readonly key?: string | number };
  /** External systems: the leaders that were elected after the start. */
  readonly elections?: number | undefined;
  /** External systems: the result of the logged invariants. */
  readonly invariants?: CheckResult;
  /** The crash points that the nodes reached, if the run observed them. */
  readonly sightings?: readonly Sighting[] | undefined;
}

export interface CheckedSimulation extends CheckedRun {
  readonly faults: readonly FaultRecord[];
  /** The virtual time at which the run ended, in ns. A violated invariant ends it early. */
  readonly endNs: number;
  /** How often each coverage point was reached. */
  readonly coverage: Readonly<Record<string, number>>;
  /** Only with the option `coversLines`. */
  readonly source?: SourceCoverage;
}

const copied = [
  'verdict',
  'history',
  'claims',
  'traceHash',
  'build',
  'host',
  'evidence',
  'elections',
  'invariants',
  'sightings',
  'faults',
  'endNs',
  'coverage',
  'source',
] as const;

/**
 * Simulates a test and checks it.
 *
 * Rejects with BadInput for a test that cannot be run and with HarnessFailure when the simulation
 * itself fails.
 */
export async function checkSimulated(
  spec: TestSpec,
  options: SimulationCheckOptions = {},
): Promise<CheckedSimulation> {
  warnOfUnknownOptions('judge', options, optionNames);
  return pickFields(await runSimulated(spec, options), copied);
}
