/** The list of failures, deduplicated across runs: new, known or gone. */

import { plural } from '../../kit/text.ts';
import { below } from '../../kit/viewer/below.ts';
import { h } from '../../kit/viewer/dom.ts';
import { dayInWords } from '../text.ts';
import type { FindingState, StoredFinding, StorePageData } from '../types.ts';

const words: Readonly<Record<FindingState, string>> = {
  new: 'new',
  back: 'recurred',
  known: 'known',
  open: 'not tested since',
  gone: 'gone',
};

/** States that need no action today. */
const collapsed: readonly FindingState[] = ['open', 'gone'];

function whenSeen({ first, last, times, tests }: StoredFinding): string {
  const nights =
    first === last ? `on ${dayInWords(last)}` : `from ${dayInWords(first)} to ${dayInWords(last)}`;
  return `seen ${plural(times, 'time')} ${nights}, last by: ${tests.join('; ')}`;
}

function findingPart(finding: StoredFinding, base: string): HTMLElement {
  const { state, system, title, explanation, fingerprint, signature, report } = finding;
  return h(
    'div',
    { class: `finding ${state}`, id: `finding-${fingerprint}` },
    h('p', {}, h('span', { class: 'state' }, words[state]), ' ', h('b', {}, `${system}: ${title}`)),
    h('p', { class: 'explanation' }, explanation),
    h(
      'small',
      {},
      report === undefined ? null : h('a', { href: below(base + report) }, 'newest report'),
      report === undefined ? null : ' · ',
      `${whenSeen(finding)} · fingerprint `,
      h('code', {}, fingerprint),
      ...(signature === undefined ? [] : [' · signature ', h('code', {}, signature)]),
    ),
  );
}

/** null when nothing ever failed. */
export function findingsSection({ findings, base }: StorePageData): HTMLElement | null {
  if (findings.length === 0) return null;
  const parts = (some: readonly StoredFinding[]): HTMLElement[] =>
    some.map((finding) => findingPart(finding, base));
  const [current, past] = [false, true].map((isCollapsed) =>
    findings.filter(({ state }) => collapsed.includes(state) === isCollapsed),
  ) as [StoredFinding[], StoredFinding[]];
  const count = (state: FindingState): number =>
    past.filter((finding) => finding.state === state).length;
  return h(
    'section',
    { id: 'findings' },
    h('h2', {}, 'Failures'),
    ...parts(current),
    past.length === 0
      ? null
      : h(
          'details',
          {},
          h(
            'summary',
            {},
            `Not seen in the latest night: ${count('gone')} gone, ${count('open')} not tested enough since`,
          ),
          ...parts(past),
        ),
  );
}
