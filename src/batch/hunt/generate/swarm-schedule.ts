/**
 * The schedule of a swarm test (Groce et al., ISSTA 2012): each test enables a random subset of the sequences and fault kinds. Features
 * suppress each other, as a restart hides what a disk error did, so tests that omit some find more than tests that have all.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { type Trigger, triggerTarget } from '#nemesis/schedule/trigger';
import { entriesOf, validateSchedule } from '#nemesis/schedule/validate';
import { pick, type Random, shuffle } from '#packages/core/random/random';
import { weighted } from '#packages/core/random/weighted';
import { expendable } from '#packages/core/roles';
import { withoutRoles } from '../../../run/spec/build-spec.ts';
import { rolesOf } from '../../../run/spec/roles.ts';
import type { TestSpec } from '../../../run/spec/spec.ts';
import { inTimeOrder } from './dense.ts';
import { allows, crashSequences, type FaultSequence } from './fault-sequences.ts';
import type { Focus } from './focus.ts';
import { drawReaction, type FaultSpace } from './reactions.ts';
import { patterned } from './schedule.ts';
import { between } from './timing-patterns.ts';

/** Words that servers log at rare moments. */
const logTriggers: readonly Trigger[] = [
  { log: '[Ss]napshot|[Cc]heckpoint' },
  { log: '[Ee]lect|[Ll]eader' },
  { log: '[Rr]ecover|[Rr]estor|[Tt]runcat|[Cc]atch' },
];

const singleFault: FaultSequence = {
  fits: () => true,
  generate: (random, space) =>
    drawReaction(random, { at: 0, target: pick(random, ['leader', 'leader', 'one']) }, space),
};

/** The entry waits while later sequences run, which cause the event. */
const triggered: FaultSequence = {
  fits: () => true,
  generate(random, space) {
    const on = pick(random, [...logTriggers, ...space.triggers]);
    return drawReaction(random, { at: 0, on, target: triggerTarget }, space);
  },
};

/** One of the patterns for consensus protocols, for a few election timeouts. */
const protocolPattern = (spec: TestSpec): FaultSequence => ({
  fits: ({ nodes }) => nodes.length > 2,
  generate(random, space) {
    const part = { ...spec, seed: random.below(2 ** 30), time: (10 * space.t) / 1000 };
    return patterned(random, part, space);
  },
});

const halfOf = <T>(random: Random, all: readonly T[]): readonly T[] =>
  all.filter(() => random.below(2) === 0);

function concatenate(
  random: Random,
  sequences: readonly FaultSequence[],
  spaceOf: (sequence: FaultSequence) => FaultSpace,
  { gap, untilMs }: { readonly gap: number; readonly untilMs: number },
): readonly ScheduleEntry[] {
  const entries: ScheduleEntry[] = [];
  let deck: FaultSequence[] = [];
  for (let startMs = 0; ; ) {
    // Without replacement, so that even a test with few sequences has the chosen mix.
    if (deck.length === 0) deck = [...shuffle(random, sequences)];
    const sequence = deck.pop() as FaultSequence;
    const space = spaceOf(sequence);
    startMs += between(random, space.t / 2, (entries.length === 0 ? 2 : gap) * space.t);
    if (startMs >= untilMs) return entries;
    const fromMs = startMs;
    for (const entry of sequence.generate(random, space, untilMs)) {
      const at = fromMs + entry.at;
      if (at < untilMs) entries.push({ ...entry, at, for: Math.min(entry.for, untilMs - at) });
      if (entry.on === undefined) startMs = Math.max(startMs, at + entry.for);
    }
  }
}

const isDiskError = ({ fault }: ScheduleEntry): boolean =>
  fault.kind === 'disk' && fault['mode'] !== 'slow';

/**
 * A server may stop serving after a disk error until it is restarted, so errors must not reach more nodes than the cluster can spare.
 * They come last, so that no restart repairs what they did.
 */
function diskErrors(
  random: Random,
  { t }: FaultSpace,
  spare: number,
  fromMs: number,
  focus: Focus,
) {
  return Array.from({ length: 1 + random.below(Math.max(1, spare)) }, (_, i) => {
    // A hunt has time for few tests with this focus, so each has the most harmful error. A single failed call reaches only one file.
    const { target, ...error } =
      i === 0 && focus.disks === 'errors'
        ? { target: 'leader', code: 'EIO', once: false }
        : {
            target: pick(random, ['leader', 'one']),
            code: pick(random, ['EIO', 'ENOSPC']),
            once: random.below(2) === 0,
          };
    const fault = { kind: 'disk', mode: 'error', ...error };
    return { at: fromMs + i * t, for: between(random, t / 2, t), fault, target };
  });
}

/** A quarter of the tests leave the disks alone, and so run without the slower fault-injecting file system. */
function withOrWithoutDisks(random: Random, space: FaultSpace, { disks }: Focus): FaultSpace {
  const others = space.faults.filter(({ group }) => group !== 'disks');
  const isPlain = disks === undefined ? random.below(4) === 0 : disks === 'plain';
  if (others.length === 0 || !isPlain) return space;
  return { ...space, faults: others, triggers: space.triggers.filter(({ disk }) => !disk) };
}

function chooseSequences(random: Random, spec: TestSpec, space: FaultSpace, focus: Focus) {
  const others = halfOf(random, [singleFault, triggered]);
  const { sequences: focused } = focus;
  const chosen = (
    focused === undefined
      ? [...halfOf(random, [...crashSequences, protocolPattern(spec)]), ...others]
      : [...focused, ...focused, ...focused, ...(focused.length > 0 ? others : [])]
  ).filter((sequence) => sequence.fits(space));
  return chosen.some((one) => one !== triggered) ? chosen : [...chosen, singleFault];
}

export function sequenceSchedule(
  random: Random,
  spec: TestSpec,
  whole: FaultSpace,
  focus: Focus,
): ScheduleEntry[] {
  if (whole.faults.length === 0) return [];
  const space = withOrWithoutDisks(random, whole, focus);
  const endMs = Math.floor(spec.time * 1000);
  const count = weighted(random, [
    [1, 1],
    [2, 2],
    [4, 1],
  ] as const);
  const few = { ...space, faults: shuffle(random, space.faults).slice(0, count) };
  const sequences = chooseSequences(random, spec, space, focus);
  const spaceOf = (sequence: FaultSequence) =>
    [singleFault, triggered].includes(sequence) ? few : space;
  const mayHaveErrors = space.faults.length === 1 || (!focus.sequences && random.below(3) === 0);
  const hasErrors = allows(space, 'disk') && (focus.disks === 'errors' || mayHaveErrors);
  // Short gaps interrupt recovery. Long ones let clients write what the next sequence may lose.
  const gap =
    focus.sequences?.length === 0 ? 20 : pick(random, focus.sequences ? [2, 4] : [2, 4, 10]);
  const untilMs = hasErrors ? Math.floor(0.7 * endMs) : endMs;
  const spare = expendable(space.nodes, rolesOf(spec)).length;
  const entries = [
    ...concatenate(random, sequences, spaceOf, { gap, untilMs }).filter(
      (entry) => !isDiskError(entry),
    ),
    ...(hasErrors ? diskErrors(random, space, spare, untilMs + 2 * space.t, focus) : []),
  ]
    .filter(({ at }) => at < endMs)
    .map((entry) => (space.isLeaderless ? withoutRoles(entry) : entry));
  return [...entriesOf(validateSchedule(inTimeOrder(entries), { nodes: space.nodes }))];
}
