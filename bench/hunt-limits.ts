/**
 * Measures the CPU time and the memory of whole default hunts, with their shrinking, on generated
 * mutants of the README's Raft. catalogue/README.md describes the options. Linux only.
 *
 *     npm run bench -- hunt-limits [--seed 1] [--count 100] [--only NAME,NAME]
 */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { reproIn } from './catalogue/hunt.ts';
import { generateMutants, type Mutant, mutantNamed } from './generated-mutants/generate.ts';
import { count } from './options.ts';
import { residentBytesOf, withCpuTime } from './tree-cpu.ts';

const limits = { cpuSeconds: 30, megabytes: 1000 };

/** A hunt beyond a limit is interrupted, and after this much more time it is aborted. */
const graceCpuSeconds = 3;

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    count: { type: 'string', default: '100' },
    only: { type: 'string' },
    out: { type: 'string', default: 'store/hunt-limits' },
  },
});

const dissent = join(import.meta.dirname, '..', 'bin', 'dissent.js');

/** Prints the hunt's costs, and returns whether they are within the limits. */
async function measure(mutant: Mutant): Promise<boolean> {
  const out = resolve(values.out, mutant.name);
  rmSync(out, { recursive: true, force: true });
  mkdirSync(join(out, 'project'), { recursive: true });
  const { adapter } = mutant.write(join(out, 'project'), 'bug');
  const args = [dissent, 'hunt', adapter, '--runs=100', '--seed=1', '--workers=1', `--out=${out}`];
  let megabytes = 0;
  let interruptedAt: number | undefined;
  const ran = await withCpuTime(process.execPath, args, undefined, (cpuSeconds, child) => {
    megabytes = Math.max(megabytes, residentBytesOf(child.pid ?? 0) / 1e6);
    if (cpuSeconds <= limits.cpuSeconds && megabytes <= limits.megabytes) return;
    if (interruptedAt === undefined || cpuSeconds > interruptedAt + graceCpuSeconds)
      child.kill('SIGINT');
    interruptedAt ??= cpuSeconds;
  });
  writeFileSync(join(out, 'hunt.log'), ran.stderr + ran.stdout);
  const isWithin = interruptedAt === undefined;
  const ending = isWithin ? `exit ${ran.exitCode}` : 'OVER A LIMIT';
  const costs = `${ran.cpuSeconds.toFixed(1)} CPU s, ${Math.round(megabytes)} MB`;
  const signature = reproIn(out)?.failure.signature ?? 'no failure';
  console.log(`${mutant.name}: ${ending}, ${costs}, ${signature}; ${mutant.defect}`);
  return isWithin;
}

const mutants =
  values.only?.split(',').map(mutantNamed) ??
  generateMutants({ seed: count(values.seed), count: count(values.count), only: 'small-raft' });
const { length: within } = (await Array.fromAsync(mutants, measure)).filter(Boolean);
console.log(
  `${within} of ${mutants.length} hunts ended within ${limits.cpuSeconds} CPU s and ${limits.megabytes} MB`,
);
if (within < mutants.length) process.exitCode = 1;
