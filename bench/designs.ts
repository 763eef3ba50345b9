/**
 * False alarms in default hunts of correct Raft and Paxos designs (test/fixtures/designs).
 *
 *     node bench/designs.ts [--from 1] [--to 20] [--runs 100] [--seed 0] [--out store/designs]
 *
 * It uses one worker, and exits with 1 unless every hunt passes. The folder of each family of
 * designs has its adapter and its repros.
 */

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { huntSummary } from '#reports/hunt/console';
import { designOf, huntFamily } from '../test/fixtures/designs/matrix.ts';

const { values } = parseArgs({
  options: {
    from: { type: 'string', default: '1' },
    to: { type: 'string', default: '20' },
    runs: { type: 'string', default: '100' },
    seed: { type: 'string', default: '0' },
    out: { type: 'string', default: 'store/designs' },
  },
});

const total = { tests: 0, idle: 0, alarms: 0 };
for (let family = Number(values.from); family <= Number(values.to); family += 1) {
  const result = await huntFamily(
    family,
    Number(values.runs),
    join(values.out, String(family)),
    Number(values.seed),
  );
  const { valid, runs, idle, seconds, failures } = result;
  total.tests += runs;
  total.idle += idle;
  const counts = `${runs} tests (${idle} idle) in ${seconds.toFixed(0)} s`;
  console.log(`${valid === true ? '✓' : '✗'} ${family}: ${counts}, such as ${designOf(family, 0)}`);
  if (valid === true) continue;
  total.alarms += 1;
  const failed = failures.map(({ seed, explanation }) => `seed ${seed}: ${explanation}`);
  for (const line of failed.length > 0 ? failed : huntSummary(result)) console.log(`    ${line}`);
}
console.log(`${total.tests} tests (${total.idle} idle); hunts that did not pass: ${total.alarms}`);
process.exitCode = total.alarms > 0 ? 1 : 0;
