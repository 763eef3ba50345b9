/** The top of the page: verdict, reasons, headline metrics and run details. */

import { hadEffect } from '#packages/core/metrics/coverage';
import { stallsLabel } from '#packages/core/stall-marks';
import type { ReportData, VerdictKind } from '../../run/types.ts';
import { downtimeText, loadText, readsAndWrites, runThresholdText } from '../availability-text.ts';
import { showsAvailability } from '../fault-name.ts';
import { hasLeaders } from '../leaders.ts';
import { outcomeCounts } from '../outcomes.ts';
import { worldInWords } from '../setup-text.ts';
import { duration, grouped, percent } from '../text.ts';
import { copyable } from './copyable.ts';
import { type Child, h, s } from './dom.ts';

/** Shapes as well as colours. */
const signs: Readonly<Record<VerdictKind, string>> = {
  valid: 'M-5 0.5 L-1.5 4 L5.5 -4',
  violation: 'M-4.5 -4.5 L4.5 4.5 M4.5 -4.5 L-4.5 4.5',
  unknown: 'M-3 -2.5 C-3 -6.5 3.5 -6.5 3 -2.5 C2.8 -0.5 0 -0.5 0 2 M0 5 L0 5.4',
  'not-recovered': 'M0 -5 L0 1.5 M0 4.6 L0 5',
};

/** The symptom, the evidence, the circumstances and the replay command. */
export function causeList(
  { verdict: { kind, why }, cause, test: { command, more } }: ReportData,
  steps?: HTMLElement,
): HTMLElement {
  if (cause === undefined) return h('ul', { class: 'why' }, ...why.map((one) => h('li', {}, one)));
  const { seen, under, also } = cause;
  const stalls = more?.[stallsLabel];
  const line = (name: string, ...words: readonly Child[]): HTMLElement =>
    h('div', {}, h('dt', {}, name), h('dd', {}, ...words));
  return h(
    'dl',
    { class: 'cause' },
    line(kind === 'violation' ? 'Seen' : 'Why', seen),
    steps ? h('dd', {}, steps) : null,
    stalls === undefined ? null : line('Stalls', stalls),
    under === '' ? null : line('Meanwhile', under),
    command === undefined ? null : line('Next', 'Run it again: ', copyable(command)),
    also.length === 0 ? null : line('Also', ...also.map((one) => h('p', {}, one))),
  );
}

/** The verdict, with its cause or its supporting evidence. */
export function verdict(data: ReportData): HTMLElement {
  const { claim } = data.test;
  const guarantee = claim === undefined ? null : h('p', { class: 'claim' }, 'Guarantee: ', claim);
  return banner(data, guarantee, causeList(data));
}

export function banner(
  { verdict: { kind, word, sentence }, test }: ReportData,
  ...more: readonly Child[]
): HTMLElement {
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
      ...more,
    ),
  );
}

const figure = (value: string, label: string, title: string): HTMLElement =>
  h('div', { class: 'figure', title }, h('b', {}, value), h('span', {}, label));

/** Availability is measured during the workload, so it would deny a stall that outlasts it. */
function availabilityFigures({ results, workloadEndMs }: ReportData): HTMLElement[] {
  const { availability, evidence: { harm, liveness } = {} } = results;
  const [fromMs, toMs] = harm?.betweenMs ?? [liveness?.fromMs ?? 0, liveness?.toMs ?? 0];
  if (results.failure?.by === 'liveness' && toMs > Math.max(fromMs, workloadEndMs))
    return [figure(`≥ ${duration(toMs - fromMs)}`, 'stalled', 'until the test gave up')];
  if (!showsAvailability(results)) return [];
  return [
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
  ];
}

export function figures(data: ReportData): HTMLElement {
  const { results } = data;
  const { leader, faults } = results;
  const installed = faults.filter(hadEffect).length;
  return h(
    'div',
    { class: 'figures' },
    ...outcomeCounts(results).map(({ count, name, meaning }) =>
      figure(grouped(count), name, meaning),
    ),
    ...availabilityFigures(data),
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

export function facts({ results, test, durationMs, cause }: ReportData): HTMLElement {
  const rate = test.rate === undefined ? '' : `, ${grouped(test.rate)} operations/s offered`;
  const list = h(
    'dl',
    { class: 'facts' },
    fact('system', results.system),
    fact('workload', results.workload),
    results.evidence && test.claim ? fact('guarantee', test.claim) : null,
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

/** The name of the run, with a link to the comparison or campaign to which it belongs. */
export const brand = ({ test: { name, partOf } }: ReportData): HTMLElement =>
  h(
    'p',
    { class: 'brand' },
    h('b', {}, 'Dissent'),
    ` ${name}`,
    ...(partOf ? [', a run of ', h('a', { href: partOf.report }, `this ${partOf.title}`)] : []),
  );

export const summary = (data: ReportData): HTMLElement =>
  h('header', {}, brand(data), verdict(data), figures(data), facts(data));
