/** `simulate` as users get it. Its types are written out, so that internal fields stay internal. */

import type { CheckResult } from '#checkers/checker';
import type { FaultRecord } from '#nemesis/schedule/player';
import { pickFields } from '#packages/core/fields';
import type { History } from '#packages/core/history/operation';
import type { SourceCoverage } from '#packages/core/source-coverage';
import type { LoggedEvent } from '#reports/trace/event-log';
import type { SimCounters } from '../../sim/counters.ts';
import type { NodeEnd } from '../../sim/process.ts';
import type { Removal } from '../../sim/runtime/fs/removals.ts';
import type { Captured } from '../../sim/runtime/net/capture.ts';
import type { PatternMatches } from '../../system-kind/protocol.ts';
import type { HostInputs, ModuleBuild } from '../../system-kind/simulated-system.ts';
import * as internal from '../execute/simulate.ts';
import type { ProbeRecord } from '../rules/probes.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { Sighting } from '../triggers/observer.ts';

export type SimulateOptions = Pick<
  internal.SimulateOptions,
  | 'core'
  | 'coversLines'
  | 'files'
  | 'findsPoints'
  | 'hash'
  | 'idleMs'
  | 'inspectPort'
  | 'isVerified'
  | 'log'
  | 'measure'
  | 'observe'
  | 'onCluster'
  | 'onEnd'
  | 'onProgress'
  | 'onSamples'
  | 'serialise'
  | 'settleMs'
  | 'signal'
  | 'witness'
>;

export interface Simulated {
  /** With `hash`. */
  readonly traceHash?: string;
  readonly counters: SimCounters;
  /**
   * The nodes that exited by themselves: they crashed (`system`), or a fault broke their disk
   * (`injected`).
   */
  readonly ends: readonly NodeEnd[];
  /**
   * With `sim.finalChecks`, for each check that started: 1 if it got far enough to be able to fail,
   * otherwise 0.
   */
  readonly finalChecks?: Readonly<Record<string, number>>;
  readonly history: History;
  /** One per entry of the schedule, and one per retry. */
  readonly faults: readonly FaultRecord[];
  readonly probes: readonly ProbeRecord[];
  readonly ended: 'exhausted' | 'aborted';
  /** Virtual time at the end, in ns. */
  readonly endNs: number;
  /** Those of `ends` that crashed, mostly on a failed assertion. */
  readonly brokenNodes: readonly NodeEnd[];
  /** Go servers: the module that ran. */
  readonly build?: ModuleBuild;
  /** Installed servers: their version. */
  readonly version?: string;
  /** Native programs: the files and the CPU that the run depends on. */
  readonly host?: HostInputs;
  /** The nodes that were not running at the end. */
  readonly down: readonly string[];
  /** With `settleMs`: the running nodes whose commit index still lagged. */
  readonly behind: readonly string[];
  /** With `settleMs`: the running nodes that still owed clients a response. */
  readonly owing: readonly string[];
  /** With `idleMs`: the idle interval. */
  readonly idle?: { readonly fromNs: number; readonly untilNs: number };
  /** Programs: the test, with workload options that fit the adapter's clients. */
  readonly spec?: TestSpec;
  /** Programs: when nodes became leaders, in ns. */
  readonly electedNs?: readonly number[];
  /** Programs: the result of checking their protocol events, with their `eventCounts`. */
  readonly invariants?: CheckResult;
  /** Programs: what the patterns of `events` matched. */
  readonly matches?: ReadonlyMap<string, PatternMatches> | undefined;
  /** Programs: what each node printed. */
  readonly logs?: ReadonlyMap<string, string>;
  readonly logTimesMs?: ReadonlyMap<string, readonly number[]>;
  /** Programs: the directories that disappeared from the nodes' data. */
  readonly removed?: readonly (Removal & { readonly node: string })[];
  /** Programs, with `isVerified`: output, messages and process changes. */
  readonly events?: readonly LoggedEvent[];
  /** Programs, with `files`: the bytes of the messages between nodes. */
  readonly captured?: Captured | undefined;
  /** Programs: whether a node is a native program. */
  readonly isNative?: boolean;
  /** Programs, with `findsPoints`: the crash points that the nodes reached. */
  readonly sightings?: readonly Sighting[];
  /** Native programs, with `coversLines`: the lines that this thread's tests have reached. */
  readonly source?: SourceCoverage;
  /** Programs that make assertions: the result of checking them. */
  readonly assertions?: CheckResult;
}

const copied = [
  'traceHash',
  'counters',
  'ends',
  'finalChecks',
  'history',
  'faults',
  'probes',
  'ended',
  'endNs',
  'build',
  'version',
  'host',
  'down',
  'idle',
  'spec',
  'electedNs',
  'invariants',
  'matches',
  'logs',
  'logTimesMs',
  'removed',
  'events',
  'captured',
  'isNative',
  'sightings',
  'source',
  'assertions',
] as const;

/**
 * Simulates a test without checking it. Whatever the system under test does is in the result, never
 * an exception.
 *
 * Rejects with BadInput for a test that cannot be run, and with HarnessFailure if the simulation
 * itself fails.
 */
export async function simulate(spec: TestSpec, options: SimulateOptions = {}): Promise<Simulated> {
  const run = await internal.simulate(spec, options);
  const { ends, behind = [], owing = [] } = run;
  const brokenNodes = ends.filter(({ cause }) => cause === 'system');
  return { ...pickFields(run, copied), behind, owing, brokenNodes };
}
