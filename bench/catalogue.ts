/**
 * Hunts the bugs of the catalogue, and lists what this checkout has gained and lost beside another.
 * catalogue/README.md describes the options. Linux only.
 *
 *     npm run bench -- catalogue [--against CHECKOUT] [--seeds 1,10001] [--only NAMES] [--twins]
 */

import { parseArgs } from 'node:util';
import { bugNamed, catalogue } from './catalogue/all.ts';
import { parts } from './catalogue/bug.ts';
import { runBugs, runOptions } from './catalogue/run.ts';
import { selected } from './options.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    ...runOptions,
    part: { type: 'string', default: 'stepped' },
    only: { type: 'string' },
    out: { type: 'string', default: 'store/catalogue' },
  },
});

const chosenParts = selected(values.part, parts);
const chosen =
  values.only?.split(',').map(bugNamed) ??
  catalogue.filter(({ part }) => chosenParts.includes(part));

await runBugs(chosen, { ...values, flags: positionals, wrongOutcomes: ['error', 'unconfirmed'] });
