/** Chooses the implementation that skews an external program's clock. */

import { join } from 'node:path';
import type { Node } from '#nemesis/world/world';
import type { Holdable } from '#packages/process-clock/group';
import type { Support } from './clock-support.ts';
import { FaketimeClock } from './faketime-clock.ts';
import type { OuterClock } from './outer-clock.ts';
import { ProcessClock } from './process-clock.ts';

/**
 * `folder` is the node's folder, for libfaketime's file. Returns undefined if clock faults are
 * unsupported.
 */
export function outerClock(
  support: Support | undefined,
  node: Node,
  folder: string,
  process: () => Holdable,
): OuterClock | undefined {
  // Resolved lazily, because the process is created after its clock.
  const group: Holdable = {
    get pid() {
      return process().pid;
    },
    holdStill: (action) => process().holdStill(action),
  };
  switch (support?.kind) {
    case 'vdso':
      return new ProcessClock(node, group, support.isBare);
    case 'faketime':
      return new FaketimeClock(node, group, {
        library: support.library,
        file: join(folder, 'clock'),
      });
    case 'none':
    case undefined:
      return undefined;
  }
}
