/**
 * Safety rules and corrections of Raft and Viewstamped Replication, and the data loss without them.
 */

import { readFile } from 'node:fs/promises';
import { packageFile } from '../../../src/batch/example-file.ts';
import { parseScenario } from '../../scenario/parse.ts';
import { playScenario } from '../../scenario/play.ts';
import type { Experiment, Finding } from '../experiment.ts';

const scenarios = [
  {
    file: 'raft-early-change',
    what: 'Raft: members change before the leader has committed anything',
    published: 'a committed entry is lost',
  },
  {
    file: 'raft-early-change-corrected',
    what: 'Raft: the same with the correction of 2015',
    published: 'nothing is lost',
  },
  {
    file: 'raft-figure-8-counted',
    what: 'Raft: a leader has an entry of an older term on a majority of disks, and does not count it',
    published: 'nothing is lost',
  },
  {
    file: 'viewstamped-state-transfer',
    what: 'Viewstamped Replication: a node that missed a view removes what may not be committed, as in the paper',
    published: 'a committed entry is lost',
  },
  {
    file: 'viewstamped-state-transfer-corrected',
    what: 'Viewstamped Replication: the node keeps its log until it has the new one',
    published: 'nothing is lost',
  },
] as const;

const isBroken = /agreement is broken/;

export const lostEntries: Experiment = {
  name: 'lost-entries',
  summary: 'Which rules keep Raft and Viewstamped Replication from losing committed entries?',
  source:
    'Diego Ongaro, Bug in single-server membership changes (raft-dev, 10 July 2015); Ongaro, Ousterhout, In Search of an Understandable Consensus Algorithm (2014), figure 8; Jack Vanlightly, VR Revisited: An analysis with TLA+ (2022)',
  setup: 'Scripted scenarios after the sources; dissent scenario explains each step.',
  async run(onStep) {
    const findings: Finding[] = [];
    for (const { file, what, published } of scenarios) {
      onStep(what);
      const path = packageFile(`examples/scenarios/${file}.yaml`);
      const played = playScenario(parseScenario(`${file}.yaml`, await readFile(path, 'utf8')));
      const checks = played.frames.flatMap((frame) => frame.checks);
      const isLost = checks.some(({ text, ok }) => ok && isBroken.test(text));
      const measured = isLost ? 'a committed entry is lost' : 'nothing is lost';
      findings.push({ what, published, measured, holds: played.passed && measured === published });
    }
    return { findings };
  },
};
