/**
 * Assigns the situations to seeds. A plan depends only on the subject and the seed, never on a
 * result, so a seed repeats its test in any hunt or shard.
 */

import type { TestSpec } from '../../../run/spec/spec.ts';
import type { StepLoop } from '../../../system-kind/step-loop.ts';
import { adapterOf, programSimulatorOf } from '../../../systems/index.ts';
import { ownAdapter, type Setting } from '../situations/needs.ts';
import { type Group, type SituationName, situations } from '../situations/table.ts';
import type { HuntSubject } from '../subject.ts';
import { loopTestCost } from './cost.ts';
import { deal, upTo } from './deal.ts';
import { clusterSizes, declaredSpace, kindsOf } from './declared.ts';
import { exploredWorkloads, fitsLoop } from './explored.ts';
import { type Focus, isElectionLayout } from './focus.ts';

type World = TestSpec['world'];

interface Agenda extends Setting {
  readonly owed: readonly SituationName[];
  /** With what the adapter lacks. */
  readonly outOfReach: ReadonlyMap<SituationName, string>;
  /** The foci of the seeds from 1 on. */
  readonly round: readonly SituationName[];
  /** The same foci in the order of every later round. */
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
const costBesideLoop = (shared.costShare * shared.period * loopTestCost) / shared.turns;

/** Undefined for an episode. */
function turnOfSeed(seed: number): number | undefined {
  const place = (seed % shared.period) - (shared.period - shared.turns);
  return place < 0 ? undefined : Math.floor(seed / shared.period) * shared.turns + place;
}

const loopFor = ({ subject, world, space }: Setting): StepLoop | undefined =>
  world === 'sim' && space && fitsLoop(subject)
    ? programSimulatorOf(subject.system)?.loop
    : undefined;

/** Each focus once, and then the further turns, evenly spread. */
function roundOf(owed: readonly SituationName[], setting: Setting): SituationName[] {
  const isShipped = adapterOf(setting.subject.system) !== undefined && !ownAdapter(setting);
  const column = setting.world === 'real' ? 'real' : isShipped ? 'shipped' : 'own';
  const foci = owed.filter((name) => situations[name].focus);
  const further = foci.flatMap((name) => {
    const { turns = {} } = situations[name];
    const count = (turns[column] || 1) - 1;
    return upTo(count).map((i) => ({ name, at: (i + 0.5) / count }));
  });
  const round = [...foci, ...further.sort((a, b) => a.at - b.at).map(({ name }) => name)];
  return setting.space ? round : round.map((name) => (name === 'elections' ? name : 'anything'));
}

/** Its multiples spread evenly over the unit interval. */
const goldenRatio = 0.618_033_988_75;

/** Spreads the turns of each focus over the round, so that no range of seeds is narrow. */
function interleaved<T>(round: readonly T[]): T[] {
  return [...Map.groupBy(round, (name) => name).values()]
    .flatMap((turns, n) =>
      turns.map((name, i) => ({ name, at: (i + ((n * goldenRatio) % 1)) / turns.length })),
    )
    .sort((a, b) => a.at - b.at)
    .map(({ name }) => name);
}

/** The foci of the precise simulator. Disk errors come first, because only it can inject them. */
function roundBeside(owed: readonly SituationName[]): SituationName[] {
  const hasErrors = (name: SituationName): number =>
    Number(situations[name].focus?.disks === 'errors');
  return owed
    .filter((name) => situations[name].focus && !isElectionLayout(name))
    .sort((a, b) => hasErrors(b) - hasErrors(a));
}

const agendas = new WeakMap<HuntSubject, Agenda>();

/**
 * Returns the situations that a hunt must reach, and why the others are out of reach. The result is
 * cached for the subject.
 */
export function agendaOf(subject: HuntSubject, world: World): Agenda {
  const cached = agendas.get(subject);
  if (cached?.world === world) return cached;
  const [space, kinds] = [declaredSpace(subject), kindsOf(subject, world)];
  const setting = { subject, world, space, kinds, sizes: clusterSizes(subject, space) };
  const owed: SituationName[] = [];
  const outOfReach = new Map<SituationName, string>();
  for (const name of Object.keys(situations) as SituationName[]) {
    const results = (situations[name].needs ?? []).values().map((need) => need(setting));
    const unmet = results.find((result) => result !== true);
    if (unmet === undefined) owed.push(name);
    else if (unmet !== false) outOfReach.set(name, unmet);
  }
  const loop = loopFor(setting);
  const isExplored = loop !== undefined && exploredWorkloads(subject, loop).length > 0;
  const round = isExplored ? roundBeside(owed) : roundOf(owed, setting);
  const laterRound = space ? interleaved(round) : round;
  const agenda = { ...setting, owed, outOfReach, round, laterRound, loop, isExplored };
  agendas.set(subject, agenda);
  return agenda;
}

function isIn(group: Group, name: SituationName): boolean {
  const { isBrief, script } = situations[name].focus ?? {};
  return group === 'all' || !(script || (group === 'long' ? isBrief : isElectionLayout(name)));
}

/** What the test of one seed aims at. */
export interface Plan {
  readonly name: SituationName;
  readonly focus: Focus;
  /** The number of seeds before it. */
  readonly turn: number;
  /** Whether the test is an episode, which needs no plan. */
  readonly isEpisode?: true;
  /** Set for a test of the precise simulator beside the explorer. See `runCost`. */
  readonly costMax?: number;
  /** Whether that situation joins this test. */
  has(other: SituationName): boolean;
}

/** Returns the plan of a seed. Seeds take the situations of the agenda in turn. */
export function planOf(subject: HuntSubject, world: World, seed: number): Plan {
  const agenda = agendaOf(subject, world);
  const { round, laterRound, owed, isExplored } = agenda;
  const turn = isExplored ? turnOfSeed(seed) : (seed || round.length) - 1;
  if (turn === undefined)
    return { name: 'elections', focus: {}, turn: seed, isEpisode: true, has: () => false };
  const order = turn < round.length ? round : laterRound;
  const name = order[turn % round.length] as SituationName;
  const has = (other: SituationName): boolean => {
    const [oneIn, group] = situations[other].joins ?? [];
    if (!oneIn || !group || !owed.includes(other) || !isIn(group, name)) return false;
    const count = (end?: number) => order.slice(0, end).filter((one) => isIn(group, one)).length;
    const before = Math.floor(turn / round.length) * count() + count(turn % round.length);
    // Even a hunt of one test checks failover.
    if (other === 'failover' && before < oneIn) return before === 0;
    return deal(upTo(oneIn), before, other) === 0;
  };
  return {
    name,
    focus: situations[name].focus ?? {},
    turn,
    has,
    ...(isExplored && { costMax: costBesideLoop }),
  };
}
