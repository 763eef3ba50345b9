/**
 * Assigns the situations to seeds. A plan depends only on the subject and the seed, never on a
 * result, so a seed repeats its test in any hunt or shard.
 *
 * A situation is a circumstance that a hunt tries to reach, such as a crash during maintenance.
 * Some have tests of their own, and a round is one cycle of seeds through those. Others, with
 * `oneIn`, are added to a share of those tests. The subject is the system under test with the
 * user's options.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import type { StepLoop } from '../../../system-kind/step-loop.ts';
import { adapterOf, programSimulatorOf } from '../../../systems/index.ts';
import { hasOwnAdapter, type Setting, swarm } from '../situations/needs.ts';
import { isElectionLayout, type Situation, type TestSettings } from '../situations/situation.ts';
import { type SituationName, situations } from '../situations/table.ts';
import type { HuntSubject } from '../subject.ts';
import { clusterSizes, declaredSpace, kindsOf } from './declared.ts';
import { exploredWorkloads, fitsLoop } from './explored.ts';
import { stratified, upTo } from './sampling.ts';

type World = TestSpec['world'];

/** The situations of a whole hunt. */
interface HuntPlan extends Setting {
  readonly required: readonly SituationName[];
  /** The situations whose needs are unmet, each with its remedy. */
  readonly unmet: ReadonlyMap<SituationName, string>;
  /**
   * `round` lists the situation of each seed in the first round, from seed 1. `laterRound` has the
   * same situations, in the order of every later round.
   */
  readonly round: readonly SituationName[];
  readonly laterRound: readonly SituationName[];
  /** The step loop, if it runs the hunt's tests. */
  readonly loop: StepLoop | undefined;
}

/**
 * Builds the first round: each situation once, followed by the further turns of some, evenly
 * spread.
 */
function roundOf(names: readonly SituationName[], setting: Setting): SituationName[] {
  const isShipped = adapterOf(setting.subject.system) !== undefined && !hasOwnAdapter(setting);
  const [user, shipped] =
    setting.world === 'real'
      ? (['userReal', 'shippedReal'] as const)
      : (['userSim', 'shippedSim'] as const);
  const column = isShipped ? shipped : user;
  const further = names.flatMap((name) => {
    const count = (situations[name].testsPerRound?.[column] ?? 1) - 1;
    return upTo(count).map((i) => ({ name, at: (i + 0.5) / count }));
  });
  const round = [...names, ...further.sort((a, b) => a.at - b.at).map(({ name }) => name)];
  // A system without an adapter has only two kinds of test: elections, and random faults.
  return setting.space ? round : round.map((name) => (name === 'elections' ? name : 'anything'));
}

/** Multiples of the golden ratio spread evenly over the unit interval. */
const goldenRatio = 0.618_033_988_75;

/**
 * Spreads the turns of each situation over the round, so that any range of seeds has a broad mix.
 */
function interleaved<T>(round: readonly T[]): T[] {
  return [...Map.groupBy(round, (name) => name).values()]
    .flatMap((turns, n) =>
      turns.map((name, i) => ({ name, at: (i + ((n * goldenRatio) % 1)) / turns.length })),
    )
    .sort((a, b) => a.at - b.at)
    .map(({ name }) => name);
}

const huntPlans = new WeakMap<HuntSubject, HuntPlan>();

/**
 * Returns the situations that a hunt must reach, and why it cannot reach others. The result is
 * cached for each subject.
 */
export function huntPlanOf(subject: HuntSubject, world: World): HuntPlan {
  const cached = huntPlans.get(subject);
  if (cached?.world === world) return cached;
  const [space, kinds] = [declaredSpace(subject), kindsOf(subject, world)];
  const mayLoop = world === 'sim' && space !== undefined && fitsLoop(subject);
  const loop = mayLoop ? programSimulatorOf(subject.system)?.loop : undefined;
  const isExplored = loop !== undefined && exploredWorkloads(subject, loop).length > 0;
  const sizes = clusterSizes(subject, space);
  const setting = { subject, world, space, kinds, sizes, isExplored };
  const required: SituationName[] = [];
  const unmet = new Map<SituationName, string>();
  for (const name of Object.keys(situations) as SituationName[]) {
    const { needs = [], faults } = situations[name];
    const results = (faults ? [swarm, ...needs] : needs).values().map((need) => need(setting));
    const lack = results.find(({ kind }) => kind !== 'met');
    if (lack === undefined) required.push(name);
    else if (lack.kind === 'unmet') unmet.set(name, lack.remedy);
  }
  const tested = required.filter((name) => situations[name].test);
  const round = roundOf(tested, setting);
  const laterRound = space ? interleaved(round) : round;
  const plan = { ...setting, required, unmet, round, laterRound, loop };
  huntPlans.set(subject, plan);
  return plan;
}

/** What the test of one seed aims at. */
export interface Plan extends HuntPlan, Pick<Situation, 'faults' | 'sequence'> {
  readonly name: SituationName;
  readonly test: TestSettings;
  /** The seed's position in the rotation of situations, from 0. */
  readonly turn: number;
  /** Whether the situation `other`, which has `oneIn`, is added to this test. */
  readonly has: (other: SituationName) => boolean;
}

/** Returns the order of the situations in the round of this turn. */
const orderAt = ({ round, laterRound }: HuntPlan, turn: number): readonly SituationName[] =>
  turn < round.length ? round : laterRound;

/** Counts the turns before this one whose situations meet a condition. */
export function countBefore(
  hunt: HuntPlan,
  turn: number,
  holds: (name: SituationName) => boolean,
): number {
  const order = orderAt(hunt, turn);
  const count = (end?: number): number => order.slice(0, end).filter(holds).length;
  return Math.floor(turn / order.length) * count() + count(turn % order.length);
}

/** Returns the plan of a seed. Seeds take the situations of a round in turn. */
export function planOf(subject: HuntSubject, world: World, seed: number): Plan {
  const hunt = huntPlanOf(subject, world);
  const { round, required, isExplored } = hunt;
  // The explorer's adversary chooses an episode's faults, so it has no situation of its own.
  if (isExplored) return { ...hunt, name: 'elections', test: {}, turn: seed, has: () => false };
  const turn = (seed || round.length) - 1;
  const name = orderAt(hunt, turn)[turn % round.length] as SituationName;
  const has = (other: SituationName): boolean => {
    const [oneIn, among] = situations[other].oneIn ?? [];
    const isAmong = (one: SituationName): boolean => {
      const { faults, test } = situations[one];
      return (
        among === 'all' || !(faults || (among === 'long' ? test?.isBrief : isElectionLayout(one)))
      );
    };
    if (!oneIn || !required.includes(other) || !isAmong(name)) return false;
    // `before` numbers this test among all tests to which `other` may be added.
    const before = countBefore(hunt, turn, isAmong);
    // Even a hunt of one test checks failover.
    if (other === 'failover' && before < oneIn) return before === 0;
    return stratified(upTo(oneIn), before, other) === 0;
  };
  return { ...hunt, test: {}, ...situations[name], name, turn, has };
}
