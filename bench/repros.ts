/**
 * From the start of a hunt to a small repro, and from there to a verified fix.
 *
 *     npm run bench -- repros [--dissent FILE] [--against FILE] [--work DIR] [--seed N]
 *       [--search-cpu SECONDS] [--steps build,hunt,verify] [--jobs N] [CASE...]
 *
 * Each FILE is an executable, such as an archive's bin/dissent.
 *
 * A case is a bug of tinyraft, a planted bug, or your own folder below `--work`, with the adapters
 * `buggy.yaml`, `fixed.yaml`, and one `edit-*.yaml` for each unrelated edit. Each step stores its
 * results there, and the tables show all that are stored. Needs Cargo and Linux.
 */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { hunt, verify } from './repros/measure.ts';
import { preparePlanted, prepareTinyraft } from './repros/rust-cases.ts';
import { printTables, type Row } from './repros/tables.ts';

/** Fixed before shrinking was tuned, on other seeds. */
const defaultCases = [
  'double-vote',
  'lost-entry',
  'read-before-commit',
  'acknowledged-by-index',
  'truncation-not-replayed',
  'previous-term-unchecked',
  'promise-not-persisted',
  'unchosen-suffix-kept',
  'chosen-on-two',
];

const root = join(import.meta.dirname, '..');
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    dissent: { type: 'string', default: join(root, 'bin', 'dissent.js') },
    against: { type: 'string' },
    work: { type: 'string', default: join(root, '.cache', 'repros') },
    cache: { type: 'string', default: join(homedir(), '.cache', 'dissent', 'protocol-bugs') },
    seed: { type: 'string', default: '720000' },
    'search-cpu': { type: 'string', default: '150' },
    steps: { type: 'string', default: 'build,hunt,verify' },
    jobs: { type: 'string', default: '1' },
  },
});
const dissent = resolve(values.dissent);
const work = resolve(values.work);
const cases = positionals.length > 0 ? positionals : defaultCases;
const steps = values.steps.split(',');

const fileOf = (name: string, part: keyof Row): string => join(work, name, `${part}.json`);

function stored<Part extends keyof Row>(name: string, part: Part): Row[Part] {
  const file = fileOf(name, part);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

function store<Part extends keyof Row>(name: string, part: Part, result: Row[Part]): void {
  writeFileSync(fileOf(name, part), JSON.stringify(result));
  console.error(name, part, JSON.stringify(result));
}

async function measure(name: string): Promise<void> {
  const folder = join(work, name);
  const limits = { seed: values.seed, searchSeconds: Number(values['search-cpu']) };
  if (steps.includes('hunt')) {
    rmSync(fileOf(name, 'verified'), { force: true });
    store(name, 'current', await hunt(dissent, folder, { ...limits, out: 'current' }));
    if (values.against !== undefined)
      store(
        name,
        'other',
        await hunt(resolve(values.against), folder, { ...limits, out: 'other' }),
      );
  }
  if (steps.includes('verify') && stored(name, 'current')?.faults !== undefined)
    store(name, 'verified', await verify(dissent, folder, 'current'));
}

if (steps.includes('build')) {
  prepareTinyraft(work);
  preparePlanted(work, resolve(values.cache), cases);
}
const queue = cases.values();
const lane = async (): Promise<void> => {
  for (const name of queue) await measure(name);
};
await Promise.all(Array.from({ length: Number(values.jobs) }, lane));
printTables(
  cases.map((name) => ({
    name,
    current: stored(name, 'current'),
    other: stored(name, 'other'),
    verified: stored(name, 'verified'),
  })),
);
