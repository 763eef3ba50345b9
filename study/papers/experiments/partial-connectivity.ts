/**
 * Three partial partitions in which one node still reaches a majority, and which algorithms make
 * progress in them.
 */

import { standardScenario } from '../../../src/batch/scorecard/scenarios.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { holdLinks, type OutcomeKind } from '../held-links.ts';
import { sameOutcome } from '../same-outcome.ts';

interface Case {
  readonly what: string;
  /** The name of a standard scenario. */
  readonly scenario: string;
  /** By the names below. */
  readonly published: Readonly<Record<string, OutcomeKind>>;
}

const systems = {
  Raft: { system: 'raft', options: { preVote: true, checkQuorum: true } },
  'Multi-Paxos': { system: 'paxos', options: { canvass: false, checkQuorum: false } },
  'Omni-Paxos': { system: 'omni-paxos', options: {} },
  'Viewstamped Replication': { system: 'viewstamped', options: {} },
} as const;

const cases: readonly Case[] = [
  {
    what: 'the leader reaches one node, which reaches all',
    scenario: 'quorum-loss',
    published: {
      Raft: 'recovered',
      'Multi-Paxos': 'deadlocked',
      'Omni-Paxos': 'recovered',
      'Viewstamped Replication': 'deadlocked',
    },
  },
  {
    what: 'only a node with an old log reaches a majority',
    scenario: 'constrained-election',
    published: {
      Raft: 'deadlocked',
      'Multi-Paxos': 'recovered',
      'Omni-Paxos': 'recovered',
      'Viewstamped Replication': 'deadlocked',
    },
  },
  {
    what: 'two of three nodes cannot reach each other',
    scenario: 'chained',
    published: {
      Raft: 'recovered',
      'Multi-Paxos': 'livelocked',
      'Omni-Paxos': 'recovered',
      'Viewstamped Replication': 'recovered',
    },
  },
];

const pingsOnly =
  'The Multi-Paxos of the paper campaigns only when the leader does not respond to its pings, and the node in the middle hears the leader. In the built-in one, the nodes that do not hear it campaign, and their higher ballots replace it.';

export const partialConnectivity: Experiment = {
  name: 'partial-connectivity',
  summary: 'Which algorithms make progress when links fail, and one node still reaches a majority?',
  source:
    'Harald Ng, Seif Haridi, Paris Carbone, Omni-Paxos: Breaking the Barriers of Partial Connectivity (EuroSys 2023), section 7.2',
  setup:
    'Links stay broken until the cluster is stable, or for 100 election timeouts; three seeds each.',
  async run(onStep) {
    const findings: Finding[] = [];
    for (const { what, scenario, published } of cases) {
      for (const [name, { system, options }] of Object.entries(systems)) {
        onStep(`${name}: ${what}`);
        const expected = published[name] ?? 'recovered';
        const measured = await sameOutcome([1, 2, 3], (seed) =>
          holdLinks(standardScenario(scenario), system, options, seed),
        );
        const holds = measured === expected;
        const isPings = name === 'Multi-Paxos' && expected === 'deadlocked';
        findings.push({
          what: `${name}: ${what}`,
          published: expected,
          measured,
          holds,
          ...(!holds && isPings ? { why: pingsOnly } : {}),
        });
      }
    }
    return { findings };
  },
};
