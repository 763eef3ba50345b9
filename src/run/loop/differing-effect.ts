/** Finds where a stepped node is nondeterministic when it runs as an ordinary process. */

import { plain, shorten } from '#reports/kit/text';
import type { LoggedEvent } from '#reports/trace/event-log';
import { namedMessage } from '#reports/trace/message-text';
import { defaultSimOptions } from '../../sim/test-options.ts';
import { fieldsIn, opened, scalarText } from '../../system-kind/messages/values.ts';
import { runFresh } from '../programs/run-program.ts';
import type { TestSpec } from '../spec/spec.ts';

const shownCharacters = 100;

/** Filters out log lines, which may have real timestamps without affecting the run. */
const isEffect = ({ kind }: LoggedEvent): boolean => kind !== 'stdout' && kind !== 'stderr';

const keyOf = (event: LoggedEvent | undefined): string =>
  JSON.stringify([event?.timeNs, event?.node, event?.kind, event?.to, event?.text]);

function describe(event: LoggedEvent | undefined): string {
  if (event === undefined) return 'nothing';
  const { timeNs, node, kind, to, text } = event;
  const what = kind === 'message' ? `sent to ${to}` : kind;
  return `${node} ${what} at ${(timeNs / 1e9).toFixed(3)} s: ${shorten(text, shownCharacters)}`;
}

/** Describes the first field in which two messages differ, if they have the same type and link. */
function differingField(one: LoggedEvent, other: LoggedEvent): string | undefined {
  if (one.to === undefined || one.node !== other.node || one.to !== other.to) return undefined;
  const decode = ({ text }: LoggedEvent) => {
    const body = opened(text);
    const { label = 'message', fields = body } = namedMessage(body) ?? {};
    return { label, fields: fieldsIn(fields) };
  };
  const [a, b] = [decode(one), decode(other)];
  if (a.label !== b.label) return undefined;
  for (const [path, value] of a.fields) {
    const [first, second] = [scalarText(value), scalarText(b.fields.get(path))];
    if (first === undefined || second === undefined || first === second) continue;
    const values = [first, second].map((text) => shorten(text, shownCharacters)).join(' against ');
    return `the field \`${path}\` of ${one.node}'s ${a.label} to ${one.to} (${values})`;
  }
  return undefined;
}

/** Describes the first difference between the event logs of two runs whose hashes differ. */
export function differingEffectIn(a: readonly LoggedEvent[], b: readonly LoggedEvent[]): string {
  const [first, second] = [a.filter(isEffect), b.filter(isEffect)];
  const longer = first.length < second.length ? second : first;
  const at = longer.findIndex((_, i) => keyOf(first[i]) !== keyOf(second[i]));
  if (at === -1) return 'a written record, a reported event or the end of a long message';
  const [one, other] = [first[at], second[at]];
  const field = one && other && differingField(one, other);
  return plain(field ?? `${describe(one)}; in the other run, ${describe(other)}`);
}

/**
 * Runs the test twice in the step loop, and describes the first difference. Resolves with undefined
 * if the runs are identical.
 */
export async function differingEffect(
  test: TestSpec,
  stepLoop: { readonly isolated?: boolean },
  options: { readonly signal?: AbortSignal } = {},
): Promise<string | undefined> {
  const spec = { ...test, sim: { ...(test.sim ?? defaultSimOptions), stepLoop } };
  const run = () => runFresh({ spec, stopsAtCrash: true, logsEvents: true }, options);
  const [a, b] = [await run(), await run()];
  return a.traceHash === b.traceHash ? undefined : differingEffectIn(a.events, b.events);
}
