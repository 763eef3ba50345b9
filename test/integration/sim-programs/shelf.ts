import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { planOf } from '#src/batch/hunt/generate/plan';
import { huntIn } from '#src/batch/hunt/hunt';
import { readRepro } from '#src/batch/hunt/repro/repro';
import { loadSystemFile } from '#src/run/spec/system-files';

export async function shelfWithoutTimeout(out: string) {
  // A stale probe key would fail every test, not only the measurement.
  writeFileSync(
    join(out, 'shelf-server.mjs'),
    readFileSync('test/released/programs/shelf-server.mjs', 'utf8').replace(
      '&& said.ok',
      "&& said.ok && !url.includes('progress')",
    ),
  );
  const systemFile = join(out, 'shelf.yaml');
  writeFileSync(
    systemFile,
    readFileSync('test/released/programs/shelf.yaml', 'utf8').replace(/^election.*/m, ''),
  );
  return { system: await loadSystemFile(systemFile), systemFile };
}

export const fixed = { nodes: 3, rate: 5, workload: 'register' };
export const limits = {
  seed: 1,
  workers: 1,
  shard: { index: 1, of: 1 },
  failuresMax: 9,
  shrinkBudgetMs: 0,
};

/** Reads are stale, but only the measurement has enough requests to show that. */
export async function failuresWithCache(world: 'sim' | 'real', system: string, out: string) {
  const small = { nemesis: ['partition'], time: 0.5, rate: 1 };
  const subject = { system, systemOptions: { cache: true }, ...fixed, ...small };
  const seed = [1, 2, 3, 4].find((one) => planOf(subject, world, one).name === 'elections');
  const { failures } = await huntIn(world, { ...subject, ...limits, out, seed, runs: 1 });
  return failures.map(({ invariant, repro }) => `${invariant} in ${readRepro(repro).spec.name}`);
}
