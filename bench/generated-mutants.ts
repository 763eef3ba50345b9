/**
 * Hunts a seeded sample of mechanical mutants of the stepped nodes in TypeScript.
 * catalogue/README.md describes the options. Linux only.
 *
 *     npm run bench -- generated-mutants [--seed 1] [--count 40] [--cpu 15] [--against CHECKOUT]
 */

import { parseArgs } from 'node:util';
import { runBugs, runOptions } from './catalogue/run.ts';
import { generateMutants, mutantNamed } from './generated-mutants/generate.ts';
import { count } from './options.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...runOptions,
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '40' },
    only: { type: 'string' },
    out: { type: 'string', default: 'store/generated-mutants' },
  },
});

const mutants =
  values.only?.split(',').map(mutantNamed) ??
  generateMutants({ seed: count(values.seed), count: count(values.count) });
if (mutants.length === 0) throw new RangeError('--count must be at least 1');

// A mutant may break the contract of a stepped node, so an error need not be the harness's.
await runBugs(mutants, { ...values, flags: positionals, wrongOutcomes: ['unconfirmed'] });
