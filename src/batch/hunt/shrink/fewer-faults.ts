/**
 * Proposes cuts: candidates with fewer faults, under the whole workload. Without an earlier fault a
 * test has other leaders and timers, so the rest fails only with some seeds. Each cut therefore
 * gets runs in proportion to its expected gain: how likely it is to fail, times how much it
 * removes, divided by its duration.
 *
 * A sequence is a named series of faults that were generated together, such as "depose each new
 * leader". The likelihoods are rough weights, of which only the ratios matter.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { triggerTarget } from '#nemesis/schedule/trigger';
import { inTimeOrder } from '../generate/compose.ts';
import { elected } from '../generate/election-sequences.ts';
import { withLowerRate } from './goroutines.ts';
import { without } from './guesses.ts';
import type { ScriptedTest } from './shrink.ts';

/** The time of one fault sequence, including the pause after it. */
interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

interface Cut {
  readonly test: ScriptedTest;
  /** How likely the cut is to fail, relative to the other cuts. */
  readonly likelihood: number;
}

/** Starting the cluster and the final phase cost about as much as this much workload. */
const fixedSeconds = 4;

/** Bounds the number of cuts of each kind in a long schedule. */
const partsMax = 12;

/** How many steps of a chain of elections the cuts of `successionCuts` keep. */
const chainLengths = [1, 2, 3, 4, 6];

function spansOf({ schedule, time }: ScriptedTest): Span[] {
  const labelled = schedule.filter(({ sequence }) => sequence !== undefined);
  const firsts = labelled.filter(({ sequence }, i) => sequence !== labelled[i - 1]?.sequence);
  const starts = [...new Set(firsts.map(({ at }) => at))].toSorted((a, b) => a - b);
  return starts.map((fromMs, i) => ({ fromMs, untilMs: starts[i + 1] ?? time * 1000 }));
}

/**
 * Cuts a test down to the `kept` spans. Faults outside any sequence stay, as does the workload just
 * before the first span.
 */
function onlySpans(test: ScriptedTest, all: readonly Span[], kept: readonly Span[]): ScriptedTest {
  const isKept = ({ sequence, at }: ScheduleEntry): boolean =>
    sequence === undefined || kept.some(({ fromMs, untilMs }) => at >= fromMs && at < untilMs);
  const joined = kept.reduceRight(
    (rest, { untilMs }, i) => without(rest, untilMs, kept[i + 1]?.fromMs ?? test.time * 1000),
    { ...test, schedule: test.schedule.filter(isKept) },
  );
  return without(joined, 0, (kept[0]?.fromMs ?? 0) - (all[0]?.fromMs ?? 0));
}

/** Returns cuts that keep one fault sequence, one together with the last, or all but one. */
function sequenceCuts(test: ScriptedTest, shownMs: number | undefined): Cut[] {
  const spans = spansOf(test);
  const [last, ...earlier] = spans.toReversed().slice(0, partsMax);
  if (last === undefined || earlier.length === 0) return [];
  const cut = (likelihood: number, kept: readonly Span[]): Cut => ({
    likelihood,
    test: onlySpans(test, spans, kept),
  });
  const others = (span: Span): Span[] => spans.filter((one) => one !== span);
  // A sequence that had hardly begun when the failure showed is less suspect than the one before
  // it.
  const meanMs = (1000 * test.time) / spans.length;
  const lastProgress = Math.min(1, (2 * Math.max(0, (shownMs ?? Infinity) - last.fromMs)) / meanMs);
  return [
    cut(1 + 7 * lastProgress, [last]),
    ...earlier.flatMap((span, i) => [
      cut(shownMs === undefined ? 8 : (8 - 5 * lastProgress) / (i + 1) ** 2, [span]),
      cut(8 / (i + 1), [span, last]),
      cut(8, others(span)),
    ]),
    cut(2, others(last)),
  ];
}

/**
 * Returns cuts for faults that are triggered by the first, second and later elections. Each causes
 * the next election, so this chain breaks if one is removed. Each cut therefore keeps the last few
 * steps of the chain, and renumbers their elections.
 */
function successionCuts(test: ScriptedTest): Cut[] {
  const electionNumberOf = ({ on }: ScheduleEntry): number =>
    (on?.event === elected.event && on?.count) || 0;
  const last = Math.max(0, ...test.schedule.map(electionNumberOf));
  const { at: fromMs = 0 } = test.schedule.find((one) => electionNumberOf(one) === last) ?? {};
  const isInChain = ({ at, sequence }: ScheduleEntry): boolean =>
    at === fromMs && sequence !== undefined;
  const others = { ...test, schedule: test.schedule.filter((one) => !isInChain(one)) };
  return chainLengths
    .filter((kept) => kept <= last)
    .map((kept) => {
      const skipped = last + 1 - kept;
      const chain = test.schedule.filter(isInChain).flatMap((entry): ScheduleEntry[] => {
        const count = electionNumberOf(entry) - skipped;
        const { on, ...timed } = entry;
        if (count > 0) return [{ ...entry, on: { ...on, count } }];
        // The fault of the last skipped election now hits the first leader, at a fixed time.
        return count === 0 && entry.target === triggerTarget
          ? [{ ...timed, target: 'leader' }]
          : [];
      });
      const skippedMs = Math.floor(((1000 * test.time - fromMs) * skipped) / (last + 3));
      const rest = without(others, fromMs, fromMs + skippedMs);
      const schedule = inTimeOrder([...chain, ...rest.schedule]);
      return { likelihood: 2 + 2 * kept, test: { ...rest, schedule } };
    });
}

/**
 * Returns two cuts for each chunk of faults: one without the chunk, and one without everything
 * before it.
 */
function faultCuts(test: ScriptedTest): Cut[] {
  const { schedule } = test;
  const size = Math.ceil(schedule.length / partsMax);
  const warmUpMs = schedule.find(({ at }) => at > 0)?.at ?? 0;
  return schedule.flatMap(({ at }, i) => {
    if (i % size !== 0) return [];
    const later = schedule.filter((one) => one.sequence === undefined || one.at >= at);
    const left = 1 - i / schedule.length;
    return [
      { likelihood: 6, test: { ...test, schedule: schedule.toSpliced(i, size) } },
      {
        likelihood: 4 * left,
        test: without({ ...test, schedule: later }, 0, Math.max(0, at - warmUpMs)),
      },
    ];
  });
}

/**
 * Yields the cuts of a test without end, unless it has no fault to remove. The first run of a cut
 * keeps the test's seed, and so repeats the execution up to the removed part. Its further runs add
 * `seedOffset` and their number to the seed. `shownMs` is the time of the failure, if that was
 * during the workload.
 */
export function* withFewerFaults(
  test: ScriptedTest,
  shownMs: number | undefined,
  seedOffset: number,
): Generator<ScriptedTest> {
  const all = [...sequenceCuts(test, shownMs), ...successionCuts(test), ...faultCuts(test)];
  const distinct = Map.groupBy(all, (cut) => JSON.stringify(cut.test.schedule));
  const queue = [...distinct.values()]
    .flatMap((equal) => equal.slice(0, 1))
    .map(({ likelihood, test: cut }) => {
      const removed = test.schedule.length - cut.schedule.length;
      return { cut, runs: 0, gain: (likelihood * removed) / (cut.time + fixedSeconds) };
    })
    .filter(({ gain }) => gain > 0);
  while (queue.length > 0) {
    const next = queue.reduce((a, b) => (b.gain / (b.runs + 1) > a.gain / (a.runs + 1) ? b : a));
    const { cut, runs } = next;
    next.runs += 1;
    const reseeded = runs === 0 ? cut : { ...cut, seed: cut.seed + seedOffset + runs };
    // Every second run has no goroutine or thread delays: another seed is another execution anyway,
    // and few failures need them.
    yield (runs % 2 === 1 && withLowerRate(reseeded, 'stalls', 0)) || reseeded;
  }
}
