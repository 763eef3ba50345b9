/** Turns the request of a scorecard into its systems, its common load and its runs. */

import type { Scenario } from '#nemesis/scenario/file';
import { BadInput } from '#packages/core/errors';
import { timeoutAcross } from '#packages/core/regions';
import { buildSpec, type TestRequest } from '../../run/spec/build-spec.ts';
import { known, registerWorkloads } from '../../run/spec/known.ts';
import { labelOf, subjectName, subjectOf } from '../../run/spec/subjects.ts';
import { worldKindOf } from '../../run/spec/worlds.ts';
import { systems } from '../../systems/index.ts';
import type { InferredRoles } from '../compare/inferred-roles.ts';
import { withFixedMix } from '../compare/same-mix.ts';
import type { Job } from './run-scenarios.ts';
import { Subject } from './subject.ts';

export interface ScorecardRequest extends Omit<TestRequest, 'system' | 'schedule' | 'nemesis'> {
  /** The systems to run, with their options. */
  readonly systems: readonly string[];
  /** The folders or files of stored scorecards. */
  readonly stored: readonly string[];
  readonly scenarios: readonly Scenario[];
  readonly rounds: number;
  readonly seed: number;
}

/** The rate resolves an outage to a few percent of the shortest election timeout. */
const requestsPerTimeout = 30;
const rates = { least: 40, most: 200 } as const;

/** Returns the systems, which all get the same requests. Throws BadInput, and starts nothing. */
export function subjectsOf(request: ScorecardRequest, roles?: InferredRoles): Subject[] {
  const { systems: names, stored: _, scenarios: __, rounds: ___, seed, ...asked } = request;
  const given = names.map(subjectOf);
  const alike = given.map(({ system }) => system);
  // Only different systems need a common size. One system has that of its adapter.
  const own = new Set(alike).size === 1 && given[0] && buildSpec({ ...asked, ...given[0] }, seed);
  const test = { ...asked, alike, ...(own && { nodes: own.nodes }) };
  const specs = given.map((subject) => buildSpec({ ...test, ...subject }, seed));
  const [first] = specs;
  if (first === undefined) return [];
  const timeouts = specs.map(({ system, systemOptions }) =>
    known(systems, 'system', system).electionTimeoutMs(systemOptions),
  );
  const rate = Math.round((1000 * requestsPerTimeout) / Math.min(...timeouts));
  const timeoutMs = timeoutAcross(asked.regions, 3 * Math.max(...timeouts));
  // A compare-and-set that fails adds no entry to the log of every system.
  const mix = registerWorkloads.includes(first.workload) ? { cas: false } : {};
  const load = {
    ...withFixedMix(first, { ...mix, ...asked.workloadOptions }),
    rate: asked.rate ?? Math.min(first.rate, rates.most, Math.max(rates.least, rate)),
    opTimeoutMs: asked.opTimeoutMs ?? Math.max(first.opTimeoutMs, timeoutMs),
  };
  const others = given.map((subject) => buildSpec({ ...test, ...load, ...subject }, seed));
  const subjects = specs.map((spec, at) => {
    const loaded = { ...test, ...load, ...(given[at] ?? spec) };
    return new Subject(labelOf(spec, specs.slice(0, at)), loaded, {
      inferred: roles?.get(subjectName(spec)),
      others,
    });
  });
  for (const subject of subjects) refuseShortFaults(subject, asked.time);
  return subjects;
}

/** A shorter fault would end before an election, and every system would seem to stay down. */
const holdTimeoutsMin = 10;

function refuseShortFaults({ name, electionTimeoutMs }: Subject, time: number | undefined): void {
  const least = (holdTimeoutsMin * electionTimeoutMs) / 1000;
  if (time === undefined || time >= least) return;
  throw new BadInput(
    `--time ${time}: in a scorecard this is the longest that a fault lasts; allowed: at least ${least}, which is ${holdTimeoutsMin} election timeouts of ${name}`,
  );
}

/** The scenarios that share a cluster: on real processes, those of one group and one size. */
export function sharingClusters({ scenarios, world }: ScorecardRequest): Scenario[][] {
  const sets: Scenario[][] = [];
  for (const scenario of scenarios) {
    const last = sets.at(-1)?.[0];
    const isAlike = last?.group === scenario.group && last.nodes === scenario.nodes;
    // A user's faults may change a cluster for good, as a membership change does.
    const mayShare = worldKindOf({ world }).hasHosts && scenario.group !== 'custom';
    if (isAlike && mayShare) sets.at(-1)?.push(scenario);
    else sets.push([scenario]);
  }
  return sets;
}

/** A system that is compared with itself gets other seeds, so that the table shows the noise. */
const seedsOfTwin = 1000;

/** The runs of some scenarios. Systems take turns, so that drift of the host affects all alike. */
export function jobsOf(
  scenarios: readonly Scenario[],
  subjects: readonly Subject[],
  { rounds, seed }: ScorecardRequest,
): Job[] {
  const own = subjects.map((subject, at) => ({
    subject,
    scenarios: scenarios.filter((one) => subject.whyNotTested(one) === undefined),
    seed: seed + (subject.name === subjectName(subject.spec) ? 0 : at * seedsOfTwin),
  }));
  return Array.from({ length: rounds }, (_, i) =>
    own.map((job) => ({ ...job, round: i + 1, seed: job.seed + i })),
  )
    .flat()
    .filter((job) => job.scenarios.length > 0);
}
