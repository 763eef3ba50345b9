/**
 * How accurately a comparison measures a known outage and a known latency:
 *
 *     npm run bench -- compare-known [--seed S]
 *
 * The same node runs as a server, a stepped node and an async node. It exits with 1 if a figure is
 * off by more than a tenth.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { compare } from '#src/batch/compare/compare';
import { SharedWorker } from '#src/run/programs/shared-worker';

/** The options of the adapters in `compare/known`. */
const truths = { lostMs: 600, latencyDuringP50Ms: 80 } as const;
const tolerance = 0.1;

const { values } = parseArgs({ options: { seed: { type: 'string', default: '1' } } });
const store = mkdtempSync(join(tmpdir(), 'dissent-bench-'));
const systems = ['server', 'stepped', 'async'].map((name) =>
  join(import.meta.dirname, 'compare', 'known', `${name}.yaml`),
);
try {
  using _ = new SharedWorker().use();
  const test = { world: 'sim', nodes: 1, rate: 50, time: 5, rounds: 3, seed: Number(values.seed) };
  const { result, exitCode } = await compare({ ...test, systems }, { store });
  process.exitCode = exitCode;
  for (const reason of result.notValid ?? []) console.log(reason);
  for (const system of result.systems) {
    for (const [metric, truth] of Object.entries(truths)) {
      const row = result.table.find((one) => one.metric === metric);
      const mean = row?.values[system]?.mean ?? Number.NaN;
      const error = mean / truth - 1;
      if (!(Math.abs(error) <= tolerance)) process.exitCode = 1;
      console.log(
        `${system} ${metric}: ${mean.toFixed(1)} for ${truth} (${(100 * error).toFixed(1)} %)`,
      );
    }
  }
} finally {
  rmSync(store, { recursive: true, force: true });
}
