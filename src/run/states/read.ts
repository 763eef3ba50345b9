/** Reads what a run folder shows of its nodes' states, for the report of a failure. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { forEachLine } from '#packages/core/history/index';
import { getOrCreate } from '#packages/core/maps';
import type { TraceEvent } from '#packages/core/trace';
import type { NodeStates, StateChange } from '#reports/state/types';
import type { LoggedEvent } from '#reports/trace/event-log';
import { namedMessage, parseJson } from '#reports/trace/message-text';
import { messageOf } from '../../adapter/mistakes.ts';
import { type MessageSink, unbatched } from '../../system-kind/messages/message.ts';
import { systems } from '../../systems/index.ts';
import { migratedEvent } from '../folder/migrate/events.ts';
import type { Recorded } from '../folder/recorded.ts';
import { runFiles } from '../folder/run-files.ts';
import { LiveDecoder } from '../messages/live.ts';
import { liveFormatOf } from '../programs/message-watch.ts';
import { nodesIn } from '../spec/spares.ts';
import { offerIn } from '../triggers/offer.ts';
import { loggedState } from './logged.ts';
import { Replication } from './replication.ts';
import { StateWindow } from './window.ts';

type Add = (change: StateChange) => void;

/** Skips a line that a kill has torn. */
async function forEachRecord(file: string, use: (record: object) => void): Promise<void> {
  if (!existsSync(file)) return;
  await forEachLine(file, ({ text }) => {
    const record = parseJson(text);
    if (typeof record === 'object' && record !== null) use(record);
  });
}

/** The event log does not say when a connection ends, so its last write stands for that. */
async function writesBySender(file: string): Promise<Map<string, { writes: number }>> {
  const senders = new Map<string, { writes: number }>();
  await forEachRecord(file, (record) => {
    const { connection, node, bytes } = record as LoggedEvent;
    if (connection && bytes !== undefined)
      getOrCreate(senders, `${connection} ${node}`, () => ({ writes: 0 })).writes += 1;
  });
  return senders;
}

/**
 * Decodes the stored bytes again, because the stored fields are shortened and unpaired. Returns the
 * gaps, or undefined if there are no mapped messages.
 */
async function readMessages(recorded: Recorded, add: Add): Promise<string[] | undefined> {
  const { folder, spec } = recorded;
  const [system, file] = [systems.get(spec.system), join(folder, runFiles.events)];
  const simulator = system?.simulation;
  if (simulator?.runs !== 'in-worker' || !existsSync(file)) return undefined;
  const { mapped = [] } = offerIn({ ...spec, world: 'sim' }) ?? {};
  if (mapped.length === 0) return undefined;
  const nodes = nodesIn(recorded);
  const replication = new Replication(mapped, add);
  let [sentMs, arrivalMs] = [0, 0];
  const sink: MessageSink = (message) => replication.read(message, sentMs, arrivalMs);
  const decoder = new LiveDecoder(await liveFormatOf(simulator), sink);
  const diallers = new Map<number, { readonly node: string }>();
  const gaps = new Set<string>();
  const unread = decoder.onEnd && (await writesBySender(file));
  await forEachRecord(file, (record) => {
    const event = migratedEvent(record as LoggedEvent);
    const { kind, node: from, to = '', text, bytes, connection, timeNs, latencyNs } = event;
    if (kind === 'process' && event.change?.kind === 'start') replication.started(from);
    if (kind !== 'message' || !nodes.includes(from) || !nodes.includes(to)) return;
    [sentMs, arrivalMs] = [timeNs / 1e6, (timeNs + (latencyNs ?? Infinity)) / 1e6];
    if (bytes !== undefined) {
      // If the line lacks the direction, the dialler is taken to write first.
      const dialler = connection
        ? getOrCreate(diallers, connection, () => ({ node: event.isResponse ? to : from }))
        : undefined;
      const isResponse = event.isResponse ?? (dialler && dialler.node !== from);
      decoder.onWrite({ from, to }, Buffer.from(bytes, 'base64'), dialler, isResponse);
      const sender = unread?.get(`${connection} ${from}`);
      if (dialler && sender && --sender.writes === 0) decoder.onEnd?.(dialler, isResponse === true);
      return;
    }
    const body = simulator.hasSockets ? undefined : parseJson(text);
    if (body === undefined) gaps.add('Some messages were not kept in full.');
    for (const one of unbatched(body))
      sink({ from, to, label: 'message', fields: one, ...namedMessage(one) });
  });
  return [...gaps, ...decoder.undecoded().map((cause) => `Some traffic is ${cause}.`)];
}

async function readPolledCommits(folder: string, add: Add): Promise<void> {
  await forEachRecord(join(folder, runFiles.samples), (record) => {
    const { timeNs, status } = record as {
      timeNs: number;
      status: { node: string; commitIndex?: number };
    };
    const { node, commitIndex: commit = 0 } = status;
    if (commit > 0) add({ timeMs: timeNs / 1e6, node, commit });
  });
}

/**
 * Reads how the nodes' protocol states changed, from a run's traces and messages. Long runs keep
 * the logs around `focusMs`.
 */
export async function readStates(recorded: Recorded, focusMs: number): Promise<NodeStates> {
  const { folder, spec, circumstances } = recorded;
  const window = new StateWindow(focusMs);
  const protocol = systems.get(spec.system)?.protocol;
  let failure: string[] = [];
  // The adapter's files may have changed since the run, which must not cost the report.
  const gaps = await readMessages(recorded, window.add).catch((error: unknown) => {
    failure = [`The messages could not be read: ${messageOf(error)}`];
    return undefined;
  });
  let isTraced = false;
  for (const node of nodesIn(recorded)) {
    let incarnation: number | undefined;
    await forEachRecord(join(folder, 'nodes', node, 'trace.jsonl'), (record) => {
      const event = record as TraceEvent;
      const timeMs = (event.timeNs - circumstances.originNs) / 1e6;
      if (event.incarnation !== incarnation) window.add({ node, timeMs, isStart: true });
      incarnation = event.incarnation;
      const seen = protocol ? protocol.stateOf(event) : loggedState(event, gaps !== undefined);
      if (seen) window.add({ ...seen, node, timeMs });
    });
    isTraced ||= incarnation !== undefined;
  }
  if (!protocol || !isTraced) await readPolledCommits(folder, window.add);
  return window.finish(gaps ?? failure);
}
