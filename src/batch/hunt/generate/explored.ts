/** Decides whether a hunt of stepped nodes can use the step loop, and the explorer in it. */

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

/** Custom parts may use timers and random numbers, which only the simulated runtime replaces. */
export function fitsLoop(subject: HuntSubject): boolean {
  const { nemesis = [], workloadFile, faultFiles = [], regions, closedLoop } = subject;
  const isPlain = !workloadFile && faultFiles.length === 0 && !regions && !closedLoop;
  return isPlain && nemesis.every(isExploredKind);
}

/** These set the timing of messages and writes, which is the adversary's to choose. */
const timingOptions = ['network', 'disk', 'stepMs', 'bootClocks'];

/** The options of a workload that an episode's clients follow. */
const followedOptions = [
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
 * The workloads of a hunt's episodes. If there is none, its tests have schedules, as a server's do.
 * An episode's clients move from node to node, so they cannot check the guarantees of a session.
 */
export function exploredWorkloads(subject: HuntSubject, loop: StepLoop): readonly string[] {
  const { system, systemOptions, consistencyModels, workload, sim } = subject;
  const models = consistencyModels ?? declaredBy(known(systems, 'system', system), systemOptions);
  if (models && !implies(models, 'linearizable')) return [];
  if (timingOptions.some((name) => name in Object(sim))) return [];
  function isFollowed(name: string): boolean {
    const options = fixedOptions(subject, { workload: name });
    // An episode retires a counter or a set after a few updates.
    if (keepsOneKey(options) && ['counter', 'set-full'].includes(name)) return false;
    return Object.keys(options).every((option) => followedOptions.includes(option));
  }
  const choices = workload === undefined ? workloadChoices(subject) : [workload];
  return choices.filter((name) => loop.workloads.includes(name) && isFollowed(name));
}
