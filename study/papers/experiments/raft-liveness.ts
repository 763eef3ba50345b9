/** Partial partitions in which Raft makes no progress, and what helps. */

import type { Scenario } from '../../../nemesis/scenario/file.ts';
import { standardScenario } from '../../../src/batch/scorecard/scenarios.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { linksOf } from '../graph.ts';
import { holdLinks, type OutcomeKind, scenarioOf } from '../held-links.ts';
import { sameOutcome } from '../same-outcome.ts';

const first = () => scenarioOf({ nodes: 5, leader: 'n3', links: linksOf('1-2 2-3 1-3 2-4 3-5') });
const second = () =>
  scenarioOf({ nodes: 5, leader: 'n4', links: linksOf('1-2 2-3 1-3 2-4'), dead: 'n5' });
const third = () => standardScenario('constrained-election');

interface Case {
  readonly what: string;
  readonly broken: () => Scenario;
  readonly preVote: boolean;
  readonly checkQuorum: boolean;
  readonly published: OutcomeKind;
  readonly differs?: string;
}

const cases: readonly Case[] = [
  {
    what: 'two nodes do not hear the leader',
    broken: first,
    preVote: false,
    checkQuorum: false,
    published: 'livelocked',
  },
  {
    what: 'the same, with PreVote',
    broken: first,
    preVote: true,
    checkQuorum: false,
    published: 'recovered',
  },
  {
    what: 'the leader reaches one node; with PreVote',
    broken: second,
    preVote: true,
    checkQuorum: false,
    published: 'deadlocked',
  },
  {
    what: 'the same, with PreVote and CheckQuorum',
    broken: second,
    preVote: true,
    checkQuorum: true,
    published: 'recovered',
  },
  {
    what: 'only a node with an old log reaches a majority; with both',
    broken: third,
    preVote: true,
    checkQuorum: true,
    published: 'recovered',
    differs:
      'The article says that both together are enough. They are not: a node whose log is behind cannot win, and no other node reaches a majority. Ng, Haridi and Carbone showed the same in 2023.',
  },
];

export const raftLiveness: Experiment = {
  name: 'raft-liveness',
  summary: 'Do PreVote and CheckQuorum keep Raft live when links fail?',
  source:
    'Heidi Howard, Ittai Abraham, Raft does not Guarantee Liveness in the face of Network Faults (2020)',
  setup:
    'Five nodes whose links stay as they are until the cluster is stable, or for 100 election timeouts; three seeds each.',
  async run(onStep) {
    const findings: Finding[] = [];
    for (const { what, broken, published, differs, ...options } of cases) {
      onStep(what);
      const measured = await sameOutcome([1, 2, 3], (seed) =>
        holdLinks(broken(), 'raft', options, seed),
      );
      const holds = measured === published;
      findings.push({
        what,
        published,
        measured,
        holds,
        ...(holds || differs === undefined ? {} : { why: differs }),
      });
    }
    return { findings };
  },
};
