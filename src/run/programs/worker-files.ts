/**
 * The files of a run folder that a simulation worker writes: node logs, assertions, status samples
 * and the log of the run.
 */

import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Growth, growthFile, type PassedAssertion } from '#checkers/assertions';
import type { SimLog } from '../../sim/runtime/node-log.ts';
import { type SimulatedSystem, steppedMachine } from '../../system-kind/simulated-system.ts';
import { runFiles } from '../folder/run-files.ts';

interface Recording {
  /** The parts of each node's log. */
  readonly logs: ReadonlyMap<string, Iterable<string>>;
  readonly samples: readonly string[];
  readonly usage: readonly string[];
  readonly log: readonly string[];
  readonly assertions: readonly PassedAssertion[];
}

/** Reads the logs of the nodes, and that of the process that they may share. */
export function readLogs<T>(
  system: Pick<SimulatedSystem, 'sharedLog'>,
  ofNodes: Iterable<readonly [string, SimLog]>,
  read: (log: SimLog) => T,
): Map<string, T> {
  const logs = new Map([...ofNodes].map(([node, log]) => [node, read(log)]));
  const shared = system.sharedLog?.();
  return shared ? logs.set(steppedMachine, read(shared)) : logs;
}

/** As the SDKs and a real run would have written them. */
function writeAssertions(folder: string, assertions: readonly PassedAssertion[]): void {
  for (const [node, own] of Map.groupBy(assertions, (one) => one.node)) {
    const file = join('nodes', node, 'assertions-1.jsonl');
    mkdirSync(join(folder, 'nodes', node), { recursive: true });
    let text = '';
    let bytes = 0;
    const growth = own.map(({ assertion, atMs = 0 }) => {
      const line = `${JSON.stringify({ antithesis_assert: assertion })}\n`;
      text += line;
      bytes += Buffer.byteLength(line);
      return `${JSON.stringify({ timeNs: Math.round(atMs * 1e6), file, bytes } satisfies Growth)}\n`;
    });
    writeFileSync(join(folder, file), text);
    appendFileSync(join(folder, growthFile), growth.join(''));
  }
}

/** Writes the samples, logs and assertions of a simulation into its run folder. */
export function writeWorkerFiles(
  folder: string,
  { logs, samples, usage, log, assertions }: Recording,
): void {
  writeFileSync(join(folder, runFiles.samples), samples.join(''));
  writeFileSync(join(folder, runFiles.usage), usage.join(''));
  writeFileSync(join(folder, runFiles.log), log.join(''));
  writeAssertions(folder, assertions);
  writeNodeLogs(folder, logs);
}

export function writeNodeLogs(
  folder: string,
  logs: Iterable<readonly [string, Iterable<string>]>,
): void {
  for (const [node, parts] of logs) {
    const file = join(folder, 'nodes', node, 'log');
    mkdirSync(join(folder, 'nodes', node), { recursive: true });
    writeFileSync(file, '');
    for (const part of parts) appendFileSync(file, part);
  }
}
