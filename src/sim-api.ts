/**
 * `dissent/sim`: deterministic simulation of whole tests from one seed, and hunts over many seeds,
 * with shrinking and replay. See docs/algorithms.md#simulate-the-built-in-algorithms and
 * docs/hunt.md.
 *
 *     const spec = buildSpec({ system: 'raft', world: 'sim', nemesis: ['kill'], time: 10 }, 7);   // from 'dissent'
 *     const { verdict } = await judge(spec);
 */

export type { PlayedFault } from '#packages/core/metrics/connectivity';
export {
  type ProgressOptions,
  type Standstill,
  standstills,
} from '#packages/core/metrics/standstills';
export type { HuntProgress } from '#reports/hunt/status';
export {
  type HuntFailure,
  type HuntResult,
  huntResultSchema,
  merge,
} from './batch/formats/hunt-result.ts';
export type { HuntOptions, RealHuntOptions } from './batch/hunt/hunt.ts';
export {
  describeRealReplay,
  describeReplay,
  type Replayed,
} from './batch/hunt/repro/replay.ts';
export { type Repro, readRepro, reproSchema, serializeRepro } from './batch/hunt/repro/repro.ts';
export {
  type ScriptedTest,
  type ShrinkOptions,
  type Shrunk,
  shrink,
  sizeOf,
} from './batch/hunt/shrink/shrink.ts';
export {
  type ShrunkSeed as Found,
  shrinkSeed as find,
} from './batch/hunt/shrink/shrink-simulated.ts';
export { drawTest } from './batch/hunt/strategies.ts';
export type { HuntSubject } from './batch/hunt/subject.ts';
export {
  type CheckedSimulation as Judged,
  checkSimulated as judge,
  type SimulationCheckOptions as JudgeOptions,
} from './batch/public/check-simulated.ts';
export { hunt, huntReal } from './batch/public/hunt.ts';
export {
  type RealReplayed,
  type RealReplayOptions,
  replayReal,
  replayRepro,
} from './batch/public/replay.ts';
export {
  defaultSimOptions,
  type NodeEnd,
  SimCluster,
  type SimClusterOptions,
  type SimCounters,
  type SimEvent,
  type SimOptions,
  type SimProgram,
  simOptionsSchema,
  type Traced,
} from './builtin/sim/index.ts';
export { type FoundBy, isSameFailure, type Verdict } from './run/analyze/verdict.ts';
export { type Simulated, type SimulateOptions, simulate } from './run/public/simulate.ts';
