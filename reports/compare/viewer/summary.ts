/** The top of a comparison: the result, the settings, and the verdicts of all runs. */

import { grouped, plural } from '../../kit/text.ts';
import { below } from '../../kit/viewer/below.ts';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import { fact } from '../../kit/viewer/summary.ts';
import { systemName } from '../../kit/viewer/system-mark.ts';
import { differingSettings, otherDifferences } from '../findings.ts';
import { consistencyInWords, faultsInWords } from '../text.ts';
import type { ComparedRun, CompareReportData } from '../types.ts';

const isValid = ({ valid, exitCode }: ComparedRun): boolean => valid === true && exitCode === 0;

function toneOf(runs: readonly ComparedRun[]): string {
  if (runs.some(({ exitCode, valid }) => valid === false || exitCode === 1)) return 'violation';
  return runs.every(isValid) ? 'compared' : 'unknown';
}

/** Speed says nothing about a system that is not correct, so this comes before the metrics. */
function alarms(runs: readonly ComparedRun[]): string[] {
  const bad = runs.filter((run) => !isValid(run)).length;
  return bad === 0
    ? []
    : [
        `${bad} of ${runs.length} runs are not valid: check them below before you rely on the metrics.`,
      ];
}

/** Numbers stay with their units. */
const unbroken = (text: string): string => text.replace(/(\d) (m?s)\b/g, '$1\u00a0$2');

export function compareSummary(data: CompareReportData): HTMLElement {
  const runs = data.rounds.flatMap((round) => round.runs);
  const others = [...otherDifferences(data.table), ...differingSettings(data)];
  const size = `${plural(data.nodes.length, 'node')}, ${plural(data.rounds.length, 'round')} of ${data.time} s`;
  return h(
    'header',
    {},
    h(
      'p',
      { class: 'brand' },
      h('b', {}, 'Dissent'),
      data.isSameSchedule
        ? ` ${data.workload} workload, ${faultsInWords(data)}; ${size}; ${data.network}`
        : ` stored runs with different fault schedules; ${size}; ${data.network}`,
    ),
    h(
      'div',
      { class: `verdict ${toneOf(runs)}` },
      h(
        'div',
        {},
        h('h1', {}, consistencyInWords(data)),
        ...[...alarms(runs), ...data.warnings].map((text) => h('p', { class: 'alarm' }, text)),
        h('p', { class: 'finding' }, unbroken(data.headlines[0] ?? '')),
        others.length === 0
          ? null
          : h('ul', { class: 'findings' }, ...others.map((text) => h('li', {}, unbroken(text)))),
      ),
    ),
  );
}

export function compareFacts(data: CompareReportData): HTMLElement {
  const rate = data.rate === undefined ? '' : `, ${grouped(data.rate)} operations/s offered`;
  const command = h('dd', {}, h('code', {}, data.command));
  return h(
    'dl',
    { class: 'facts' },
    h('div', { class: 'command' }, h('dt', {}, 'run it again'), command),
    fact('workload', data.workload),
    fact('property under test', data.claim),
    fact('clients', `${grouped(data.clients)}${rate}`),
    ...(data.isSameSchedule
      ? [
          fact('faults', data.nemesis.length === 0 ? 'as scheduled' : data.nemesis.join(', ')),
          fact('seed', h('code', {}, String(data.seed))),
        ]
      : []),
    fact('started', data.startedAt.replace(/T(.*)\.\d+Z$/, ' $1 UTC')),
  );
}

function verdictCell(run: ComparedRun | undefined): Child {
  if (run === undefined) return h('span', { class: 'muted' }, 'not run');
  const { valid, exitCode, reasons, report } = run;
  const [kind, word] = isValid(run)
    ? ['valid', 'valid']
    : valid === false
      ? ['violation', 'violation']
      : exitCode === 3
        ? ['unknown', 'did not recover']
        : ['unknown', 'inconclusive'];
  return h(
    'div',
    {},
    h('span', { class: `badge ${kind}` }, word),
    ' ',
    h('a', { href: below(report) }, 'report'),
    ...reasons.map((reason) => h('small', {}, reason)),
  );
}

export const runsSection = (data: CompareReportData): HTMLElement =>
  h(
    'div',
    { id: 'runs' },
    table(
      'The verdict of every run, with its own report: history, operations, evidence',
      [
        { head: 'round' },
        ...data.systems.map((name) => ({ head: systemName(data.systems, name) })),
      ],
      data.rounds.map(({ round, seed, runs }) => ({
        cells: [
          h(
            'span',
            {},
            h('b', {}, String(round)),
            ' ',
            h('span', { class: 'muted' }, `seed ${seed}`),
          ),
          ...data.systems.map((name) => verdictCell(runs.find(({ system }) => system === name))),
        ],
      })),
    ),
  );
