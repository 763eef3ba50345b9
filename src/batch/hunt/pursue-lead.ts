/**
 * Continues a test from its lead, in search of the harm that the violated rule prevents. The
 * explorer continues an episode. A server's test runs again, with another schedule from the lead
 * on.
 */

import type { ScheduleEntry } from '#nemesis/schedule/schedule';
import { fraction, independentStream } from '#packages/core/random/random';
import { explorerFor, named } from '../../run/loop/run-stepped.ts';
import type { SimulatedOutcome } from '../../run/outcome.ts';
import { nodesOf } from '../../run/spec/build-spec.ts';
import type { TestSpec } from '../../run/spec/spec.ts';
import {
  bystandersOf,
  cutsFor,
  drawSuccession,
  type Succession,
} from '../../system-kind/succession.ts';
import { electionTimeoutOf } from './generate/space.ts';
import { newSymptoms } from './known/match.ts';
import type { Run } from './runner.ts';

/** A continuation of a server costs as much as a test, and that of an episode a fiftieth of one. */
const continuationsOf = {
  episode: { full: 240, brief: 12 },
  server: { full: 12, brief: 1 },
};

/** A forced election of servers, with the requests to its winner, lasts this many timeouts. */
const timeoutsPerElection = 5;

export interface PursuitOptions<Ran> {
  /** The kinds of fault that the hunt may inject. */
  readonly kinds: readonly string[];
  readonly effort: 'full' | 'brief';
  readonly run: (spec: TestSpec) => Promise<Ran>;
}

export interface Pursued<Ran> {
  readonly continuations: number;
  /** The continuation that failed, if any did. */
  readonly harmful?: Ran;
}

function electionFault(
  succession: Succession,
  nodes: readonly string[],
  kinds: readonly string[],
): Pick<ScheduleEntry, 'fault' | 'target'> | undefined {
  const [cuts, target] = [cutsFor(succession, nodes), bystandersOf(succession, nodes).join()];
  if (target === '') return undefined;
  if (kinds.includes('partition'))
    return { fault: { kind: 'partition', shape: 'graph', cuts }, target: 'all' };
  const kind = ['kill', 'power-loss', 'pause'].find((one) => kinds.includes(one));
  return kind === undefined ? undefined : { fault: { kind }, target };
}

/**
 * Returns the `number`th continuation of a server's test. It has the same execution up to the lead,
 * at which the faults end and forced elections begin. Undefined if no fault can force one.
 */
export function continuationOf(
  spec: TestSpec,
  lead: { readonly node: string; readonly timeNs: number },
  kinds: readonly string[],
  number: number,
): TestSpec | undefined {
  const random = independentStream(spec.seed, `continuation/${number}`);
  const [nodes, timeoutMs] = [nodesOf(spec), electionTimeoutOf(spec)];
  const leadMs = Math.min(Math.max(0, lead.timeNs / 1e6), 1000 * spec.time);
  // The step may need to reach another node before it can do harm.
  let at = Math.ceil(leadMs + 0.001 + random.below(2) * fraction(random) ** 2 * timeoutMs);
  const schedule = spec.schedule
    .filter((entry) => entry.at < at)
    .map((entry) => (entry.on ? entry : { ...entry, for: Math.min(entry.for, at - entry.at) }));
  const earlier = [lead.node];
  for (let left = 1 + random.below(2); left > 0; left -= 1) {
    const succession = drawSuccession((bound) => random.below(bound), nodes, earlier);
    const fault = electionFault(succession, nodes, kinds);
    if (fault === undefined) return undefined;
    schedule.push({ at, for: timeoutsPerElection * timeoutMs, ...fault });
    at += timeoutsPerElection * timeoutMs;
    earlier.push(succession.candidate);
  }
  return { ...spec, schedule, time: at / 1000 };
}

const isHarmful = ({ outcome }: Run): boolean => newSymptoms(outcome.verdict).length > 0;

/** `spec` is the test as it ran, and so has the actions of its episode. */
export async function pursueLead<Ran extends Run>(
  { spec, outcome }: Run<SimulatedOutcome>,
  { kinds, effort, run }: PursuitOptions<Ran>,
): Promise<Pursued<Ran>> {
  const { episode } = spec;
  if (episode) {
    const explorer = await explorerFor(spec);
    const pursued = await explorer?.pursue(named(spec), episode, continuationsOf.episode[effort]);
    const { continuations = 0, found } = pursued ?? {};
    const ran = found && (await run({ ...spec, episode: { ...episode, ...found } }));
    return { continuations, ...(ran && isHarmful(ran) && { harmful: ran }) };
  }
  const lead = outcome.invariants?.leads?.[0]?.events?.at(-1);
  let continuations = 0;
  while (lead && continuations < continuationsOf.server[effort]) {
    const test = continuationOf(spec, lead, kinds, continuations);
    if (test === undefined) break;
    const ran = await run(test);
    continuations += 1;
    if (isHarmful(ran)) return { continuations, harmful: ran };
  }
  return { continuations };
}
