/**
 * A custom check: runs a simulated test, and prints a metric computed from its history.
 *
 *     node examples/library/own-checker.ts
 */

import { buildSpec } from 'dissent';
import { simulate } from 'dissent/sim';

/** The highest latency of a successful write, in ms; undefined if no write succeeded. */
export async function slowestWriteMs(seed: number): Promise<number | undefined> {
  const spec = buildSpec(
    { system: 'paxos', world: 'sim', nemesis: ['slow-link'], nodes: 3, time: 8 },
    seed,
  );
  const { history } = await simulate(spec);
  const begunNs = new Map<unknown, number>();
  let slowest: number | undefined;
  for (const { type, process, f, time } of history) {
    if (type === 'invoke') begunNs.set(process, time);
    else if (type === 'ok' && f === 'write') {
      slowest = Math.max(slowest ?? 0, (time - (begunNs.get(process) ?? time)) / 1e6);
    }
  }
  return slowest;
}

if (import.meta.main) {
  const slowest = await slowestWriteMs(7);
  process.stdout.write(
    slowest === undefined ? 'no write succeeded\n' : `slowest write: ${slowest.toFixed(1)} ms\n`,
  );
}
