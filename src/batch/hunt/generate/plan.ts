/**
 * Assigns the situations to seeds. A plan depends only on the subject and the seed, never on a
 * result, so a seed repeats its test in any hunt or shard.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import type { StepLoop } from '../../../system-kind/step-loop.ts';
import { adapterOf, programSimulatorOf } from '../../../systems/index.ts';
import { hasOwnAdapter, type Setting, swarm } from '../situations/needs.ts';
import { isElectionLayout, type Situation, type TestSettings } from '../situations/situation.ts';
import { type SituationName, situations } from '../situations/table.ts';
import type { HuntSubject } from '../subject.ts';
import { loopTestCost } from './cost.ts';
import { clusterSizes, declaredSpace, kindsOf } from './declared.ts';
import { exploredWorkloads, fitsLoop } from './explored.ts';
import { stratified, upTo } from './sampling.ts';

type World = TestSpec['world'];

/** The situations of a whole hunt. */
interface HuntPlan extends Setting {
  readonly owed: readonly SituationName[];
  /** The situations whose needs are unmet, each with its remedy. */
  readonly unmet: ReadonlyMap<SituationName, string>;
  /** The situations of the seeds from 1 on, and the same in the order of every later round. */
  readonly round: readonly SituationName[];
  readonly laterRound: readonly SituationName[];
  /** If set, it runs most tests. */
  readonly loop: StepLoop | undefined;
  /** Whether those are episodes of the explorer. `round` then has only what they cannot reach. */
  readonly isExplored: boolean;
}

/**
 * Beside the explorer, the round gets the last seeds of each period, and a share of its estimated
 * cost. They come last because the first must start a simulation worker, which takes seconds.
 */
const shared = { period: 500, turns: 2, costShare: 0.05 };

/** What each test of the round may cost beside the explorer. */
export const costBesideLoop = (shared.costShare * shared.period * loopTestCost) / shared.turns;

/** Undefined for an episode. */
function turnOfSeed(seed: number): number | undefined {
  const place = (seed % shared.period) - (shared.period - shared.turns);
  return place < 0 ? undefined : Math.floor(seed / shared.period) * shared.turns + place;
}

/** Each situation once, and then the further turns, evenly spread. */
function roundOf(names: readonly SituationName[], setting: Setting): SituationName[] {
  const isShipped = adapterOf(setting.subject.system) !== undefined && !hasOwnAdapter(setting);
  const [own, shipped] =
    setting.world === 'real' ? (['ownReal', 'real'] as const) : (['own', 'shipped'] as const);
  const column = isShipped ? shipped : own;
  const further = names.flatMap((name) => {
    const count = (situations[name].turns?.[column] ?? 1) - 1;
    return upTo(count).map((i) => ({ name, at: (i + 0.5) / count }));
  });
  const round = [...names, ...further.sort((a, b) => a.at - b.at).map(({ name }) => name)];
  return setting.space ? round : round.map((name) => (name === 'elections' ? name : 'anything'));
}

/** Its multiples spread evenly over the unit interval. */
const goldenRatio = 0.618_033_988_75;

/** Spreads the turns of each situation over the round, so that no range of seeds is narrow. */
function interleaved<T>(round: readonly T[]): T[] {
  return [...Map.groupBy(round, (name) => name).values()]
    .flatMap((turns, n) =>
      turns.map((name, i) => ({ name, at: (i + ((n * goldenRatio) % 1)) / turns.length })),
    )
    .sort((a, b) => a.at - b.at)
    .map(({ name }) => name);
}

/** The round of the precise simulator. Disk errors come first, because only it can inject them. */
const roundBeside = (names: readonly SituationName[]): SituationName[] => [
  ...names.filter((name) => name === 'disk-errors'),
  ...names.filter((name) => name !== 'disk-errors' && !isElectionLayout(name)),
];

const huntPlans = new WeakMap<HuntSubject, HuntPlan>();

/** Returns the situations that a hunt must reach, and why it cannot reach others. Cached. */
export function huntPlanOf(subject: HuntSubject, world: World): HuntPlan {
  const cached = huntPlans.get(subject);
  if (cached?.world === world) return cached;
  const [space, kinds] = [declaredSpace(subject), kindsOf(subject, world)];
  const setting = { subject, world, space, kinds, sizes: clusterSizes(subject, space) };
  const owed: SituationName[] = [];
  const unmet = new Map<SituationName, string>();
  for (const name of Object.keys(situations) as SituationName[]) {
    const { needs = [], faults } = situations[name];
    const results = (faults ? [swarm, ...needs] : needs).values().map((need) => need(setting));
    const lack = results.find(({ kind }) => kind !== 'met');
    if (lack === undefined) owed.push(name);
    else if (lack.kind === 'unmet') unmet.set(name, lack.remedy);
  }
  const mayLoop = world === 'sim' && space !== undefined && fitsLoop(subject);
  const loop = mayLoop ? programSimulatorOf(subject.system)?.loop : undefined;
  const isExplored = loop !== undefined && exploredWorkloads(subject, loop).length > 0;
  const tested = owed.filter((name) => situations[name].test);
  const round = isExplored ? roundBeside(tested) : roundOf(tested, setting);
  const laterRound = space ? interleaved(round) : round;
  const plan = { ...setting, owed, unmet, round, laterRound, loop, isExplored };
  huntPlans.set(subject, plan);
  return plan;
}

/** What the test of one seed aims at. */
export interface Plan extends HuntPlan, Pick<Situation, 'faults' | 'sequence'> {
  readonly name: SituationName;
  readonly test: TestSettings;
  /** The number of seeds before it. */
  readonly turn: number;
  readonly isEpisode?: true;
  /** Whether that situation is added to this test. */
  readonly has: (other: SituationName) => boolean;
}

/** Returns the plan of a seed. Seeds take the situations of a round in turn. */
export function planOf(subject: HuntSubject, world: World, seed: number): Plan {
  const hunt = huntPlanOf(subject, world);
  const { round, laterRound, owed, isExplored } = hunt;
  const turn = isExplored ? turnOfSeed(seed) : (seed || round.length) - 1;
  if (turn === undefined)
    return { ...hunt, name: 'elections', test: {}, turn: seed, isEpisode: true, has: () => false };
  const order = turn < round.length ? round : laterRound;
  const name = order[turn % round.length] as SituationName;
  const has = (other: SituationName): boolean => {
    const [oneIn, among] = situations[other].oneIn ?? [];
    const isAmong = (one: SituationName): boolean => {
      const { faults, test } = situations[one];
      return (
        among === 'all' || !(faults || (among === 'long' ? test?.isBrief : isElectionLayout(one)))
      );
    };
    if (!oneIn || !owed.includes(other) || !isAmong(name)) return false;
    const count = (end?: number) => order.slice(0, end).filter(isAmong).length;
    const before = Math.floor(turn / round.length) * count() + count(turn % round.length);
    // Even a hunt of one test checks failover.
    if (other === 'failover' && before < oneIn) return before === 0;
    return stratified(upTo(oneIn), before, other) === 0;
  };
  return { ...hunt, test: {}, ...situations[name], name, turn, has };
}
