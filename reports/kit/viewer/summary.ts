/** The top of the page: verdict, reasons, headline metrics and run details. */

import { hadEffect } from '#packages/core/metrics/coverage';
import type { Cause, ReportData, VerdictKind } from '../../run/types.ts';
import { downtimeText, loadText, readsAndWrites, runThresholdText } from '../availability-text.ts';
import { hasLeaders } from '../leaders.ts';
import { outcomeCounts } from '../outcomes.ts';
import { worldInWords } from '../setup-text.ts';
import { duration, grouped, percent } from '../text.ts';
import { copyable } from './copyable.ts';
import { type Child, h, s } from './dom.ts';
import { evidenceSteps, type ShowStep } from './events/evidence-steps.ts';

/** Shapes as well as colours. */
const signs: Readonly<Record<VerdictKind, string>> = {
  valid: 'M-5 0.5 L-1.5 4 L5.5 -4',
  violation: 'M-4.5 -4.5 L4.5 4.5 M4.5 -4.5 L-4.5 4.5',
  unknown: 'M-3 -2.5 C-3 -6.5 3.5 -6.5 3 -2.5 C2.8 -0.5 0 -0.5 0 2 M0 5 L0 5.4',
  'not-recovered': 'M0 -5 L0 1.5 M0 4.6 L0 5',
};

/** The symptom, the evidence, the circumstances and the replay command. */
function causeList(
  kind: VerdictKind,
  { seen, under, also }: Cause,
  command: string | undefined,
  steps: HTMLElement | undefined,
): HTMLElement {
  const line = (name: string, ...words: readonly Child[]): HTMLElement =>
    h('div', {}, h('dt', {}, name), h('dd', {}, ...words));
  return h(
    'dl',
    { class: 'cause' },
    line(kind === 'violation' ? 'Seen' : 'Why', seen),
    steps === undefined ? null : line('Evidence', steps),
    under === '' ? null : line('Meanwhile', under),
    command === undefined ? null : line('Next', 'Run it again: ', copyable(command)),
    also.length === 0 ? null : line('Also', ...also.map((one) => h('p', {}, one))),
  );
}

/** The verdict, with its cause or its supporting evidence. */
export function verdict(
  { verdict: { kind, word, sentence, why }, test, cause, results: { evidence } }: ReportData,
  show?: ShowStep,
): HTMLElement {
  const steps = show && evidence?.steps.length ? evidenceSteps(evidence.steps, show) : undefined;
  const sign = s(
    'svg',
    { viewBox: '-10 -10 20 20', class: 'sign', 'aria-hidden': 'true' },
    s('circle', { r: '9.6' }),
    s('path', { d: signs[kind] }),
  );
  return h(
    'div',
    { class: `verdict ${kind}` },
    sign,
    h(
      'div',
      {},
      h('h1', {}, h('span', { class: 'word' }, `${word}:`), ' ', sentence),
      test.warning === undefined ? null : h('p', { class: 'warning', role: 'alert' }, test.warning),
      test.claim === undefined ? null : h('p', { class: 'claim' }, 'Guarantee: ', test.claim),
      cause === undefined
        ? h('ul', { class: 'why' }, ...why.map((line) => h('li', {}, line)))
        : causeList(kind, cause, test.command, steps),
    ),
  );
}

const figure = (value: string, label: string, title: string): HTMLElement =>
  h('div', { class: 'figure', title }, h('b', {}, value), h('span', {}, label));

function figures({ results }: ReportData): HTMLElement {
  const { availability, leader, faults } = results;
  const installed = faults.filter(hadEffect).length;
  return h(
    'div',
    { class: 'figures' },
    ...outcomeCounts(results).map(({ count, name, meaning }) =>
      figure(grouped(count), name, meaning),
    ),
    figure(
      percent(availability.fraction),
      'available',
      'the fraction of the time that was not downtime',
    ),
    figure(
      downtimeText(availability.longestOutageMs, availability),
      'longest outage',
      'the longest interval in which requests were pending and none got a response',
    ),
    ...readsAndWrites(availability).map(([name, own]) =>
      figure(
        percent(own.fraction),
        `${name}, outage ${downtimeText(own.longestOutageMs, own).replaceAll(' ', '\u00a0')}`,
        `availability and longest outage of ${name} alone`,
      ),
    ),
    figure(
      installed === faults.length ? String(installed) : `${installed} of ${faults.length}`,
      faults.length === 1 ? 'fault took effect' : 'faults took effect',
      'of the faults in the schedule',
    ),
    hasLeaders(leader)
      ? figure(
          String(leader.changes),
          leader.changes === 1 ? 'leader change' : 'leader changes',
          'leaderships after the first one',
        )
      : null,
  );
}

export const fact = (name: string, value: Child): HTMLElement =>
  h('div', {}, h('dt', {}, name), h('dd', {}, value));

function facts({ results, test, durationMs, cause }: ReportData): HTMLElement {
  const rate = test.rate === undefined ? '' : `, ${grouped(test.rate)} operations/s offered`;
  const list = h(
    'dl',
    { class: 'facts' },
    fact('system', results.system),
    fact('workload', results.workload),
    fact('nodes', `${test.nodes.length} (${test.nodes.join(', ')})`),
    fact('clients', `${grouped(test.clients)}${rate}`),
    ...(results.load === undefined ? [] : [fact('throughput', loadText(results.load))]),
    fact('outage threshold', runThresholdText(results.availability)),
    fact('duration', duration(durationMs)),
    fact('world', worldInWords(results.world)),
    fact('seed', h('code', {}, String(results.seed))),
    ...(test.startedAt === undefined ? [] : [fact('started', test.startedAt)]),
    ...Object.entries(test.more ?? {}).map(([name, value]) => fact(name, value)),
    ...(results.traceHash === undefined
      ? []
      : [fact('trace hash', h('code', {}, results.traceHash))]),
  );
  if (test.command !== undefined && cause === undefined) {
    list.append(
      h('div', { class: 'command' }, h('dt', {}, 'replay'), h('dd', {}, copyable(test.command))),
    );
  }
  return list;
}

export const summary = (data: ReportData, show: ShowStep): HTMLElement =>
  h(
    'header',
    {},
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ' ', data.test.name),
    verdict(data, show),
    figures(data),
    facts(data),
  );
