/** The data embedded in a playground page. */

import type { Recording } from './recording.ts';

export interface PlaygroundData {
  readonly title: string;
  /** If absent, the page runs a live simulation. */
  readonly recording?: Recording;
  readonly endMs: number;
  /** The moment that is shown first. */
  readonly atMs: number;
  /** The intervals in which links are partitioned. Links are named like `n1n2`. */
  readonly cuts: readonly {
    readonly link: string;
    readonly fromMs: number;
    readonly toMs: number;
  }[];
}
