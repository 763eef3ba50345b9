/** Chooses the implementation that skews an external program's clock. */

import { join } from 'node:path';
import type { Node } from '#nemesis/world/world';
import type { Freezable } from '#packages/process-clock/group';
import type { Support } from './clock-support.ts';
import { FaketimeClock } from './faketime-clock.ts';
import type { ExternalClock } from './outer-clock.ts';
import { ProcessClock } from './process-clock.ts';

/**
 * `folder` is the node's folder, for libfaketime's file. Returns undefined if clock faults are
 * unsupported.
 */
export function createExternalClock(
  support: Support | undefined,
  node: Node,
  folder: string,
  process: () => Freezable,
): ExternalClock | undefined {
  // Resolved lazily, because the process is created after its clock.
  const group: Freezable = {
    get pid() {
      return process().pid;
    },
    whileFrozen: (action) => process().whileFrozen(action),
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
