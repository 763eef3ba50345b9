/**
 * The files that a cluster leaves in its run folder: message counts, the first messages, their
 * diagram, and node logs where Maelstrom has them.
 */

import { copyFileSync, existsSync, linkSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageDiagram } from './diagram.ts';
import type { Network } from './network.ts';
import { type Traffic, trafficFile } from './traffic-file.ts';

export const sampleFile = 'server-messages.jsonl';

export const logFileOf = (folder: string, node: string): string =>
  join(folder, 'nodes', node, 'log');

function linkOrCopy(from: string, to: string): void {
  try {
    linkSync(from, to);
  } catch {
    // Some file systems have no hard links.
    copyFileSync(from, to);
  }
}

/** Call it once the nodes have stopped. */
export function writeRunFiles(folder: string, nodes: readonly string[], network: Network): void {
  const { traffic, journal } = network;
  const { entries, received, responseFields } = journal;
  const counts: Traffic = { ...traffic, received, responseFields: [...responseFields] };
  writeFileSync(join(folder, trafficFile), `${JSON.stringify(counts, null, 2)}\n`);
  const diagram = messageDiagram(entries, nodes, traffic.clients + traffic.servers);
  writeFileSync(join(folder, 'messages.svg'), diagram);
  writeFileSync(join(folder, sampleFile), journal.sample);
  mkdirSync(join(folder, 'node-logs'), { recursive: true });
  for (const node of nodes) {
    const log = logFileOf(folder, node);
    if (existsSync(log)) linkOrCopy(log, join(folder, 'node-logs', `${node}.log`));
  }
}
