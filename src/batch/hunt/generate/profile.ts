/** What differs between the swarm tests of real and simulated clusters. */

import type { Random } from '#packages/core/random/random';
import type { TestRequest } from '../../../run/spec/build-spec.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import type { HuntSubject } from '../subject.ts';
import type { Focus } from './focus.ts';
import type { FaultSpace } from './space.ts';

/** The parts of test generation that differ between real and simulated clusters. */
export interface Profile {
  /** The duration in seconds, unless a test may last as long as its faults need. */
  fixedSeconds(subject: HuntSubject, draft: TestSpec): number | undefined;
  /** Whether disk operations can trigger faults in a hunt with these kinds. */
  seesDisks(kinds: readonly string[]): boolean;
  load(
    subject: HuntSubject,
    nodes: number,
    focus: Focus,
    random: Random,
  ): Pick<TestRequest, 'clients' | 'rate' | 'closedLoop'>;
  /** The schedule, and the duration and rate if they depend on it. */
  plan(
    draft: TestSpec,
    subject: HuntSubject,
    space: FaultSpace,
    focus: Focus,
    random: Random,
  ): Pick<TestSpec, 'schedule'> & Partial<Pick<TestSpec, 'time' | 'rate'>>;
}

/** Rounds a number of clients up, so that every node has equally many. */
export const spreadOver = (nodes: number, clients: number): number =>
  nodes * Math.ceil(clients / nodes);
