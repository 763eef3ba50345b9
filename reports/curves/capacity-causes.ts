/** Why capacities differ: what saturated, and what an operation costs at a common load. */

import type { CommonLoad, CostName } from '#packages/core/metrics/common-load';
import type { Saturation } from '#packages/core/metrics/saturation';
import { fewestRounds } from '#packages/core/metrics/significance';
import { byteSize, duration, listed, withMargin } from '../kit/text.ts';
import { coresInWords } from '../run/resource-text.ts';
import { rateInWords, wholePercent } from './capacity-text.ts';
import type { Section } from './sheet.ts';
import type { Capacities, FaultCapacities } from './types.ts';

function nodeInWords({ role, nodes }: Saturation): string {
  const names = [...new Set(nodes)].sort().join(', ');
  if (role !== undefined) return `${role === 'leader' ? 'the leader' : 'a follower'} (${names})`;
  return names === nodes[0] ? names : `the busiest node (${names})`;
}

function saturationInWords(saturation: Saturation, nodeCpu: number | undefined): string {
  const { cpu, cores, otherCores } = saturation;
  const amount = (used: number): string =>
    nodeCpu ? wholePercent(used / nodeCpu) : coresInWords(Number(used.toPrecision(2)));
  const others = otherCores === undefined ? '' : `, the others ${amount(otherCores)}`;
  const use = `${nodeInWords(saturation)} used ${amount(cores)}${nodeCpu ? ' of its allowance' : ''}${others}`;
  // A node with many threads could have used more than one core.
  if (cpu === 'node') return `is ${nodeCpu ? '' : 'probably '}CPU-bound: ${use}.`;
  if (cpu === 'host') return `saturated the host's cores, which its nodes share: ${use}.`;
  return `saturated no CPU: ${use}. It may wait for a disk, the network, a lock or a timer.`;
}

/** One sentence for each system that reached its own limit. */
export const saturationFindings = (
  measured: Capacities | FaultCapacities,
  nodeCpu?: number,
): string[] =>
  Object.entries(measured.capacity).flatMap(([system, { saturation }]) =>
    // A fault such as slow-cpu keeps a CPU-bound node from using its CPU time.
    saturation && !('entry' in measured && saturation.cpu === 'none')
      ? `${system} ${saturationInWords(saturation, nodeCpu)}`
      : [],
  );

const costNames: Readonly<Record<CostName, string>> = {
  cpuMsPerOp: 'CPU time',
  busiestCpuMsPerOp: 'CPU time of the busiest node',
  diskBytesPerOp: 'disk writes',
  peerBytesPerOp: 'traffic between nodes',
};

export function commonLoadSection(
  { perSecond, costs }: CommonLoad,
  systems: readonly string[],
): Section {
  const rows = costs.map(({ name, values, differences }) => {
    const words = name.endsWith('BytesPerOp') ? byteSize : duration;
    const cells = systems.map((system) => {
      const { mean, margin } = values[system] ?? {};
      if (mean === undefined) return '–';
      return withMargin(mean, margin, words);
    });
    const savings = differences.map(({ cheaper, dearer }) => {
      const saving = 1 - (values[cheaper]?.mean ?? 0) / (values[dearer]?.mean ?? 1);
      return `${cheaper} ${wholePercent(saving)} less${systems.length > 2 ? ` than ${dearer}` : ''}`;
    });
    const isTested = Object.values(values).every(({ byRound }) => byRound.length >= fewestRounds);
    const otherwise = isTested ? 'not significant' : 'too few rounds';
    return [costNames[name], ...cells, savings.length > 0 ? listed(savings) : otherwise];
  });
  return {
    title: `Cost per operation at ${rateInWords(perSecond)}`,
    findings: [],
    charts: [],
    table: { heads: ['cost', ...systems, 'difference'], rows },
  };
}
