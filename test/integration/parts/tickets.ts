/** A fixture workload: clients draw numbers from a ticket dispenser. */

import { z } from 'zod';
import { numbered } from '#packages/core/generator/index';
import type { WorkloadKind } from '#workloads/workload';
import { calmTickets } from './calm-tickets.ts';

const options = z.strictObject({ machines: z.number().int().min(1).default(1) });

export const tickets: WorkloadKind<z.infer<typeof options>> = {
  name: 'tickets',
  summary: 'clients draw numbers from machines',
  options,
  draw: (random) => ({ machines: 1 + random.below(2) }),
  sharpness: 1,
  create: ({ machines }) => ({
    name: 'tickets',
    claim: 'Nobody draws after a stutter.',
    generator: numbered((_n, { random }) => ({ f: 'draw', key: `m${random.below(machines)}` })),
    probe: { f: 'draw', key: 'm0' },
    call: ({ key }) => ({ f: 'add', key: String(key), delta: 1 }),
    completion: (_op, outcome) =>
      outcome.kind === 'ok'
        ? { type: 'ok', value: outcome.result }
        : { type: outcome.kind === 'fail' ? 'fail' : 'info', error: outcome.error },
    checkers: [calmTickets()],
  }),
};
