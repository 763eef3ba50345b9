/** What a leader costs clients who are far away from it. */

import type { Regions } from '../../../packages/core/regions.ts';
import type { Experiment, Finding } from '../experiment.ts';
import { compared } from '../numbers.ts';
import { readThenWrite } from '../wide-area.ts';

const regions: Regions = {
  nodes: ['first', 'second', 'third'],
  rttMs: { first: { second: 21.8, third: 169 }, second: { third: 189.2 } },
};

const systems = [
  { system: 'raft', leader: 'n3', title: 'with a leader in the third', published: [679, 718, 339] },
  { system: 'caspaxos', title: 'CASPaxos', published: [47, 47, 356] },
] as const;

export const caspaxosWan: Experiment = {
  name: 'caspaxos-wan',
  summary: 'What does a leader cost clients on other continents?',
  source: 'Denis Rystsov, CASPaxos: Replicated State Machines without logs (2018)',
  setup:
    'Three regions with the round trips of the paper (21.8, 169 and 189.2 ms). In each a client reads and then writes a key of its own. The paper measured etcd; here the built-in Raft replaces it.',
  async run(onStep) {
    const findings: Finding[] = [];
    for (const { system, title, published, ...options } of systems) {
      onStep(title);
      const measured = await readThenWrite(system, regions, { ...options, times: 20 });
      const values = [...measured.values()];
      findings.push({
        what: `read and write in the three regions, ${title}`,
        published: `${published.join(', ')} ms`,
        measured: `${values.map((ms) => ms.toFixed(0)).join(', ')} ms`,
        ...compared(published.map((ms, i) => [values[i] ?? Number.NaN, ms])),
      });
    }
    return { findings };
  },
};
