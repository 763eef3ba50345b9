/** A run's `history.edn`. */

import type { History, Operation } from '#packages/core/history/operation';
import { writeEdn } from '#packages/core/history/write-edn';

const isKeyedRead = ({ type, key, value }: Operation): boolean =>
  type === 'invoke' && key !== undefined && (value ?? null) === null;

/**
 * Tuples are plain, as Maelstrom prints them, only if a read's `[key nil]` identifies them. Without
 * one, as in `consensus`, a checker would take them for the values of a single object.
 */
export const historyEdn = (history: History): string =>
  writeEdn(history, { tuples: history.some(isKeyedRead) ? 'plain' : 'tagged' });
