/**
 * How often a comparison attributes a planted difference to its cause:
 *
 *     npm run bench -- compare-causes [--comparisons N --seed S]
 *
 * Each comparison kills the leader of a stepped Raft and of its four twins. Every run has its own
 * seed. A twin gets the rounds of a sequential comparison until its planted metric differs.
 */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Round } from '#packages/core/metrics/alike';
import { attribute } from '#packages/core/metrics/attribution';
import { type ComparedMetric, compareEpisodes } from '#packages/core/metrics/compare';
import { type Episode, episodesOf, faultFreeEpisode } from '#packages/core/metrics/episodes';
import { levelShareAt, looks, undecidedRows } from '#packages/core/metrics/sequential';
import { withFixedMix } from '#src/batch/compare/same-mix';
import { withSpareClients } from '#src/batch/compare/same-rate';
import { systemsGiven } from '#src/batch/system-argument';
import { evidenceWithCauses, readRecorded } from '#src/run/folder/recorded';
import { SharedWorker } from '#src/run/programs/shared-worker';
import { simulateIntoFolder } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { type Twin, twins, writeTwin } from './compare/twins.ts';

const original = 'original';
const store = mkdtempSync(join(tmpdir(), 'dissent-bench-'));

const test = {
  world: 'sim',
  nodes: 3,
  clients: 4,
  rate: 15,
  time: 7,
  schedule: [{ at: 2000, for: 4500, fault: { kind: 'kill' }, target: 'leader' }],
} as const;

async function episodesIn(system: string, seed: number): Promise<readonly Episode[]> {
  const request = { ...test, system };
  const spec = buildSpec(
    { ...request, ...withFixedMix(buildSpec(request, seed), undefined) },
    seed,
  );
  // Checking each run and writing its report would take most of the time.
  const { folder } = await simulateIntoFolder(withSpareClients(spec), { store });
  const evidence = await evidenceWithCauses(await readRecorded(folder));
  rmSync(folder, { recursive: true });
  return episodesOf(evidence).concat(faultFreeEpisode(evidence) ?? []);
}

type Outcome = 'right' | 'wrong' | 'missed';

/** Right only if every significant row of the metric names the planted cause. */
function outcomeOf(twin: Twin, table: readonly ComparedMetric[]): Outcome {
  const found = table.flatMap(({ metric, verdict, values }) => {
    if (metric !== twin.metric || verdict.kind !== 'larger-than-noise') return [];
    const part = attribute(values[twin.name]?.parts ?? {}, values[original]?.parts ?? {})?.part;
    return twin.parts.includes(part ?? '');
  });
  if (found.length === 0) return 'missed';
  return found.includes(false) ? 'wrong' : 'right';
}

async function compared(twin: Twin, firstSeed: number, originals: (readonly Episode[])[]) {
  const rounds: Round[] = [];
  for (const look of looks) {
    for (let round = rounds.length; round < look; round += 1) {
      const seed = firstSeed + round * (twins.length + 1);
      originals[round] ??= await episodesIn(original, seed);
      const own = await episodesIn(twin.name, seed + 1 + twins.indexOf(twin));
      rounds.push({ [original]: originals[round] ?? [], [twin.name]: own });
    }
    const table = compareEpisodes(rounds, {}, levelShareAt(look, false));
    const outcome = outcomeOf(twin, table);
    if (outcome !== 'missed' || undecidedRows(table).length === 0) return { outcome, rounds: look };
  }
  return { outcome: 'missed' as Outcome, rounds: rounds.length };
}

const { values } = parseArgs({
  options: {
    comparisons: { type: 'string', default: '20' },
    seed: { type: 'string', default: '1' },
  },
});
try {
  using _ = new SharedWorker().use();
  await systemsGiven([{ name: original, edits: [] }, ...twins].map((one) => writeTwin(store, one)));
  const counts = twins.map((twin) => ({ twin, right: 0, wrong: 0, missed: 0, rounds: 0 }));
  for (let done = 1; done <= Number(values.comparisons); done += 1) {
    const originals: (readonly Episode[])[] = [];
    for (const count of counts) {
      const { outcome, rounds } = await compared(
        count.twin,
        1000 * (Number(values.seed) + done),
        originals,
      );
      count[outcome] += 1;
      count.rounds += rounds;
    }
    for (const { twin, right, wrong, missed, rounds } of counts) {
      const mean = (rounds / done).toFixed(1);
      console.log(
        `${twin.name}: ${right} of ${done} right, ${wrong} wrong, ${missed} missed, in ${mean} rounds`,
      );
    }
  }
} finally {
  rmSync(store, { recursive: true, force: true });
}
