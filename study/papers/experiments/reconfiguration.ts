/** Where new members get the log from, and the effect on throughput. */

import { meanOf } from '../../../packages/core/metrics/student.ts';
import { duration } from '../../../reports/kit/text.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { compared } from '../numbers.ts';
import { type Replaced, replaceMembers, stepMs } from '../replaced-members.ts';

const seed = 1;

const why = 'The log is much shorter here, and the hardware differs.';

interface Loss {
  /** The fraction of baseline throughput lost in the worst second. */
  readonly share: number;
  /** The time below 90 % of the baseline. */
  readonly ms: number;
}

function lossOf({ written, askedAt }: Replaced): Loss {
  const baseline = meanOf(written.slice(0, askedAt));
  const after = written.slice(askedAt);
  const perSecond = 1000 / stepMs;
  const seconds = after.map((_, step) => meanOf(after.slice(step, step + perSecond)));
  const worst = Math.min(...seconds.slice(0, 1 - perSecond));
  return {
    share: 1 - worst / baseline,
    ms: after.filter((count) => count < 0.9 * baseline).length * stepMs,
  };
}

const inWords = ({ share, ms }: Loss): string =>
  `${Math.round(100 * share)} % less in the worst second, and ${duration(ms)} until it is over`;

function findingsOf(measured: ReadonlyMap<string, Replaced>): Finding[] {
  const loss = (name: string): Loss => lossOf(measured.get(name) as Replaced);
  const [omni, raft] = [loss('omni-paxos 1'), loss('raft 1')];
  const [omniAll, raftAll] = [loss('omni-paxos 3'), loss('raft 3')];
  return [
    {
      what: 'Omni-Paxos, one of five replaced: new members get the log from all others at once',
      published: '20 % less for 15 s',
      measured: inWords(omni),
      ...compared(
        [
          [omni.share, 0.2],
          [omni.ms, 15_000],
        ],
        omni.share < raft.share && 2 * omni.ms < raft.ms,
      ),
      why,
    },
    {
      what: 'Raft, one of five replaced: they get it from the leader, which has clients to serve',
      published: '90 % less for 55 s',
      measured: inWords(raft),
      ...compared(
        [
          [raft.share, 0.9],
          [raft.ms, 55_000],
        ],
        raft.share > 0.8,
      ),
      why,
    },
    {
      what: 'Raft, three of five replaced: the cluster is unavailable for a while',
      published: 'for 40 s, and back to normal after 120 s',
      measured: inWords(raftAll),
      ...compared(
        [
          [raftAll.share, 1],
          [raftAll.ms, 120_000],
        ],
        raftAll.share > 0.95 && raftAll.ms > 2 * Math.max(raft.ms, omniAll.ms),
      ),
      why,
    },
  ];
}

export const reconfiguration: Experiment = {
  name: 'reconfiguration',
  summary: 'What do clients notice when members are replaced by nodes without data?',
  source:
    'Harald Ng, Seif Haridi, Paris Carbone, Omni-Paxos: Breaking the Barriers of Partial Connectivity (EuroSys 2023), section 7.3',
  setup:
    'The source has logs of 5 million entries, and its leader is busy for most of a minute. Here it is 20 000 entries of 1 kB, and each node sends 10 MB in a second, in the order in which it has something to send; 64 clients write all the time. So the two algorithms compare with each other, and not with the measurements of the source.',
  async run(onStep) {
    const measured = new Map<string, Replaced>();
    for (const count of [1, 3]) {
      for (const system of ['omni-paxos', 'raft']) {
        onStep(`${system}: ${count} of 5 replaced`);
        measured.set(`${system} ${count}`, await replaceMembers(system, count, seed));
      }
    }
    const findings = findingsOf(measured);
    const lines = [...measured].map(([key, { written }]) => {
      const [system, count] = key.split(' ');
      const name = `${system === 'raft' ? 'Raft' : 'Omni-Paxos'}, ${count} replaced`;
      return { name, values: written.map((writes) => (writes * 1000) / stepMs) };
    });
    const fromMs = -stepMs * (measured.get('raft 1')?.askedAt ?? 0);
    const title = 'Writes per second, since the change was requested';
    return { findings, figure: { kind: 'rates', title, fromMs, stepMs, lines } };
  },
};
