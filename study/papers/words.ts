/** What was published beside what was measured, for a terminal. */

import { styleText } from 'node:util';
import { statusOf } from '../../reports/reproduced/text.ts';
import type { Experiment, Finding, Reproduced } from './experiment.ts';

export const introduction = ({ name, summary, source, setup }: Experiment): string[] => [
  `${styleText('bold', name)}: ${summary}`,
  `  source: ${source}`,
  `  here: ${setup}`,
];

function row(finding: Finding): string[] {
  const { what, published, measured, holds, why } = finding;
  return [
    `  ${styleText(holds ? 'green' : 'yellow', statusOf(finding))}: ${what}`,
    `      published: ${published}; here: ${measured}`,
    ...(holds || why === undefined ? [] : [`      ${why}`]),
  ];
}

export const results = ({ findings }: Reproduced): string[] => findings.flatMap(row);
