/**
 * What `recordReal` and `recordSimulated` share: the options of a run into a folder, and its status
 * line.
 */

import type { StatusLine } from '#reports/kit/status-line';
import { plural } from '#reports/kit/text';
import type { RunOptions } from '../run-test.ts';
import type { TestSpec } from '../spec/spec.ts';
import type { OnProgress } from './running-test.ts';

export interface RunInFolder extends RunOptions {
  readonly spec: TestSpec;
  readonly folder: string;
  readonly status: StatusLine;
}

/** Returns a text such as `3 nodes of raft (seed 1)`. */
export const clusterInWords = ({ nodes, system, seed }: TestSpec): string =>
  `${plural(nodes, 'node')} of ${system} (seed ${seed})`;

/** Returns a callback that shows a test's progress on its status line. */
export const progressOn =
  ({ spec, status }: RunInFolder): OnProgress =>
  (progress, active, leader) =>
    status.progress({
      elapsedMs: progress.timeNs / 1e6,
      totalMs: spec.openLoop ? undefined : spec.time * 1000,
      answered: progress.ok + progress.refused,
      fail: progress.fail - progress.refused,
      info: progress.info,
      active,
      ...(leader === undefined ? {} : { leader }),
    });
