/**
 * Decides which scheduler runs a hunt of stepped nodes. The step loop exchanges inputs with the
 * nodes at fixed intervals, and the explorer searches many episodes: short executions in which an
 * adversary chooses each action. Both are faster than the precise simulator, which models latency
 * and disk errors, but support fewer options.
 */

import { implies } from '#checkers/consistency';
import { declaredBy } from '../../../run/spec/guarantee.ts';
import { known } from '../../../run/spec/known.ts';
import { keepsOneKey } from '../../../system-kind/episode.ts';
import type { StepLoop } from '../../../system-kind/step-loop.ts';
import { systems } from '../../../systems/index.ts';
import type { HuntSubject } from '../subject.ts';
import { fixedOptions } from './build.ts';
import { workloadChoices } from './workload.ts';

/** The kinds of fault for which the explorer has a move. */
const exploredKinds = [
  'partition',
  'flapping',
  'loss',
  'reset',
  'slow-link',
  'bandwidth',
  'client-cut',
  'kill',
  'power-loss',
  'pause',
  'slow-cpu',
  'clock',
  'disk',
  'membership',
  'transfer',
  'upgrade',
];

export const isExploredKind = (kind: string): boolean => exploredKinds.includes(kind);

/**
 * Whether the step loop supports the hunt's options. It supports no custom workloads or faults,
 * which may use timers and random numbers that only the simulated runtime replaces.
 */
export function fitsLoop(subject: HuntSubject): boolean {
  const { nemesis = [], workloadFile, faultFiles = [], regions, closedLoop } = subject;
  const isPlain = !workloadFile && faultFiles.length === 0 && !regions && !closedLoop;
  return isPlain && nemesis.every(isExploredKind);
}

/**
 * The simulator options that set the timing of messages and writes. They rule out episodes, whose
 * timing the adversary chooses.
 */
const timingOptions = ['network', 'disk', 'stepMs'];

/** The options of a workload that an episode's clients implement. */
const supportedOptions = [
  'activeKeys',
  'operationsPerKey',
  'proposalsPerKey',
  'readShare',
  'cas',
  'delete',
  'emptyValues',
  'erasureOneIn',
  'valueSize',
  'paddedShare',
];

/**
 * Returns the workloads of a hunt's episodes. If there are none, its tests have schedules, as a
 * server's do. Episodes need a linearizable system: their clients move from node to node, and so
 * cannot check the guarantees of a session.
 */
export function exploredWorkloads(subject: HuntSubject, loop: StepLoop): readonly string[] {
  const { system, systemOptions, consistencyModels, workload, sim } = subject;
  const models = consistencyModels ?? declaredBy(known(systems, 'system', system), systemOptions);
  if (models && !implies(models, 'linearizable')) return [];
  if (timingOptions.some((name) => name in Object(sim))) return [];
  function isSupported(name: string): boolean {
    const options = fixedOptions(subject, { workload: name });
    // An episode cannot keep a single counter or set, because it retires each after a few updates.
    if (keepsOneKey(options) && ['counter', 'set-full'].includes(name)) return false;
    return Object.keys(options).every((option) => supportedOptions.includes(option));
  }
  const choices = workload === undefined ? workloadChoices(subject) : [workload];
  return choices.filter((name) => loop.workloads.includes(name) && isSupported(name));
}
