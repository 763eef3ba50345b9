/** The report of `dissent failover`: the distribution of downtime for each failure mode. */

import { distributionChart } from '../curves/distribution.ts';
import { sheetHtml } from '../curves/render.ts';
import type { Section } from '../curves/sheet.ts';
import { thresholdNote } from '../kit/availability-text.ts';
import { timeoutsInWords } from '../kit/setup-text.ts';
import { listed } from '../kit/text.ts';
import {
  boundsNote,
  budgetInWords,
  columnsOf,
  impossibleInWords,
  measuredInWords,
} from './text.ts';
import type { FailoverResult } from './types.ts';

function curvesOf({ rows, systems, ways }: FailoverResult): Section {
  const all = rows.flatMap(({ way, outage, events: count, system }) =>
    count > 0 ? { ...outage, way, count, system: systems.indexOf(system) } : [],
  );
  const charts = [...Map.groupBy(all, ({ way }) => way)].map(([name, own]) =>
    distributionChart({ name, title: `${name}: ${ways[name] ?? ''}`, legend: systems }, own, all),
  );
  return { title: 'Cumulative distribution of downtime', findings: [], charts };
}

function figuresOf(result: FailoverResult): Section {
  const columns = columnsOf(result);
  return {
    title: 'Downtime',
    findings: [],
    charts: [],
    table: {
      heads: columns.map(([head]) => head),
      rows: result.rows.map((row) => columns.map(([, cell]) => cell(row))),
    },
    notes: [
      boundsNote,
      ...thresholdNote(result.outageThreshold),
      ...timeoutsInWords(result.timeouts),
      ...impossibleInWords(result),
    ],
  };
}

export const renderFailoverHtml = (result: FailoverResult): string =>
  sheetHtml({
    sheet: {
      valid: result.valid,
      setup: 'failover',
      headline: `Failover of ${listed(result.systems)}`,
      warnings: result.warnings,
      findings: budgetInWords(result.budget),
      sections: [curvesOf(result), figuresOf(result)],
      notes: [measuredInWords(result)],
      command: result.command,
    },
    elsewhere: 'failover.json and summary.md',
  });
