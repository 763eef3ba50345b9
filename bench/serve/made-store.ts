/** Builds a large results directory by copying one run with different times, seeds and verdicts. */

import { linkSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';

/** Runs of one night. */
const perNight = 100;

/** One in this many runs fails. */
const failureEach = 50;

/** The files that differ between runs. The others are hard links, to save space. */
const written = ['test.json', 'results.json'];

const dayMs = 86_400_000;

/** Run folders are named by local time. */
const nameOf = (date: Date): string =>
  new Date(date.getTime() - date.getTimezoneOffset() * 60_000)
    .toISOString()
    .slice(0, 23)
    .replaceAll(':', '-');

export async function makeStore(store: string, runs: number): Promise<void> {
  const spec = buildSpec(
    { system: 'raft', world: 'sim', nemesis: ['partition', 'kill'], time: 10 },
    1,
  );
  const { folder } = await runTest(spec, { store: join(store, 'first') });
  const [test = '', results = ''] = written.map((name) => readFileSync(join(folder, name), 'utf8'));
  const linked = readdirSync(folder, { withFileTypes: true }).filter(
    (item) => item.isFile() && !written.includes(item.name),
  );
  const nowMs = Date.now();
  for (let i = 0; i < runs; i += 1) {
    const started = new Date(nowMs - (i / perNight) * dayMs);
    const system = i % 2 === 0 ? 'raft' : 'paxos';
    const run = join(store, `${system}-register`, nameOf(started));
    mkdirSync(run, { recursive: true });
    const spec = { ...JSON.parse(test), system, seed: i };
    spec.run.startedAt = started.toISOString();
    writeFileSync(join(run, 'test.json'), JSON.stringify(spec, null, 2));
    const failure = {
      by: 'checker',
      name: 'linearizable',
      explanation: 'key 1 is not linearizable',
    };
    const outcome =
      i % failureEach === 0 ? { valid: false, exitCode: 1, reasons: ['1 of 9 keys'], failure } : {};
    const own = { ...JSON.parse(results), system, subject: system, seed: i, ...outcome };
    writeFileSync(join(run, 'results.json'), JSON.stringify(own, null, 2));
    for (const { name } of linked) linkSync(join(folder, name), join(run, name));
  }
}
