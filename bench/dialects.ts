/**
 * Default hunts of correct designs with unusual names and conventions (test/fixtures/dialects).
 * Linux only.
 *
 *     npm run bench -- dialects [--runs 100] [--seed 1] [--only NAME,NAME] [-- FLAGS OF THE HUNT]
 *
 * It exits with 1 if a design fails, or if fewer than 70 % pass.
 */

import { globSync, readFileSync, rmSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { huntSummary } from '#reports/hunt/console';
import { hunt } from './catalogue/hunt.ts';
import type { Outcome } from './catalogue/outcome.ts';
import { count, selected } from './options.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: 'string', default: '100' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string' },
    out: { type: 'string', default: 'store/dialects' },
  },
});

const checkout = join(import.meta.dirname, '..');
const folder = join(checkout, 'test/fixtures/dialects');
const all = globSync('*.yaml', { cwd: folder }).map((file) => basename(file, '.yaml'));
const names = values.only ? selected(values.only, all) : all.toSorted();

/** Returns why a hunt did not pass, or else whether it has checked the protocol rules. */
function reasonIn(out: string, outcome: Outcome): string[] {
  const read = (file: string): string => readFileSync(join(out, file), 'utf8');
  if (outcome === 'error') return read('hunt.log').trim().split('\n');
  const lines = huntSummary(JSON.parse(read('hunt.json')));
  if (outcome === 'passed') return lines.filter((line) => /^inferred:|NOT checked/.test(line));
  const lists = lines.findIndex((line) => /^(not )?tested/.test(line));
  return lists < 0 ? lines : lines.slice(0, lists);
}

const totals = { pass: 0, inconclusive: 0, fail: 0 };
for (const name of names) {
  const out = resolve(values.out, name);
  rmSync(out, { recursive: true, force: true });
  const { outcome, tests, totalCpuSeconds } = await hunt({
    adapter: join(folder, `${name}.yaml`),
    systemOptions: {},
    checkout,
    seed: count(values.seed),
    runs: count(values.runs),
    cpuSeconds: Infinity,
    flags: positionals,
    out,
  });
  const verdict = outcome === 'passed' ? 'pass' : outcome === 'inconclusive' ? outcome : 'fail';
  totals[verdict] += 1;
  console.log(`${name}: ${verdict}, ${tests} tests in ${totalCpuSeconds.toFixed(0)} CPU s`);
  for (const line of reasonIn(out, outcome)) console.log(`    ${line.trim()}`);
}
console.log(`pass: ${totals.pass}, inconclusive: ${totals.inconclusive}, fail: ${totals.fail}`);
process.exitCode = totals.fail > 0 || totals.pass < 0.7 * names.length ? 1 : 0;
