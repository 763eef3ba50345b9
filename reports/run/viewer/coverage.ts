/** The coverage matrix: which faults took effect on which targets. */

import { hitRoleName, hitRoles } from '#packages/core/metrics/coverage';
import { type Child, h, table } from '../../kit/viewer/dom.ts';
import type { ReportData } from '../types.ts';

const titles: Readonly<Record<(typeof hitRoles)[number], string>> = {
  leader: 'the leader was affected',
  follower: 'a follower was affected',
  leaderless: 'no leader was known at that moment',
  minority: 'fewer than half of the nodes were affected',
  majority: 'more than half of the nodes were affected, but not all',
  all: 'every node was affected',
};

const some = (count: number | undefined): Child =>
  count === undefined || count === 0 ? '–' : h('b', {}, String(count));

/** Returns null if the results record no faults. */
export function coverageTable({ results }: ReportData): HTMLElement | null {
  const { coverage } = results;
  if (coverage === undefined || coverage.kinds.length === 0) return null;
  const missing = coverage.required.filter(({ count }) => count === 0).map(({ cell }) => cell);
  const required = coverage.required.map(({ cell }) => cell).join(', ');
  return h(
    'div',
    {},
    h('h3', {}, 'Fault coverage'),
    table(
      'How often each fault took effect, and on which nodes',
      [
        { head: 'fault' },
        { head: 'took effect', number: true },
        { head: 'skipped', number: true, title: 'or aborted, with the reason in the table above' },
        { head: 'failed', number: true },
        ...hitRoles.map((role) => ({ head: hitRoleName(role), number: true, title: titles[role] })),
      ],
      coverage.kinds.map(({ kind, installed, skipped, failed, hit }) => ({
        cells: [
          h('b', {}, kind),
          String(installed),
          skipped === 0 ? '' : String(skipped),
          failed === 0 ? '' : String(failed),
          ...hitRoles.map((role) => some(hit[role])),
        ],
        ...(installed === 0 ? { mark: 'inactive' } : {}),
      })),
    ),
    required === ''
      ? null
      : h(
          'p',
          {},
          `Required: ${required}. `,
          missing.length === 0
            ? 'All of them took effect.'
            : h('b', {}, `Missing: ${missing.join(', ')}.`),
        ),
  );
}
