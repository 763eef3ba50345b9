/** The final reads and the checker that a workload needs to report lost writes. */

import type { Checker } from '#checkers/checker';
import { allowsStaleReads } from '#checkers/consistency';
import {
  keysMissingWrites,
  type LostWritesOptions,
  lostWrites,
} from '#checkers/lost-writes/lost-writes';
import type { Invocation, Key } from '#packages/core/history/operation';
import type { FinalReads } from './workload.ts';

export const readOfKey = (key: Key): Invocation => ({ f: 'read', key, value: null });

export const durability = (
  read: FinalReads['read'],
  options: LostWritesOptions,
  mayBeStale = allowsStaleReads(options.consistencyModels),
): { readonly finalReads: FinalReads; readonly checker: Checker } => ({
  finalReads: {
    read,
    missing: (history) => keysMissingWrites(history, { ...options, mayBeStale }),
    mayBeStale,
  },
  checker: lostWrites(options),
});
