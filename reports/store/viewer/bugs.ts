/** The bugs of all nights. Those that ended before the latest night are collapsed. */

import {
  bugEvidence,
  bugFacts,
  countsSentence,
  isCounted,
  replayCommand,
  stateWord,
} from '../../bugs/text.ts';
import type { Bug } from '../../bugs/types.ts';
import { plain, plural } from '../../kit/text.ts';
import { below } from '../../kit/viewer/below.ts';
import { copyable } from '../../kit/viewer/copyable.ts';
import { h } from '../../kit/viewer/dom.ts';
import { evidenceBlock } from '../../kit/viewer/evidence-block.ts';
import type { StorePageData } from '../types.ts';

function bugPart(bug: Bug, base: string): HTMLElement {
  const { id, state, system, title, report } = bug;
  const command = replayCommand(bug);
  return h(
    'div',
    { class: `finding ${state}`, id: `bug-${id}` },
    h(
      'p',
      {},
      h('span', { class: 'state' }, stateWord(bug)),
      ' ',
      h('b', {}, plain(`${system}: ${title}`)),
    ),
    evidenceBlock(bugEvidence(bug)),
    ...bugFacts(bug).map((line) => h('p', { class: 'fact' }, line)),
    report === undefined ? null : h('p', {}, h('a', { href: below(base + report) }, 'Report')),
    command === undefined ? null : copyable(command),
  );
}

/** Returns null if nothing has ever failed. */
export function bugsSection({ bugs, base }: StorePageData): HTMLElement | null {
  if (bugs.length === 0) return null;
  const { current = [], past = [] } = Object.groupBy(bugs, (bug) =>
    isCounted(bug) ? 'current' : 'past',
  );
  const parts = (some: readonly Bug[]): HTMLElement[] => some.map((bug) => bugPart(bug, base));
  return h(
    'section',
    { id: 'findings' },
    h('h2', {}, countsSentence(bugs)),
    ...parts(current),
    past.length === 0
      ? null
      : h(
          'details',
          {},
          h('summary', {}, `${plural(past.length, 'closed bug')} of earlier nights`),
          ...parts(past),
        ),
  );
}
