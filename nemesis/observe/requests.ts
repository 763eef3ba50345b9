/**
 * The evidence of administrative faults, which are injected only once the cluster confirms one
 * request.
 */

import type { Observe } from '../fault.ts';

export const confirmed =
  (label: string, count: () => number): Observe =>
  () => ({ kind: 'observed', counts: { [label]: count() } });
