/** `--events`: the protocol events in the stderr and the messages of Maelstrom nodes. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { LogRules } from '#checkers/checker';
import { fieldsOf, problemsIn, wrongShape } from '#packages/core/shape';
import { readUserYaml } from '#packages/core/user-files/yaml';
import { outside } from '../sim/runtime/kernel/running.ts';
import type { Events, PresetName } from '../system-kind/events/events.ts';
import { followLogs } from '../system-kind/events/followed-logs.ts';
import { type LogPatterns, logPatternFields, logRulesOf } from '../system-kind/events/log-rules.ts';
import { patternsOf } from '../system-kind/events/patterns.ts';
import { presets } from '../system-kind/events/presets.ts';
import { realRecorder } from '../system-kind/events/real-events.ts';
import type { EventSources } from '../system-kind/events/recorder.ts';
import { eventProblems, logProblems } from '../system-kind/events/schema.ts';
import { mappedIn } from '../system-kind/messages/mapping.ts';
import type { StartContext } from '../system-kind/system.ts';
import { type MessageHooks, messageHooksFor } from './message-events.ts';
import { electionTimeoutOf, type Options } from './options.ts';
import { logFileOf } from './run-files.ts';

interface Declared {
  readonly events?: Events;
  readonly logs?: LogPatterns;
}

const logsField = z.object({ logs: fieldsOf(logPatternFields).optional() });

/** `source` is a preset, or a YAML file with the field `events` or `logs`. Throws BadInput. */
function declaredIn(source: string | undefined): Declared {
  if (source === undefined) return {};
  if (Object.hasOwn(presets, source)) return { events: { preset: source as PresetName } };
  return outside(() => {
    const declared: Declared = Object(readUserYaml(source, 'the events'));
    const { events, logs } = declared;
    const problems = [
      ...(events === undefined && logs === undefined ? ['events is missing'] : []),
      ...eventProblems(events, source),
      ...problemsIn(logsField, { logs }),
      ...logProblems(logs, source),
    ];
    if (problems.length === 0) return declared;
    throw wrongShape(source, 'a declaration of events', problems, 'protocol-rules.md');
  });
}

/** Undefined if there are none. */
export function eventSourcesIn(
  file: string | undefined,
  tolerates?: Options['tolerates'],
): EventSources | undefined {
  const { events } = declaredIn(file);
  const [patterns, mapped] = [patternsOf(events), mappedIn(events)];
  return patterns.length + mapped.length > 0
    ? {
        patterns,
        mapped,
        file,
        skipRules: events?.skipRules,
        toleratesMinority: tolerates === 'minority',
      }
    : undefined;
}

/** A stored run can be analyzed without its file. */
export const logRulesIn = (source = ''): LogRules =>
  logRulesOf(outside(() => existsSync(source)) ? declaredIn(source).logs : {});

/** Follows the logs of real nodes until `owner` is disposed. Call `onStart` before each start. */
export function followEvents(
  { nodes, folder, trace, options }: StartContext<Options>,
  owner: AsyncDisposableStack,
): {
  readonly leaders: () => readonly string[];
  readonly onStart: (node: string) => void;
  readonly messages?: MessageHooks | undefined;
} {
  const sources = eventSourcesIn(options.events, options.tolerates);
  if (sources === undefined) return { leaders: () => [], onStart: () => undefined };
  const traceFileOf = (node: string) =>
    trace ? join(dirname(logFileOf(folder, node)), 'trace.jsonl') : undefined;
  const recorder = realRecorder(sources, traceFileOf, electionTimeoutOf(options));
  owner.defer(() => recorder.close());
  const sink = recorder.readMessages();
  owner.defer(() => recorder.endMessages());
  const files = new Map(nodes.map((node) => [node, logFileOf(folder, node)]));
  const logs = owner.use(
    followLogs(files, (node, line, lateNs) => recorder.line(node, line, { lateNs })),
  );
  return {
    messages: sink && messageHooksFor(sink, nodes),
    leaders() {
      logs.poll();
      return recorder.leaders();
    },
    onStart(node) {
      logs.restart(node);
      recorder.started(node);
    },
  };
}
