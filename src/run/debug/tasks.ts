/** What a simulation worker does for `replay --dump` and `--gdb`. Times are on its timeline. */

import type { DumpedNode } from '../../sim/runtime/dump.ts';
import type { GdbTarget } from '../../sim/runtime/native/debug/session.ts';
import type { Lifetime } from '../../sim/runtime/native/debug/survey.ts';

/** Dumps the nodes' processes into a folder at one instant. */
export interface DumpTask {
  readonly kind: 'dump';
  readonly folder: string;
  readonly nodes: readonly string[];
  /** The paths of the programs whose process gets the file `core`. */
  readonly servers: readonly string[];
  /** The index of a native node's moment. Without it, the dump follows the events at `timeNs`. */
  readonly moment: number | undefined;
  readonly timeNs: number;
  readonly endNs: number;
}

/** What a debugging run does. A survey only records when each process lived. */
export type DebugTask =
  { readonly kind: 'survey' } | DumpTask | ({ readonly kind: 'gdb' } & GdbTarget);

/** Returns the time at which the task first acts. It can begin at any earlier checkpoint. */
export function latestStartNs(task: DebugTask): number {
  if (task.kind === 'survey') return 0;
  return task.kind === 'dump' ? task.timeNs : (task.rewound?.goal ?? task.start).timeNs;
}

export interface DebugResults {
  readonly lifetimes?: readonly Lifetime[];
  readonly dumped?: readonly DumpedNode[];
}

/** The worker's descriptor for gdb's packets. */
export const gdbDescriptor = 4;
