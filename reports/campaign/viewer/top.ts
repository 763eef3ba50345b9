/** The header of a campaign report: verdict, totals and failures. */

import { worldInWords } from '../../kit/setup-text.ts';
import { duration, grouped, plural } from '../../kit/text.ts';
import { type Child, h } from '../../kit/viewer/dom.ts';
import { howToRead, type Term } from '../../kit/viewer/help.ts';
import { fact } from '../../kit/viewer/summary.ts';
import { campaignNotes, campaignSentence, campaignWord, outcomeWords } from '../text.ts';
import type { CampaignFailure, CampaignReportData } from '../types.ts';

/**
 * Makes a run's path a relative link, whatever it contains. `..` is allowed, because shards may be
 * in sibling folders.
 */
export const runLink = (path: string): string =>
  `./${path
    .split('/')
    .filter((part) => part !== '')
    .map(encodeURIComponent)
    .join('/')}`;

const tone = ({ exitCode }: CampaignReportData): string =>
  exitCode === 0
    ? 'valid'
    : exitCode === 1
      ? 'violation'
      : exitCode === 3
        ? 'not-recovered'
        : 'unknown';

const figure = (value: string, label: string): HTMLElement =>
  h('div', { class: 'figure' }, h('b', {}, value), h('span', {}, label));

function figures({ totals }: CampaignReportData): HTMLElement {
  const { outcomes } = totals;
  return h(
    'div',
    { class: 'figures' },
    figure(grouped(totals.runs), 'real runs'),
    figure(grouped(totals.seeds), 'simulated seeds'),
    figure(grouped(totals.faults), 'faults on real clusters'),
    figure(grouped(totals.kinds), 'kinds of fault'),
    figure(grouped(totals.operations), 'operations by clients'),
    figure(`${grouped(outcomes.valid)} of ${grouped(totals.runs)}`, 'real runs valid'),
  );
}

export function campaignHeader(data: CampaignReportData): HTMLElement {
  const { had, missing } = data.shards;
  const of = had.length + missing.length;
  return h(
    'header',
    {},
    h('p', { class: 'brand' }, h('b', {}, 'Dissent'), ' campaign on ', data.systems.join(', ')),
    h(
      'div',
      { class: `verdict ${tone(data)}` },
      h(
        'div',
        {},
        h('h1', {}, h('span', { class: 'word' }, campaignWord(data)), ' ', campaignSentence(data)),
        h('ul', { class: 'why' }, ...campaignNotes(data).map((line) => h('li', {}, line))),
      ),
    ),
    figures(data),
    h(
      'dl',
      { class: 'facts' },
      fact(
        'took',
        `${duration(data.seconds * 1000)}, requested ${duration(data.minutes * 60_000)}`,
      ),
      fact('first seed', h('code', {}, String(data.seed))),
      ...(of > 1 ? [fact('shards', `${had.length} of ${of}`)] : []),
      fact('started', data.startedAt.replace(/T(.*)\.\d+Z$/, ' $1 UTC')),
      h(
        'div',
        { class: 'command' },
        h('dt', {}, 'replay'),
        h('dd', {}, h('code', {}, data.command)),
      ),
    ),
  );
}

function failurePart(failure: CampaignFailure): HTMLElement {
  const { outcome, world, system, group, seed, reasons, report, replay } = failure;
  const link: Child = report === undefined ? null : h('a', { href: runLink(report) }, 'report');
  return h(
    'div',
    { class: `failure ${outcome}` },
    h('b', {}, `${outcomeWords[outcome]}: ${system}, ${group}, seed ${seed}`),
    ' ',
    h('span', { class: 'muted' }, worldInWords(world)),
    ' ',
    link,
    h('ul', {}, ...reasons.map((reason) => h('li', {}, reason))),
    replay === undefined ? null : h('code', {}, replay),
  );
}

/** null when nothing failed. */
export function failuresSection({
  failures,
  failuresLeft,
}: CampaignReportData): HTMLElement | null {
  if (failures.length === 0) return null;
  return h(
    'section',
    { id: 'failures' },
    h('h2', {}, 'Runs that did not pass'),
    ...failures.map(failurePart),
    failuresLeft === 0
      ? null
      : h('p', { class: 'note' }, `and ${plural(failuresLeft, 'more')} in campaign.json`),
  );
}

const hints: readonly Term[] = [
  [
    'downtime',
    'The total length of the outages, in which no client of any node got a response, from the start of a fault to the next one.',
  ],
  [
    'first success',
    'From the start of a fault until the first success of an operation invoked after it.',
  ],
  [
    'noticed',
    'From the start of a fault until a node sought leadership. There is no value if none did.',
  ],
  [
    'recovery',
    'From the healing of a fault until every node that clients talk to had served an operation invoked after the healing.',
  ],
  [
    'slow tail',
    'From the healing until ten operations in a row succeeded at a median latency within 1.5 times of before the fault.',
  ],
  [
    'catch-up',
    'From the healing until the affected nodes had all entries that were committed at that time.',
  ],
  [
    'significant',
    'All systems run the same schedules, so each injected fault yields a paired sample. A difference is significant if a sign test gives p ≤ 0.05.',
  ],
  [
    'not a pass',
    'A violation is a safety failure. A cluster that did not recover showed no anomaly, but failed a liveness check. An inconclusive run proves nothing, for example because a planned fault never took effect.',
  ],
  ['swarm', 'A test as a hunt generates it: a random subset of faults, load and options.'],
  ['storm', 'All kinds of fault, up to three at a time.'],
];

export const helpSection = (): HTMLElement => howToRead(hints);
