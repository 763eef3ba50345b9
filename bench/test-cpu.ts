/**
 * Compares the CPU time of `npm test` in checkouts that have their dependencies installed:
 * `node bench/test-cpu.ts OLD NEW`. They run at once, because a virtual machine's speed drifts by a
 * third between runs. `--file FILE` runs one test file as after an edit of a source.
 */

import { existsSync, mkdtempSync, rmSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';

const { values, positionals: checkouts } = parseArgs({
  allowPositionals: true,
  options: { rounds: { type: 'string', default: '1' }, file: { type: 'string' } },
});
const rounds = Number(values.rounds);
const isInstalled = (checkout: string): boolean => existsSync(join(checkout, 'node_modules'));
if (checkouts.length < 2 || !checkouts.every(isInstalled) || !(rounds >= 1)) {
  console.error(
    'usage: node bench/test-cpu.ts OLD NEW [--rounds 1] [--file FILE], after `npm ci` in both',
  );
  process.exit(2);
}

/** A whole suite starts with an empty compile cache, as in the gate. */
async function measure(checkout: string): Promise<number> {
  const scratch = mkdtempSync(join(tmpdir(), 'dissent-test-cpu-'));
  const files = values.file === undefined ? [] : [values.file];
  if (files.length > 0) utimesSync(join(checkout, 'src/index.ts'), new Date(), new Date());
  const env = {
    ...(files.length === 0 && { NODE_COMPILE_CACHE: scratch }),
    JUNIT_FILE: join(scratch, 'junit.xml'),
  };
  console.error(`running npm test in ${checkout}`);
  const options = { cwd: checkout, env: { ...env, TIMEFORMAT: '%2U %2S' }, reject: false };
  const run = await execa('bash', ['-c', 'time npm test -- "$@"', 'bash', ...files], options);
  const [, user, system] = /([\d.]+) ([\d.]+)$/.exec(run.stderr) ?? [];
  // `time` misses simulation workers that their parent does not reap. The reporter samples them.
  const [, sampled = 0] = /^ *([\d.]+) .*\(total\)$/m.exec(run.stdout) ?? [];
  const seconds = Math.max(Number(user) + Number(system), Number(sampled));
  rmSync(scratch, { recursive: true, force: true });
  if (run.failed) {
    console.error(run.stdout.slice(run.stdout.search(/^ *\d+ failing/m)), run.stderr);
    process.exitCode = 1;
  }
  const times = `${seconds.toFixed(1)} CPU s, ${(run.durationMs / 1000).toFixed(0)} s`;
  console.log(`${checkout}: ${times}; ${run.stdout.split('\n').at(-1)}`);
  return seconds;
}

const totals = checkouts.map((checkout) => ({ checkout, seconds: 0 }));
for (let round = 0; round < rounds; round += 1) {
  await Promise.all(
    totals.map(async (total) => {
      total.seconds += await measure(total.checkout);
    }),
  );
}
for (const { checkout, seconds } of totals.slice(1)) {
  const percent = (100 * seconds) / (totals[0]?.seconds ?? 0);
  console.log(`${checkout} takes ${percent.toFixed(0)} % of the CPU time of ${checkouts[0]}`);
}
