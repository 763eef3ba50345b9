/**
 * Why a search misses a bug. It runs the same tests with and without the bug and counts
 * those whose executions differ: if many do, no check detects the difference; if none does, the bug
 * is not reached, or changes only memory. The output does not describe the bugs.
 *
 *     npm run bench -- hunt-reach RV07 RV20 --tests 500
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { mutantNamed } from '#test/mutants/catalogue/index';
import { traceHashes } from '#test/mutants/children';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { tests: { type: 'string', default: '500' }, seed: { type: 'string', default: '1' } },
});
if (positionals.length === 0 || ![values.tests, values.seed].every((text) => /^\d+$/.test(text))) {
  throw new RangeError('usage: npm run bench -- hunt-reach ID... [--tests N] [--seed N]');
}

const bySystem = Map.groupBy(positionals.map(mutantNamed), ({ algorithm }) =>
  algorithm === 'both' ? 'raft' : algorithm,
);
const folder = mkdtempSync(join(tmpdir(), 'dissent-reach-'));
try {
  const file = join(folder, 'tests.json');
  for (const [system, bugs] of bySystem) {
    const correct = await traceHashes('', [file, system, values.seed, values.tests]);
    // The first row has no bug: any difference there would make the others meaningless.
    for (const id of ['', ...bugs.map((bug) => bug.id)]) {
      const hashes = await traceHashes(id, [file]);
      const changed = hashes.filter((hash, index) => hash !== correct[index]).length;
      process.stdout.write(
        `${(id || 'none').padEnd(5)} changes ${changed} of ${correct.length} executions\n`,
      );
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
