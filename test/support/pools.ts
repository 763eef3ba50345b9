/**
 * `npm run test:integration`: runs the two pools of `.mocharc.integration.cjs` at once. The
 * CPU-bound pool has a lower priority, so it uses the time in which real clusters wait without
 * delaying their heartbeats. Arguments are passed to mocha.
 */

import './compile-cache.ts';
import './bundle/setup.ts';
import { cpus } from 'node:os';
import { execa } from 'execa';

const niceness = { 'real-time': 0, 'cpu-bound': 5 };

async function runPool([pool, nice]: [string, number]) {
  const mocha = ['mocha', '--config', '.mocharc.integration.cjs', ...process.argv.slice(2)];
  const run = await execa('nice', ['-n', `${nice}`, ...mocha], {
    env: { DISSENT_TEST_POOL: pool },
    stdio: ['ignore', ['pipe', 'inherit'], 'inherit'],
    reject: false,
  });
  const closing = [...run.stdout.matchAll(/^(\d+) passed, (\d+) failed, (\d+) skipped$/gm)].at(-1);
  const [passed = 0, failed = 1, skipped = 0] = closing?.slice(1).map(Number) ?? [];
  const seconds = Math.round(run.durationMs / 1000);
  const [failures = ''] = /^.* \d+ failing\b[\s\S]*?(?=^Slowest files)/m.exec(run.stdout) ?? [];
  const [slowest = ''] = /^Slowest files.*\n(.+\n){0,20}/m.exec(run.stdout) ?? [];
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
const pools = await Promise.all(Object.entries(niceness).map(runPool));
const total = (outcome): number => pools.reduce((sum, one) => sum + one[outcome], 0);
// Repeated, because the output of the slower pool buries the failures of the other.
console.log(pools.map(({ failures }) => failures).join(''));
for (const { pool, seconds, failed, slowest } of pools)
  console.log(`${pool} pool: ${seconds} s, ${failed} failed\n${slowest}`);
console.log(`idle: ${Math.round((idleMs() - idleBeforeMs) / 1000)} CPU s`);
console.log(`\n${total('passed')} passed, ${total('failed')} failed, ${total('skipped')} skipped`);
process.exitCode = total('failed') === 0 ? 0 : 1;
