import { execFileSync } from 'node:child_process';

/** The words of each command that a hosted job would run. */
export const dryRun = (job: readonly string[]): string[][] =>
  execFileSync('bash', ['.ci/job', '--dry-run', ...job], { encoding: 'utf8' })
    .trimEnd()
    .split('\n')
    .map((line) => line.split('\t'));
