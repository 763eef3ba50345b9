/** What a simulated cluster shows of a start that is slow, or that does not finish. */

import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { shortPath } from '#packages/core/short-path';
import { plain } from '#reports/kit/text';
import type { Simulation } from '../../sim/runtime/kernel/simulation.ts';
import type { StartProgress } from './slow-tests.ts';
import { writeNodeLogs } from './worker-files.ts';

const lineCharacters = 160;

/** Returns how far a cluster's start has come: the virtual time, and the latest log line. */
export function startProgress({ timeline, logs }: Simulation): StartProgress {
  const lines = [...logs].flatMap(([node, log]) => {
    const last = log.last();
    return last === undefined ? [] : { node, ...last };
  });
  const [last] = lines.sort((a, b) => b.timeNs - a.timeNs);
  const line = last && stripVTControlCharacters(`${last.node}: ${last.text}`);
  return {
    virtualMs: timeline.nowNs() / 1e6,
    lastLine: line && plain(line.slice(0, lineCharacters)),
  };
}

/**
 * Writes the nodes' logs of a run that ends without a result. Returns a note that says where they
 * are, or undefined if all are empty.
 */
export function keepLogs({ logs }: Simulation, folder: string): string | undefined {
  if (logs.values().every((log) => log.text() === '')) return undefined;
  writeNodeLogs(
    folder,
    [...logs].map(([node, log]) => [node, log.stamped(0)] as const),
  );
  return `note: the nodes' logs are in ${plain(shortPath(join(folder, 'nodes')))}\n`;
}
