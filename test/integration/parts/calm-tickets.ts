/** A fixture checker that fails on any ticket drawn after a `stutter` fault. */

import type { Checker } from '#checkers/checker';
import type { CheckerKind } from '#checkers/kind';

export const calmTickets = (): Checker => ({
  name: 'calm-tickets',
  summary: 'no ticket is drawn after a stutter',
  check({ history }) {
    const from = history.findIndex(({ f }) => f === 'stutter');
    const late = history.find(
      ({ type, f }, i) => from !== -1 && i > from && f === 'draw' && type === 'ok',
    );
    if (late === undefined) return { valid: true };
    const explanation = `process ${late.process} drew ${String(late.value)} after a stutter`;
    const anomaly = {
      name: 'late-ticket',
      explanation,
      operations: [late],
      impossible: late.index,
    };
    return { valid: false, reason: explanation, anomalies: [anomaly] };
  },
});

export const calmTicketsKind: CheckerKind = {
  name: 'calm-tickets',
  summary: 'tickets: none is drawn after a stutter',
  options: {},
  create: calmTickets,
};
