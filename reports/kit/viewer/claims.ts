/** The section of a report on what its verdict rests on. */

import type { Claim } from '#packages/core/claim';
import { claimHeads, claimsCaption, claimTitle, evidenceText, statusText } from '../claim-text.ts';
import { plain } from '../text.ts';
import { h, table } from './dom.ts';

/** `gaps`: the claims that make the verdict inconclusive. They come first. */
export function claimsSection(
  claims: readonly Claim[],
  gaps: readonly Claim[],
): HTMLElement | null {
  if (claims.length === 0) return null;
  const rows = [...new Set([...gaps, ...claims])].map((claim) => ({
    cells: [plain(claimTitle(claim)), statusText(claim, gaps), plain(evidenceText(claim))],
    mark: gaps.includes(claim) ? 'gap' : claim.observation.kind,
  }));
  return h(
    'section',
    { id: 'claims' },
    h('h2', {}, 'Claims'),
    table(
      claimsCaption,
      claimHeads.map((head) => ({ head })),
      rows,
    ),
  );
}
