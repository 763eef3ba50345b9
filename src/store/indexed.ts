/** An entry of a store's index: enough for its row, for trends and for bugs. */

import { isAbsolute, join, normalize } from 'node:path';
import type { StoredRow } from '#reports/store/types';
import type { TestResult } from '../batch/bugs/sighting.ts';

/** Marks a path as its hunt has printed it. No path within the store begins like this. */
export const outsideStore = (path: string): string => (isAbsolute(path) ? path : `./${path}`);

/** Returns the path of a repro as a user would type it. */
export const typedPath = (store: string, path: string): string =>
  isAbsolute(path) || path.startsWith('./') ? normalize(path) : join(store, path);

/** Its paths are relative to the store, and its systems have their non-default options. */
export interface Indexed extends StoredRow, Omit<TestResult, 'at' | 'night'> {
  readonly startedMs: number;
}

/** What one kind of result knows of an entry. `readEntry` fills in the rest. */
export type EntryFields = Partial<Indexed> & Pick<Indexed, 'verdict'>;
