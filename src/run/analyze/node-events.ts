/**
 * Collects what the nodes of a run did, for the timeline and the evidence: logs, process changes,
 * disk operations and messages.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { forEachLine } from '#packages/core/history/index';
import { remarksIn } from '#packages/core/history/long';
import { plain, shorten } from '#reports/kit/text';
import { EventWindow, type Focus } from '#reports/run/event-window';
import { eventsInHistory } from '#reports/run/history-events';
import type { Results } from '#reports/run/results';
import type { RunEvent, RunEvents } from '#reports/run/types';
import { clientEvent } from '#reports/trace/client-events';
import type { LoggedEvent } from '#reports/trace/event-log';
import { messageReader } from '#reports/trace/message-events';
import { readTimedLines } from '../folder/log-lines.ts';
import { migratedEvent } from '../folder/migrate/events.ts';
import type { Recorded } from '../folder/recorded.ts';
import { readRemoved } from '../folder/removed-directories.ts';
import { runFiles } from '../folder/run-files.ts';
import { nodesIn } from '../spec/spares.ts';
import { offerIn } from '../triggers/offer.ts';
import { mappedNames } from './mapped-names.ts';

const textMax = 600;

const printable = (text: string): string =>
  shorten(
    plain(stripVTControlCharacters(text.slice(0, 2 * textMax)).replaceAll('\t', '  ')),
    textMax,
  );

/** Operations and faults come from the history, as for any other run. */
function eventsOfProgram(event: LoggedEvent): RunEvent[] {
  const { timeNs, node, kind, text, change } = event;
  const at = { timeMs: timeNs / 1e6, node: plain(node), ...(change && { change }) };
  switch (kind) {
    case 'stdout':
    case 'stderr':
      return text
        .split(/\r?\n/)
        .flatMap((line) =>
          line.trim() === '' ? [] : { ...at, kind: 'log', text: printable(line) },
        );
    case 'discarded':
      return [{ ...at, kind: 'disk', text: printable(text), isNotable: true }];
    case 'process':
    case 'disk':
      return [{ ...at, kind, text: printable(text) }];
    case 'message':
    case 'duplicate':
    case 'call':
    case 'fault':
    case 'operation':
      return [];
    case 'request':
    case 'late-call':
    case 'disconnect':
    case 'applied':
    case 'return':
    case 'client-fault':
    case 'client-crash':
      return [clientEvent({ ...event, kind })];
  }
}

const removalsIn = ({ folder, circumstances }: Recorded): RunEvent[] =>
  readRemoved(folder).map(({ node, path, byMs }) => ({
    timeMs: Math.max(0, byMs - Date.parse(circumstances.startedAt)),
    node: plain(node),
    kind: 'disk',
    text: printable(`the directory ${path}, which existed before the workload, has been removed`),
    isNotable: true,
  }));

/**
 * Reads the events of a run folder for the report's timeline. Long runs keep the events around the
 * focus.
 */
export async function readRunEvents(
  recorded: Recorded,
  { faults }: Pick<Results, 'faults'>,
  focus: Focus | undefined,
): Promise<RunEvents> {
  const { folder, history, circumstances } = recorded;
  const nodes = nodesIn(recorded);
  const window = new EventWindow(nodes.length, focus);
  const programEvents = join(folder, runFiles.events);
  const hasEventLog = existsSync(programEvents);
  if (hasEventLog) {
    const { mapped = [] } = offerIn(recorded.spec) ?? {};
    const messagesOf = messageReader(mappedNames(mapped));
    await forEachLine(programEvents, ({ text, terminated }) => {
      if (!terminated) return;
      const logged = migratedEvent(JSON.parse(text) as LoggedEvent);
      const read = ['message', 'duplicate', 'call'].includes(logged.kind)
        ? messagesOf
        : eventsOfProgram;
      for (const event of read(logged)) window.add(event);
    });
  }
  for (const node of hasEventLog ? [] : nodes) {
    await readTimedLines(
      join(folder, 'nodes', node, 'log'),
      Date.parse(circumstances.startedAt),
      ({ timeMs, line, text }) =>
        window.add({ timeMs, node, kind: 'log', line, text: printable(text) }),
    );
  }
  // An event log has the kills, pauses and power losses itself.
  const inHistory = hasEventLog
    ? eventsInHistory(
        remarksIn(history).filter(({ f }) => f !== 'power-loss'),
        [],
      )
    : eventsInHistory(history, faults);
  const events = window.finish([...inHistory, ...removalsIn(recorded)]);
  // A long simulation drops its oldest events, and with them the start of the nodes.
  const hasStart = events.list.some(
    ({ change, timeMs }) => change?.kind === 'start' && timeMs <= 0,
  );
  const hasEveryMessage = hasEventLog && hasStart && !events.isPartial;
  if (focus === undefined) return { ...events, hasEveryMessage };
  const { readStates } = await import('../states/read.ts');
  return { ...events, hasEveryMessage, states: await readStates(recorded, focus.atMs) };
}
