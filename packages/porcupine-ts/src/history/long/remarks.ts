/** The nemesis events of a history, which are few and often needed. */

import type { History, Operation } from '../operation.ts';
import { sourceOf } from './list.ts';
import { LongHistory } from './long-history.ts';

/** The nemesis events in order. A long history is not scanned for them. */
export function remarksIn(history: History): readonly Operation[] {
  const source = sourceOf(history);
  return source instanceof LongHistory
    ? source.nemesisEvents
    : history.filter(({ process }) => process === 'nemesis');
}
