/** An algorithm's own invariants, in addition to those that all replicated logs share. */

import type { CheckContext } from './members.ts';
import type { Report } from './report.ts';
import type { Sessions } from './sessions.ts';
import type { Traced } from './traced.ts';

export interface InvariantPart {
  /** `node`: its number in `scene.members`. */
  observe(node: number, event: Traced): void;
  /** The node's next event starts a new incarnation. */
  restarted(node: number): void;
}

export type CreateInvariantPart = (
  scene: CheckContext,
  report: Report,
  sessions: Sessions,
) => InvariantPart;
