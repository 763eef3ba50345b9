/** The report of a comparison whose rounds take minutes, before its last round. */

import { commonThresholdMs } from '#packages/core/metrics/outage-threshold';
import { compareSummary } from '#reports/compare/console';
import { readTest } from '../../run/folder/folder.ts';
import { atThreshold, type Finished, type Run, reportSoFar } from './comparison.ts';

export class PreliminaryReport {
  readonly #print: (text: string) => void;
  /** The runs as they were last shown, so that few need to be measured again. */
  #shown: readonly Run[] = [];

  constructor(print: (text: string) => void) {
    this.#print = print;
  }

  /** Writes the report of the complete rounds in `runs`. The first call also prints its summary. */
  async update(given: Pick<Finished, 'request' | 'folder' | 'runs' | 'toxiproxy'>): Promise<void> {
    const { request, folder, runs } = given;
    const isFirst = this.#shown.length === 0;
    const ms = request.outageThresholdMs ?? commonThresholdMs(runs);
    this.#shown = await atThreshold(ms, folder, [
      ...this.#shown,
      ...runs.slice(this.#shown.length),
    ]);
    const { startedAt } = readTest(runs[0]?.folder ?? folder).circumstances;
    const summary = reportSoFar({ ...given, runs: this.#shown, startedAt, interrupted: false });
    if (isFirst) this.#print(`${compareSummary(summary)} (updated after each round)\n\n`);
  }
}
