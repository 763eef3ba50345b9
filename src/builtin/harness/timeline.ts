/**
 * The protocol events and messages of built-in nodes for the timeline of a report, from the traces
 * in a run folder.
 */

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { discardKindOf } from '#nemesis/world/discarded';
import { forEachLine } from '#packages/core/history/index';
import type { TraceEvent } from '#packages/core/trace';
import { plain, plural } from '#reports/kit/text';
import type { RunEvent, RunEvents } from '#reports/run/types';
import {
  simulatorEventsFile,
  type TracedRun,
  type TraceFocus,
} from '../../system-kind/protocol.ts';
import { type AlgorithmKind, traceKindOf } from '../consensus/algorithm-kind.ts';
import { eventWords, messageWords } from '../consensus/words.ts';
import type { SimEvent, Traced } from '../sim/index.ts';
import { messagesIn } from './traced-messages.ts';

/** Of larger traces, about this much is kept around the focus. */
const bytesMax = 4_000_000;
const radiusMsMin = 120;

/** The events that are kept for the whole run. */
const rare =
  /"ev":"(become\w+|stepDown|conflictTruncated|preempted|logRecovered|acceptorRecovered)"|"kind":"(crash|started)"/;

/** In order of time, on the clock of the run. Skips a line that a kill has torn. */
async function eventsIn<Event extends { readonly timeNs: number }>(
  files: readonly string[],
  originNs: number,
  isNear: (timeMs: number) => boolean,
): Promise<Event[]> {
  const events: Event[] = [];
  for (const file of files) {
    await forEachLine(file, ({ text }) => {
      // The time is the first field, so most lines need not be parsed.
      const timeNs = Number(text.slice(text.indexOf(':') + 1, text.indexOf(','))) - originNs;
      if (!isNear(timeNs / 1e6) && !rare.test(text)) return;
      try {
        events.push({ ...(JSON.parse(text) as Event), timeNs });
      } catch {}
    });
  }
  return events.sort((a, b) => a.timeNs - b.timeNs);
}

const idOf = ({ node, incarnation, seq }: TraceEvent | Traced): string =>
  `${node}/${incarnation}/${seq}`;

function protocolEvent(event: Traced, algorithm: AlgorithmKind, isWitness: boolean): RunEvent {
  const { kind, label, words } = eventWords(event, algorithm);
  return {
    timeMs: event.timeNs / 1e6,
    node: plain(event.node),
    kind: kind === 'disk' && !isWitness ? 'disk' : 'protocol',
    label: plain(label),
    text: plain(words.slice(event.node.length + 1).trim()),
    ...(isWitness ? { isWitness } : (kind === 'apply' || kind === 'other') && { isRoutine: true }),
  };
}

/**
 * One event per delivery or loss, so a duplicated message has two. A message in flight at the end
 * has none.
 */
export function messageEvents(events: readonly SimEvent[], algorithm: AlgorithmKind): RunEvent[] {
  const era = traceKindOf(algorithm)?.era ?? { letter: 'b', words: 'ballot' };
  const sent = new Map(events.flatMap((one) => (one.kind === 'sent' ? [[one.id, one]] : [])));
  const ended = new Set<number>();
  return events.flatMap((end): RunEvent[] => {
    if (end.kind !== 'delivered' && end.kind !== 'lost') return [];
    const start = sent.get(end.id);
    if (start === undefined) return [];
    const [name, purpose] = messageWords(start.message, algorithm);
    const { term } = start;
    const details = [
      term !== undefined && `${era.words} ${term}`,
      ended.has(end.id) && 'duplicate',
      end.kind === 'lost' && `lost: ${end.why}`,
    ];
    ended.add(end.id);
    return [
      {
        timeMs: start.timeNs / 1e6,
        node: plain(start.from),
        kind: 'message',
        to: plain(start.to),
        label: plain(term === undefined ? name : `${name} ${era.letter}${term}`),
        text: plain([name, ...details.filter(Boolean)].join(', ')),
        ...(end.kind === 'delivered' && { endMs: end.timeNs / 1e6 }),
        ...(purpose === 'alive' && { isRoutine: true, isHeartbeat: true }),
      },
    ];
  });
}

function diskEvents(event: SimEvent): RunEvent[] {
  if (!('node' in event)) return [];
  const at = { timeMs: event.timeNs / 1e6, node: plain(event.node), kind: 'disk' } as const;
  if (event.kind === 'started' && event.incarnation > 1)
    return [{ ...at, text: `recovered ${plural(event.records, 'record')}` }];
  if (event.kind !== 'crash' || event.discarded === undefined) return [];
  const [text, kind] = [plain(event.discarded), discardKindOf(event.discarded)];
  return [{ ...at, text, change: { kind }, ...(kind === 'discard' && { isNotable: true }) }];
}

/**
 * Unless the simulator recorded the messages, they are reconstructed from the traces, which show
 * only some.
 */
export async function timelineEvents(
  algorithm: AlgorithmKind,
  { folder, nodes, history, circumstances: { originNs } }: TracedRun,
  { timesMs, witness }: TraceFocus,
): Promise<RunEvents> {
  const traces = nodes.map((node) => join(folder, 'nodes', node, 'trace.jsonl')).filter(existsSync);
  const simulator = [join(folder, simulatorEventsFile)].filter(existsSync);
  const bytes = [...traces, ...simulator].reduce((sum, file) => sum + statSync(file).size, 0);
  const isPartial = bytes > bytesMax;
  const keptMs = ((history.at(-1)?.time ?? 0) / 1e6) * (bytesMax / bytes);
  const radiusMs = Math.max(radiusMsMin, keptMs / 2 / timesMs.length);
  const isNear = (timeMs: number): boolean =>
    !isPartial || timesMs.some((atMs) => Math.abs(timeMs - atMs) <= radiusMs);
  const traced = await eventsIn<Traced>(traces, originNs, isNear);
  const simulated = await eventsIn<SimEvent>(simulator, originNs, isNear);
  const hasMessages = simulated.some(({ kind }) => kind === 'sent');
  const endOf = traceKindOf(algorithm)?.messageEnd;
  const messages = hasMessages || endOf === undefined ? simulated : messagesIn(traced, endOf);
  const named = new Set(witness.map(idOf));
  return {
    list: [
      ...traced.map((event) => protocolEvent(event, algorithm, named.has(idOf(event)))),
      ...messageEvents(messages, algorithm),
      ...simulated.flatMap(diskEvents),
    ],
    isPartial,
    hasEveryMessage: hasMessages && !isPartial,
  };
}
