/**
 * Hunts the mutant that preload.ts loaded, and prints the result as JSON. `find-one.ts REQUEST`
 * prints a Finding, and `find-one.ts shrink REQUEST SECONDS` prints the Size of the seed's shrunk
 * test.
 */

import { shrinkSeed } from '#src/batch/hunt/shrink/shrink-simulated';
import type { HuntSubject } from '#src/batch/hunt/subject';
import type { Finding, SearchRequest, Size } from './search-request.ts';
import { trialsOf } from './searches.ts';

const subjectOf = (system: string, workload?: string): HuntSubject => ({
  system,
  systemOptions: undefined,
  workload,
  nemesis: undefined,
});

async function first(request: SearchRequest): Promise<Finding> {
  const subject = subjectOf(request.system, request.workload);
  // The budget is CPU time, so that a busy machine tries as many seeds.
  const before = process.cpuUsage();
  const seconds = (): number => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1e6;
  };
  let runs = 0;
  const trials = trialsOf(subject, request);
  while (runs < request.runs && seconds() < request.seconds) {
    const next = await trials.next();
    if (next.done === true) break;
    runs += 1;
    const { verdict, ...test } = next.value;
    if (verdict.kind !== 'failed') continue;
    return { ...verdict, ...test, kind: 'caught', runs, seconds: seconds() };
  }
  return { kind: 'survived', runs, seconds: seconds() };
}

async function shrunk(
  { system, workload, seed }: SearchRequest,
  budgetSeconds: number,
): Promise<Size> {
  const { repro, seconds } = await shrinkSeed(
    subjectOf(system, workload),
    seed,
    budgetSeconds * 1000,
  );
  const { spec, operations } = repro;
  return { faults: spec.schedule.length, operations, seconds };
}

const [what = '', request = '', seconds] = process.argv.slice(2);
const answer =
  what === 'shrink'
    ? await shrunk(JSON.parse(request), Number(seconds))
    : await first(JSON.parse(what));
process.stdout.write(`${JSON.stringify(answer)}\n`);
