/**
 * Simulates a test into a run folder. It leaves the same files as a real run, so that the analysis
 * is the same.
 */

import { join } from 'node:path';
import { plain } from '#reports/kit/text';
import { eventLogRedirect, type LoggedEvent, withHistory } from '#reports/trace/event-log';
import { systems } from '../../systems/index.ts';
import { writeTest } from '../folder/folder.ts';
import { writeRemoved } from '../folder/removed-directories.ts';
import { runFiles } from '../folder/run-files.ts';
import { trafficOfLog, writeTraffic } from '../folder/traffic-file.ts';
import { append, BufferedFiles, writeHistory } from '../folder/write-files.ts';
import { programDigestField } from '../program-files/digest.ts';
import { rolesOf } from '../spec/roles.ts';
import { warnOnce } from '../warn-once.ts';
import { clusterInWords, progressOn, type RunInFolder } from './run-in-folder.ts';
import { simulate } from './simulate.ts';
import type { SimulatedRun } from './simulated-run.ts';

/** Simulates a test, and writes its run folder without analyzing it. Rejects as `simulate` does. */
export async function recordSimulated(run: RunInFolder, isVerified = true): Promise<SimulatedRun> {
  const { folder, status, core, signal, inspectPort } = run;
  const startedAt = new Date().toISOString();
  // Virtual time starts at 0, in histories as in traces.
  const begun = { startedAt, originNs: 0, ...(core && { core }), ...programDigestField(run.spec) };
  writeTest(folder, { spec: run.spec, circumstances: begun });
  status.phase(`simulating ${clusterInWords(run.spec)}`);
  const simulated = await simulate(run.spec, {
    core: core ?? 'all',
    hash: true,
    measure: true,
    isVerified,
    inspectPort,
    files: { folder },
    ...(signal && { signal }),
    onProgress: progressOn(run),
  });
  const { spec = run.spec, history, traceHash, build, removed = [], neverStored = [] } = simulated;
  const version = build?.version?.replace(/^v/, '') ?? simulated.version;
  writeHistory(join(folder, runFiles.history), history);
  const probes = simulated.probes.map((record) => `${JSON.stringify(record)}\n`);
  append(join(folder, runFiles.probes), probes.join(''));
  const { events, notes } = await decodedLog(run, simulated);
  if (events !== undefined) writeEventLog(folder, withHistory(events, history));
  // A long run loses the start of its log, and the bytes of its last messages.
  const isComplete = (events?.[0]?.timeNs ?? 1) <= 0 && simulated.captured?.isFull === false;
  if (events !== undefined && isComplete)
    writeTraffic(folder, trafficOfLog(events, wireBytesIn(simulated)));
  const byMs = (timeNs: number): number => Date.parse(startedAt) + Math.ceil(timeNs / 1e6);
  await writeRemoved(
    folder,
    removed.map(({ node, path, timeNs }) => ({ node, path, byMs: byMs(timeNs) })),
  );
  writeTest(folder, {
    spec,
    circumstances: {
      ...begun,
      groups: rolesOf(spec).groups,
      traceHash,
      version,
      isNative: simulated.isNative,
      ...(neverStored.length > 0 && { neverStored: [...neverStored] }),
      ...(notes.length > 0 && { messageNotes: notes }),
    },
  });
  return simulated;
}

const wireBytesIn = ({ events = [], captured }: SimulatedRun): (number | undefined)[] =>
  events.map(({ write = -1 }) => captured?.writes[write]?.wireBytes);

async function decodedLog({ spec, signal }: RunInFolder, { events, captured }: SimulatedRun) {
  const simulator = systems.get(spec.system)?.simulation;
  if (!events || !captured?.writes.length || simulator?.runs !== 'in-worker')
    return { events, notes: [] };
  const { decodeMessages, limitNote } = await import('../messages/decode.ts');
  const log = await decodeMessages(events, captured, await simulator.messageFormat?.(), signal)
    // No bytes that a node sends may cost the run its verdict.
    .catch((error: unknown) => ({
      events,
      notes: [`Decoding the messages failed: ${String(error)}`],
    }));
  for (const note of log.notes) if (note !== limitNote) warnOnce(plain(note));
  return log;
}

function writeEventLog(folder: string, events: readonly LoggedEvent[]): void {
  const files = new BufferedFiles();
  for (const event of events) {
    files.append(join(folder, runFiles.events), `${JSON.stringify(event)}\n`);
  }
  files.close();
  append(join(folder, runFiles.eventLog), eventLogRedirect);
}
