/** The rules on what only a running simulation can measure. It records the exceeded limit. */

import { type Stall, stallIn } from '../../system-kind/stall.ts';
import { recordsOf } from './probes.ts';
import type { Evidence, Rule } from './rule.ts';

export const trafficIsBounded: Rule = {
  name: 'traffic-is-bounded',
  requires:
    'There is no [message storm](liveness.md#message-storms-and-the-work-budget) at any time.',
  assumes: 'Retries are paced.',
  otherwise: 'liveness failure',
  needs: ['message counts'],
  check({ history }) {
    const stall = stallIn(history);
    return stall?.rule === 'traffic-is-bounded' ? [stall] : [];
  },
};

/** Returns the violations of this rule that inspections of built-in nodes have recorded. */
export const inspections = ({ probes }: Evidence, name: Stall['rule']): readonly Stall[] =>
  recordsOf(probes, 'inspection').filter(({ rule }) => rule === name);

const inspected = (name: Stall['rule'], requires: string): Rule => ({
  name,
  requires,
  assumes: 'The node compacts its log.',
  otherwise: 'liveness failure',
  needs: ['node memory'],
  check: (evidence) => inspections(evidence, name),
});

/** The rules that only an inspection of simulated built-in nodes can check. */
export const inspectedRules: readonly Rule[] = [
  inspected('state-is-bounded', "A node's state does not grow under a load that adds no data."),
  inspected('old-data-is-released', 'No node keeps an overwritten value in memory.'),
  inspected('catch-up-keeps-leader', 'The leader stays while a follower installs a snapshot.'),
];
