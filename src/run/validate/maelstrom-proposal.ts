/** Proposes or proves `events.messages` for Maelstrom nodes that have no adapter. */

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '#packages/core/shell-word';
import { shortPath } from '#packages/core/short-path';
import { eventSourcesIn } from '../../maelstrom/events.ts';
import type { Message } from '../../maelstrom/protocol.ts';
import { sampleFile } from '../../maelstrom/run-files.ts';
import { MessageReader } from '../../system-kind/messages/reader.ts';
import { unprovenRules } from '../messages/propose/proof.ts';
import { proposalFor } from '../messages/propose/propose.ts';
import { recordingOf, replay, type Write } from '../messages/propose/recording.ts';
import { proofChecks, proposalChecks } from './message-check.ts';

function writesIn(folder: string): Write[] {
  const sample = join(folder, sampleFile);
  if (!existsSync(sample)) return [];
  return readFileSync(sample, 'utf8')
    .split('\n')
    .slice(0, -1)
    .map((line) => {
      const { src, dest, body }: Message = JSON.parse(line);
      return { from: src, to: dest, bytes: Buffer.from(JSON.stringify(body)) };
    });
}

/** Returns the lines that say which rules of `--events` fire on a run's edited messages. */
export function proveEvents(folder: string, events: string): string[] {
  const { mapped = [], skipRules } = eventSourcesIn(events) ?? {};
  if (mapped.length === 0) return [];
  const { messages } = recordingOf(writesIn(folder), {});
  const reader = new MessageReader(mapped, () => undefined, { skipRules });
  replay(messages, reader);
  return proofChecks(reader.summary([]), unprovenRules(mapped, messages)).map(({ name }) => name);
}

/** Writes the proposal into a run's folder, and returns the lines that announce it, if any. */
export function proposeEvents(folder: string): string[] {
  const writes = writesIn(folder);
  const checks = proposalChecks(proposalFor(writes, {}), undefined, 'pass this file to --events');
  const check = checks.find(({ proposal }) => proposal !== undefined);
  if (check?.proposal === undefined) return [];
  const file = join(folder, 'proposed-events.yaml');
  const comments = (check.details ?? []).map((line) => `# ${line}\n`).join('');
  writeFileSync(file, `${comments}${check.proposal}\n`);
  const conflicts = checks
    .slice(checks.indexOf(check) + 1)
    .map(({ name, details = [] }) => `${name}: ${details[0]}`);
  return [
    check.name,
    ...conflicts,
    `next: review the mapping, and add --events ${shellWord(shortPath(file))}`,
  ];
}
