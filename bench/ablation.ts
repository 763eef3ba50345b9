/**
 * Which fault sequence does each bug need? It runs the tests of a simulated hunt with their
 * searches, and repeats each failing test without one sequence at a time. The moves of an episode
 * count as the sequence `reactions`, and the faults of a storage episode as `storage`.
 *
 *     node bench/ablation.ts ADAPTER [BUG...] [--tests 50] [--failures 3] [--seed 1] [--only NAMES]
 *
 * A BUG is a value of the adapter's option `bug`; `protocol-bugs` prints the planted ones
 * and their folder. --only skips the searches, and the tests that have none of these sequences.
 */

import { parseArgs } from 'node:util';
import { crashPointSearchOf } from '#src/batch/hunt/crash-points/search';
import { upTo } from '#src/batch/hunt/generate/sampling';
import { familyOf, sequences } from '#src/batch/hunt/generate/sequences';
import { episodesOf } from '#src/batch/hunt/generate/server-episodes';
import { measuredMs, planProtocol } from '#src/batch/hunt/protocol-depth';
import { runAttempts } from '#src/batch/hunt/run-attempts';
import { inconclusive, runSimulated } from '#src/batch/hunt/run-simulated';
import { situations } from '#src/batch/hunt/situations/table';
import { drawTest } from '#src/batch/hunt/strategies';
import type { HuntSubject } from '#src/batch/hunt/subject';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import type { TestSpec } from '#src/run/spec/spec';
import { loadSystemFile } from '#src/run/spec/system-files';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tests: { type: 'string', default: '50' },
    failures: { type: 'string', default: '3' },
    seed: { type: 'string', default: '1' },
    only: { type: 'string' },
  },
});
const [adapter, ...bugs] = positionals;
if (adapter === undefined) throw new RangeError('usage: node bench/ablation.ts ADAPTER [BUG...]');
const only = values.only?.split(',');
const ofSituations = Object.entries(situations).flatMap(([name, { faults, sequence = name }]) =>
  faults ? sequence : [],
);
const unknown = only?.find((name) => !(name in sequences || ofSituations.includes(name)));
if (unknown !== undefined) throw new RangeError(`unknown sequence: ${unknown}`);

/** Each bug has its own seeds, so that one lucky test cannot count for many. */
const seedsPerBug = 10_000;

/** The tests that find crash points, even with --only. */
const warmUp = 10;

async function subjectOf(file: string): Promise<HuntSubject> {
  const system = await loadSystemFile(file);
  const { isNative, supported } = await simulatedTrial(drawTest({ system }, 1));
  const subject = { system, isNative, ...supported };
  const tests = upTo(24).map((i) => drawTest(subject, i + 1));
  const historyOf = async (spec: TestSpec) => (await runSimulated(spec)).history;
  const { protocol } = await planProtocol(subject, tests, historyOf, false);
  return { ...subject, electionTimeoutMs: measuredMs(protocol?.electionTimeout) };
}

const sequencesIn = ({ schedule }: TestSpec): string[] =>
  schedule.flatMap(({ sequence }) => sequence ?? []);

/** A run that is idle, because no write succeeded, has not failed either. */
const passes = async (spec: TestSpec): Promise<boolean> =>
  ['passed', 'idle'].includes((await runSimulated(spec).catch(inconclusive)).verdict.kind);

/** Only the last that is needed: removing an earlier one also changes the timing of the others. */
async function neededBy(spec: TestSpec): Promise<string> {
  const control = { ...spec, systemOptions: { ...spec.systemOptions, bug: 'none' } };
  if (bugs.length > 0 && !(await passes(control))) return 'unconfirmed';
  for (const name of new Set(sequencesIn(spec).toReversed())) {
    const schedule = spec.schedule.filter(({ sequence }) => sequence !== name);
    if (await passes({ ...spec, schedule })) return name;
  }
  return 'none';
}

async function ablate(subject: HuntSubject, firstSeed: number): Promise<string> {
  const usesPoints = familyOf('crash-point').some((name) => only?.includes(name) ?? true);
  const points = usesPoints ? crashPointSearchOf(subject, 'sim', {}) : undefined;
  const options = { findsPoints: points !== undefined, endsEarly: true };
  const found: string[] = [];
  let tests = 0;
  for (let seed = firstSeed; seed < firstSeed + seedsPerBug; seed += 1) {
    if (tests >= Number(values.tests) || found.length >= Number(values.failures)) break;
    let spec = drawTest(subject, seed);
    const run = async (derived?: TestSpec) => {
      spec = derived ?? spec;
      const isWanted = only?.some((name) => sequencesIn(spec).includes(name)) ?? true;
      if (!isWanted && !(points && tests < warmUp)) return undefined;
      tests += 1;
      const episodes = only || derived ? [] : episodesOf(subject, seed);
      return (await runAttempts(subject, [{ seed, spec, episodes }], options))[0];
    };
    const attempt = await (points?.attempt(seed, run) ?? run());
    if (attempt?.verdict.kind !== 'failed') continue;
    const needed = await neededBy(attempt.unshrunk?.spec ?? spec);
    found.push(`  seed ${seed} needs ${needed}: ${attempt.verdict.signature}`);
  }
  return [`${found.length} of ${tests} tests fail`, ...found].join('\n');
}

const subject = await subjectOf(adapter);
if (bugs.length === 0) console.log(await ablate(subject, Number(values.seed)));
for (const [i, bug] of bugs.entries()) {
  const seed = Number(values.seed) + i * seedsPerBug;
  console.log(`${bug}: ${await ablate({ ...subject, systemOptions: { bug } }, seed)}`);
}
