/** Converts a history's non-client events to report annotations. */

import type { History } from '../history/operation.ts';
import type { Annotation } from '../visualize/visualize.ts';

/** A leadership lasts until the next one; all other events are instants. */
const intervalRows: ReadonlySet<string> = new Set(['leader', 'leaders']);

/** Annotations for faults and leader changes. */
export const annotationsOf = (history: History): readonly Annotation[] =>
  history
    .filter(({ process, type }) => process === 'nemesis' && type !== 'invoke')
    .map(({ processName: row = 'nemesis', f, value, index }) => ({
      row,
      text: value === undefined || value === null ? f : `${f} ${JSON.stringify(value)}`,
      start: index,
      ...(intervalRows.has(row) ? { end: 'next' } : {}),
    }));
