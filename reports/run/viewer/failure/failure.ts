/** What the parts of a failure's page share. */

import type { Cursor } from '../../../kit/viewer/cursor.ts';
import type { Step } from '../../../kit/viewer/events/evidence-steps.ts';
import { type NumberedFault, spansOn, tookEffect } from '../../../kit/viewer/fault-words.ts';
import type { Outage } from '../../../state/outages.ts';
import type { Evidence } from '../../results.ts';
import type { ReportData, RunEvent } from '../../types.ts';

export interface Failure {
  readonly data: ReportData;
  readonly evidence: Evidence;
  /** Those of the evidence, with the source lines. */
  readonly steps: readonly Step[];
  readonly faults: readonly NumberedFault[];
  /** With the operations, in order of time. */
  readonly events: readonly RunEvent[];
  readonly outages: readonly Outage[];
  readonly cursor: Cursor;
}

const stopsNodes = ({ fault: { strikes = [] } }: NumberedFault): boolean =>
  strikes.length > 0 && strikes.every(({ kind }) => kind === 'killed' || kind === 'paused');

/** When faults affected a running node. The outages have the exact times of kills and pauses. */
export const troublesOf = (faults: readonly NumberedFault[], node: string) =>
  faults.filter((one) => tookEffect(one) && !stopsNodes(one)).flatMap((one) => spansOn(one, node));
