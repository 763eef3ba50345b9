/**
 * Holds a partial partition as a scenario of the scorecard, and gives its outcome in the terms of
 * the papers.
 */

import type { Scenario } from '../../nemesis/scenario/file.ts';
import { scenariosIn, successorsIn } from '../../nemesis/scenario/record.ts';
import type { Node } from '../../nemesis/world/world.ts';
import { measureScenario } from '../../src/batch/scorecard/measure.ts';
import { Subject } from '../../src/batch/scorecard/subject.ts';
import { simulate } from '../../src/run/execute/simulate.ts';
import { nodeNames } from '../../src/run/spec/build-spec.ts';

export type OutcomeKind =
  /** A stable leader serves clients. */
  | 'recovered'
  /** No leader that can serve requests is ever elected: no operation succeeds. */
  | 'deadlocked'
  /** Leaders keep deposing each other. */
  | 'livelocked';

export interface Outcome {
  readonly kind: OutcomeKind;
  readonly leaderChanges: number;
}

const electionTimeoutMs = 300;
/** This is longer than any election that terminates. */
const heldMs = 100 * electionTimeoutMs;

/** A network as a paper draws it. */
export interface Broken {
  readonly nodes: number;
  /** Leads when the links break. */
  readonly leader: Node;
  /** The links that remain, in both directions. */
  readonly links: readonly (readonly [Node, Node])[];
  /** A node that is killed at that moment. */
  readonly dead?: Node;
}

export function scenarioOf({ nodes, leader, links, dead }: Broken): Scenario {
  const names = nodeNames(nodes);
  const followers = names.filter((node) => node !== leader);
  const roleOf = (node: Node): string =>
    node === leader ? 'leader' : `follower${followers.indexOf(node) + 1}`.replace(/r1$/, 'r');
  const remains = (a: Node, b: Node): boolean =>
    links.some((link) => link.includes(a) && link.includes(b));
  const cuts = names.flatMap((a, i) =>
    names.slice(i + 1).flatMap((b) => (remains(a, b) ? [] : [[roleOf(a), roleOf(b)]])),
  );
  const schedule = [
    { target: 'all', fault: { kind: 'partition', shape: 'graph', cuts } },
    ...(dead === undefined ? [] : [{ target: roleOf(dead), fault: 'kill' }]),
  ];
  return { name: 'held-links', title: 'Some links fail', group: 'custom', nodes, schedule };
}

/** Throws Error if the scenario was not tested. */
export async function holdLinks(
  scenario: Scenario,
  system: string,
  options: Readonly<Record<string, unknown>>,
  seed: number,
): Promise<Outcome> {
  const systemOptions = { ...options, electionTimeoutMs };
  const test = { system, systemOptions, world: 'sim', rate: 100, time: heldMs / 1000 };
  const spec = new Subject(system, test).specOf([scenario], seed);
  const { history } = await simulate(spec);
  const [played] = scenariosIn(history);
  if (played === undefined || 'unmet' in played)
    throw new Error(`${system}, seed ${seed}: ${played?.unmet ?? 'the run ended early'}`);
  const { outcome, reason, isUnstable } = measureScenario({ history }, played, spec);
  if (outcome === 'not-tested') throw new Error(`${system}, seed ${seed}: ${reason}`);
  const held = played.sightings.filter(({ timeNs }) => timeNs < played.healNs);
  const served = isUnstable ? 'livelocked' : 'recovered';
  return {
    kind: outcome === 'down-until-healed' ? 'deadlocked' : served,
    leaderChanges: successorsIn(held).length,
  };
}
