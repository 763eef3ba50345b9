/** Writes the event log of a simulated program and its traffic into the run folder, in batches. */

import { join } from 'node:path';
import { plain } from '#reports/kit/text';
import { type LoggedEvent, withHistory } from '#reports/trace/event-log';
import { systems } from '../../systems/index.ts';
import { runFiles } from '../folder/run-files.ts';
import { LogTraffic, writeTraffic } from '../folder/traffic-file.ts';
import { append } from '../folder/write-files.ts';
import { LogDecoder, limitNote } from '../messages/decode.ts';
import { eventBatches } from '../programs/event-log.ts';
import { warnOnce } from '../warn-once.ts';
import type { RunInFolder } from './run-in-folder.ts';
import type { SimulatedRun } from './simulated-run.ts';

async function decoderFor({ spec, signal }: RunInFolder, { captured }: SimulatedRun) {
  const simulator = systems.get(spec.system)?.simulation;
  if (!captured || simulator?.runs !== 'in-worker') return undefined;
  return new LogDecoder(captured, await simulator.messageFormat?.(), signal);
}

const lineOf = (event: LoggedEvent): string =>
  `${JSON.stringify({ ...event, wireBytes: undefined })}\n`;

/** Returns the notes that say why some messages are not decoded. */
export async function recordEvents(run: RunInFolder, simulated: SimulatedRun): Promise<string[]> {
  const decoder = await decoderFor(run, simulated);
  const traffic = new LogTraffic();
  const history = simulated.history.toSorted((a, b) => a.time - b.time);
  const write = (events: readonly LoggedEvent[], untilNs: number): void => {
    const due = history.splice(0, history.findLastIndex(({ time }) => time <= untilNs) + 1);
    append(join(run.folder, runFiles.events), withHistory(events, due).map(lineOf).join(''));
  };
  for (const batch of eventBatches(simulated)) {
    // No bytes that a node sends may cost the run its verdict.
    const decoded = await decoder?.decode(batch).catch((error: unknown) => {
      decoder.notes.add(`Decoding the messages failed: ${String(error)}`);
    });
    traffic.add(decoded ?? batch);
    write(decoded ?? batch, batch.at(-1)?.timeNs ?? -Infinity);
  }
  write([], Infinity);
  // A long run loses the start of its log, and the bytes of its last messages.
  if (simulated.spooledEvents?.dropped === 0 && simulated.captured?.isFull === false)
    writeTraffic(run.folder, traffic.finish());
  const notes = [...(decoder?.notes ?? [])];
  for (const note of notes) if (note !== limitNote) warnOnce(plain(note));
  return notes;
}
