/**
 * What a hunt needs to know about one kind of system. `strategies.ts` lists the implementations.
 */

import type { Supported, Trial } from '../../../run/spec/abilities.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { HuntSubject } from '../subject.ts';
import type { FaultSpace } from './space.ts';

/** How hunts generate the tests of one kind of system in one world. */
export interface Strategy {
  /**
   * Selects the faults that can be injected, by `Fault.worlds`. Simulated programs exchange bytes,
   * so they get those of real clusters.
   */
  readonly faultWorld: TestSpec['world'];
  /** The fault kinds of a hunt that names none. */
  defaultKinds(subject: HuntSubject): readonly string[];
  /** The test of a seed. Throws BadInput for a subject that cannot be tested. */
  generate(subject: HuntSubject, seed: number): TestSpec;
  /** What may be added to the schedule of a generated test. */
  faultSpace(subject: HuntSubject, spec: TestSpec): FaultSpace;
  /** The supported workloads, if only a running system can tell. Starts one cluster. */
  workloads?(subject: HuntSubject, trial: Trial): Promise<Supported | undefined>;
}

export interface SimulatedStrategy extends Strategy {
  /** A run takes so much CPU time that shrinking tries large steps first, and few seeds. */
  readonly isCostly: boolean;
}
