/** The record of a bug, which every page and file about several nights shows. */

import type { ReplayedRepro } from '../replay/types.ts';

/**
 * - `open`: nothing shows that it has ended.
 * - `fixed`: the replays of all its repros have passed.
 * - `known`: an entry of the known failures mutes it.
 * - `gone`: it has no repro that campaigns replay, and its tests have passed since.
 */
export type BugState = 'open' | 'fixed' | 'known' | 'gone';

/** When a result saw or replayed a bug. */
export interface Occasion {
  /** The start of the result, in ISO 8601. */
  readonly at: string;
  /** The `programDigest` of the code under test, if it is recorded. */
  readonly version?: string;
}

export interface BugReplay extends Pick<ReplayedRepro, 'status' | 'detail'> {
  /** What the replay adds to its campaign's exit code. */
  readonly exitCode: number;
}

export interface Bug {
  /** Eight hex digits, derived from the system and the cause. */
  readonly id: string;
  readonly system: string;
  readonly state: BugState;
  /** Set if it is open, and the latest night has found it first, or again after its end. */
  readonly change?: 'new' | 'returned';
  /** Whether the latest night has seen, replayed or ended it. */
  readonly isCurrent: boolean;
  /** Whether a test of the latest night, other than a replay, has shown it. */
  readonly isSeen: boolean;
  readonly title: string;
  /** What went wrong in the test of `repro`, line by line. */
  readonly evidence: readonly string[];
  /** Its signatures, beginning with the one that is closest to the cause. */
  readonly symptoms: readonly string[];
  /** The tests of all nights that showed it. With several symptoms, this is a lower bound. */
  readonly tests: number;
  /** The kinds of test that showed it last, in words. */
  readonly foundBy: readonly string[];
  readonly firstSeen: Occasion;
  /** The last test or replay that failed. */
  readonly lastSeen: Occasion;
  /** If it has returned: when it was last seen before it ended. */
  readonly returnedAfter?: Occasion;
  /** The result that ended it, if it is fixed or gone. */
  readonly ended?: Occasion;
  /** The entry that mutes it, if it is known. */
  readonly known?: string;
  /** The least favourable of the latest night's replays. */
  readonly replay?: BugReplay;
  /** The path of its repro file, as a user would type it. */
  readonly repro?: string;
  /** The path of that repro's page, relative to the page that shows this record. */
  readonly report?: string;
}
