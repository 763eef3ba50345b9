/**
 * Defines a strategy: the test generator for one kind of system in one world. `../strategies.ts`
 * lists the implementations.
 *
 * A world is where tests run: in simulation or on real clusters. The subject is the system under
 * test, with the parts of its tests that the user has fixed.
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
  /**
   * Finds out the supported workloads by starting one cluster. It is defined where only a running
   * system can tell.
   */
  workloads?(subject: HuntSubject, trial: Trial): Promise<Supported | undefined>;
}

export interface SimulatedStrategy extends Strategy {
  /**
   * Whether a run takes so much CPU time that shrinking should try large steps first, and few
   * seeds.
   */
  readonly isCostly: boolean;
}
