/** Proposes `events.messages` for Maelstrom nodes, which have no adapter to validate. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import type { Message } from '../../maelstrom/protocol.ts';
import { sampleFile } from '../../maelstrom/run-files.ts';
import { proposalFor } from '../messages/propose/propose.ts';
import { proposalChecks } from './message-check.ts';

/** Writes the proposal into a run's folder, and returns the lines that announce it, if any. */
export function proposeEvents(folder: string): string[] {
  const sample = join(folder, sampleFile);
  if (!existsSync(sample)) return [];
  const writes = readFileSync(sample, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const { src, dest, body }: Message = JSON.parse(line);
      return { from: src, to: dest, bytes: Buffer.from(JSON.stringify(body)) };
    });
  const check = proposalChecks(proposalFor(writes, {}), 'pass this file to --events').at(-1);
  if (check?.proposal === undefined) return [];
  const file = join(folder, 'proposed-events.yaml');
  const comments = (check.details ?? []).map((line) => `# ${line}\n`).join('');
  writeFileSync(file, `${comments}${check.proposal}\n`);
  return [check.name, `next: review the mapping, and add --events ${shellWord(shortPath(file))}`];
}
