/** A node's clock that is skewed from outside, without the program's cooperation. */

import type { NodeClock } from './clocks.ts';

export interface ExternalClock extends NodeClock {
  /** Adds the variables that the mechanism needs to the environment of a starting process. */
  environment(env: Environment): Promise<Environment>;
  /**
   * Applies the node's clock to a new process. Never rejects: the next clock change reports any
   * error.
   */
  started(): Promise<void>;
  /** Called once the node is ready, when any wrapper has spawned the server. Never rejects. */
  ready(): Promise<void>;
  /** Removes the files that exited processes left behind. */
  cleanUp(): Promise<void>;
}

export type Environment = Readonly<Record<string, string | undefined>>;
