/** The states that a simulated run reaches. */

import type { Trigger } from '#nemesis/schedule/trigger';
import type { Node } from '#nemesis/world/world';

/** The first time that a run reached an event in a certain context. */
export interface Feature {
  /**
   * What happened, without details that differ from run to run: a protocol event, an assertion, a
   * kind of log line.
   */
  readonly label: string;
  /** A hash of the circumstances; 0 for the event as such. */
  readonly context: number;
  /** Virtual time. */
  readonly ms: number;
  /** The work that the run had done by then, in events. Comparable only within one system. */
  readonly cost: number;
  readonly node?: Node | undefined;
  /** A trigger that fires on it. */
  readonly on?: Trigger | undefined;
}
