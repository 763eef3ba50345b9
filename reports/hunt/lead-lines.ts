/** A lead that a hunt could not turn into a failure. */

import { plain, plural } from '../kit/text.ts';
import type { LeadRow } from './types.ts';

export function leadLines({ explanation, tests, seed, continuations }: LeadRow): string[] {
  const [step, ...lines] = explanation.split('\n');
  const search = `seed ${seed}; seen in ${plural(tests, 'test')}, from which ${plural(continuations, 'continuation')} reached no harm`;
  return [`? ${step}`, ...lines.toSpliced(-1, 0, search).map((line) => `  ${line}`)].map(plain);
}
