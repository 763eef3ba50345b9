/** `--events`: the protocol events in the stderr and the messages of Maelstrom nodes. */

import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { z } from 'zod';
import type { LogRules } from '#checkers/checker';
import { fieldsOf, problemsIn, wrongShape } from '#packages/core/shape';
import { readUserYaml } from '#packages/core/user-files/yaml';
import { outside } from '../sim/runtime/kernel/running.ts';
import type { PresetName } from '../system-kind/events/events.ts';
import { followLogs } from '../system-kind/events/followed-logs.ts';
import { logPatternFields, logRulesOf } from '../system-kind/events/log-rules.ts';
import { offerOf } from '../system-kind/events/offer.ts';
import { patternsOf } from '../system-kind/events/patterns.ts';
import { presets } from '../system-kind/events/presets.ts';
import { realRecorder } from '../system-kind/events/real-events.ts';
import type { EventRecorder, EventSources } from '../system-kind/events/recorder.ts';
import { ruleSettingsIn } from '../system-kind/events/rule-settings.ts';
import { eventProblems, logProblems } from '../system-kind/events/schema.ts';
import { type Inferred, sourcesWith } from '../system-kind/messages/inferred.ts';
import { mappedIn, unmappedIn } from '../system-kind/messages/mapping.ts';
import type { EventOffer } from '../system-kind/protocol.ts';
import type { RunningSystem, StartContext } from '../system-kind/system.ts';
import { type MessageHooks, messageHooksFor } from './message-events.ts';
import { type DeclaredEvents, electionTimeoutOf, type Settings } from './options.ts';
import { logFileOf } from './run-files.ts';

const logsField = z.object({ logs: fieldsOf(logPatternFields).optional() });

/** A string is a preset, or a YAML file with the field `events` or `logs`. Throws BadInput. */
function declaredIn(source: Settings['events'] = {}): DeclaredEvents {
  if (typeof source !== 'string') return source;
  if (Object.hasOwn(presets, source)) return { events: { preset: source as PresetName } };
  return outside(() => {
    const declared: DeclaredEvents = Object(readUserYaml(source, 'the events'));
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
  source: Settings['events'],
  tolerates?: Settings['tolerates'],
  inferred?: Inferred,
): EventSources | undefined {
  const { events } = declaredIn(source);
  const file = typeof source === 'string' ? source : source?.file;
  const declared = {
    patterns: patternsOf(events),
    mapped: mappedIn(events),
    unmapped: unmappedIn(events),
    file,
    ...ruleSettingsIn(events),
    toleratesMinority: tolerates === 'minority',
  };
  const sources = sourcesWith(declared, inferred);
  return sources.patterns.length > 0 || sources.mapped?.length ? sources : undefined;
}

export function eventOfferIn(source: Settings['events']): EventOffer {
  const { events } = declaredIn(source);
  const isUnmapped = unmappedIn(events) !== undefined;
  return { ...offerOf(patternsOf(events), [], mappedIn(events)), isUnmapped };
}

/** A stored run can be analyzed without its file. */
export const logRulesIn = (source: Settings['events']): LogRules =>
  logRulesOf(
    typeof source !== 'string' || outside(() => existsSync(source)) ? declaredIn(source).logs : {},
  );

type Observations = Pick<RunningSystem, 'patternMatches' | 'loggedProgress' | 'isCaughtUp'>;

/**
 * Returns what the final checks learn from a node's events. Only nodes with an adapter provide it.
 */
export const observationsOf = (recorder: EventRecorder): Observations => ({
  patternMatches: () => recorder.matches,
  loggedProgress: () => new Map(recorder.progress),
  isCaughtUp: (node) => recorder.isCaughtUp(node),
});

/** Follows the logs of real nodes until `owner` is disposed. Call `onStart` before each start. */
export function followEvents(
  { nodes, folder, trace, options }: StartContext<Settings>,
  owner: AsyncDisposableStack,
): {
  readonly leaders: () => readonly string[];
  readonly onStart: (node: string) => void;
  readonly observations?: Observations | undefined;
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
    observations: options.adapter && observationsOf(recorder),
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
