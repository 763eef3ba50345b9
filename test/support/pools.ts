/**
 * `npm run test:integration -- [FOLDER or FILE ...] [mocha's options]`: runs both pools at once.
 * The CPU-bound pool has a lower priority, so it uses the time in which real clusters wait without
 * delaying their heartbeats.
 */

import './compile-cache.ts';
import './bundle/setup.ts';
import './once-per-suite.ts';
import { globSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { relative } from 'node:path';
import { execa } from 'execa';
import { isTestPath } from './paths.cjs';
import { isIntegration, type Pool, poolOf } from './pool/folders.ts';
import { setSessionNiceness } from './pool/priority.ts';

/** The longest files start first, so that no worker is left alone with one at the end. */
const all = [
  // These build what `package/real` uses much later.
  'test/integration/package/*.test.ts',
  'test/integration/{compatibility,examples,systems}',
  'test/integration/{faults,sim-*}',
  'packages/porcupine-ts/test/integration',
  'test/integration',
];
/** A third of the normal weight. With less, browsers and simulated programs would time out. */
const niceness = 5;
/**
 * The jobs beyond one for each core. On a slow host, a real cluster needs a whole core to respond
 * within its timeouts.
 */
const extraJobs: Record<Pool, number> = { 'cpu-bound': 1, 'real-time': 0 };

function filesIn(path: string): string[] {
  const files = globSync(path.endsWith('.ts') ? path : `${path}/**/*.test.ts`)
    .map((file) => relative('.', file))
    .filter(isIntegration);
  if (files.length > 0) return files.toSorted();
  console.error(`${path} has no integration tests; name a path such as test/integration/cli`);
  process.exit(2);
}

const args = process.argv.slice(2);
const { paths = all, options = [] } = Object.groupBy(args, (argument, i) =>
  isTestPath(argument) || (i === 0 && !argument.startsWith('-')) ? 'paths' : 'options',
);
const filesByPool = Map.groupBy(new Set(paths.flatMap(filesIn)), poolOf);
const realTimeEnded = Promise.withResolvers<void>();

function startMocha(pool: Pool, files: readonly string[]) {
  const yields = pool === 'cpu-bound' && filesByPool.has('real-time');
  const mocha = [
    'mocha',
    '--config=.mocharc.integration.cjs',
    `--jobs=${Math.min(availableParallelism() + extraJobs[pool], 8)}`,
    `--reporter-option=output=test-results-${pool}.xml`,
  ];
  const child = execa('nice', ['-n', `${yields ? niceness : 0}`, ...mocha, ...files, ...options], {
    env: { DISSENT_TEST_POOL: pool },
    stdio: ['ignore', ['pipe', 'inherit'], 'inherit'],
    detached: yields,
    reject: false,
  });
  if (!yields) return child;
  setSessionNiceness(child.pid, niceness);
  void realTimeEnded.promise.then(() => setSessionNiceness(child.pid, 0));
  // The terminal's signals do not reach another session.
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];
  function forward(signal: string): void {
    process.kill(-Number(child.pid), signal);
    process.exit(1);
  }
  for (const signal of signals) process.on(signal, forward);
  return child.finally(() => {
    for (const signal of signals) process.off(signal, forward);
  });
}

async function runPool([pool, files]: [Pool, string[]]) {
  const run = await startMocha(pool, files);
  if (pool === 'real-time') realTimeEnded.resolve();
  const closing = [...run.stdout.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
  const [passed = 0, failed = 1, skipped = 0] = closing?.slice(1).map(Number) ?? [];
  const seconds = Math.round(run.durationMs / 1000);
  const [failures = ''] = /^.* \d+ failing\b[\s\S]*?(?=^Slowest files)/m.exec(run.stdout) ?? [];
  const [slowest = ''] = /^Slowest files.*\n( .+\n){0,20}/m.exec(run.stdout) ?? [];
  return {
    pool,
    seconds,
    passed,
    failed: Math.max(failed, Number(run.failed)),
    skipped,
    failures,
    slowest,
  };
}

const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);

const idleBeforeMs = idleMs();
const pools = await Promise.all([...filesByPool].map(runPool));
const total = (outcome): number => pools.reduce((sum, one) => sum + one[outcome], 0);
if (pools.length > 1) {
  // Repeated, because the output of the slower pool buries the failures of the other.
  console.log(pools.map(({ failures }) => failures).join(''));
  for (const { pool, seconds, failed, slowest } of pools)
    console.log(`${pool} pool: ${seconds} s, ${failed} failed\n${slowest}`);
  console.log(`idle: ${Math.round((idleMs() - idleBeforeMs) / 1000)} CPU s`);
  console.log(
    `\n${total('passed')} passed, ${total('failed')} failed, ${total('skipped')} skipped`,
  );
}
process.exitCode = total('failed') === 0 ? 0 : 1;
