/**
 * Runs the episodes of a search in a module's own process, where a step is a function call. The
 * harness sends a `Batch` as one line, and gets a line for each result.
 */

import { type DeclaredEvents, sourcesOf } from '../sources.ts';
import type { Effect, Input } from '../contract.ts';
import type { Step } from '../module.ts';
import type { Payload } from '../payload.ts';
import { QuickEpisode, type Result, type Shared, stall, type Task } from './quick-episode.ts';
import type { Setup } from './setup.ts';
import { workloadIn } from './workloads.ts';

export interface Batch {
  readonly setup: Setup;
  readonly events: DeclaredEvents;
  readonly continuesPast: readonly string[];
  readonly tasks: readonly Task[];
}

/** Like a round trip through JSON, but several times faster. Nodes must share no objects. */
function copy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => copy(one ?? null));
  if ('toJSON' in value) return JSON.parse(JSON.stringify(value));
  const fields: Record<string, unknown> = { ...value };
  for (const name in fields) {
    const field = fields[name];
    if (typeof field === 'object') fields[name] = copy(field);
    else if (field === undefined) delete fields[name];
  }
  return fields;
}

/** Nothing in a search reads the text of a payload. */
const payloadOf = (value: unknown): Payload => ({ value: copy(value) }) as Payload;

const valueOf = (payload: unknown): unknown => copy((payload as Payload).value);

/** The world has made the input for this step alone, so it is changed in place. */
function unwrap(input: Input): void {
  if (input.type === 'message') (input as { body: unknown }).body = valueOf(input.body);
  else if (input.type === 'start') {
    const { records, nodes, options } = input;
    Object.assign(input, { records: records.map(valueOf), nodes: [...nodes], options: copy(options) });
  }
}

/** The effects of the module are its own objects, which it may reuse. */
function wrapped(effect: Effect): Effect {
  if (effect.type === 'send')
    return { type: 'send', node: effect.node, to: effect.to, body: payloadOf(effect.body) };
  if (effect.type === 'write') return { ...effect, record: payloadOf(effect.record) };
  return effect.type === 'members' ? { ...effect, members: [...effect.members] } : effect;
}

async function runEpisode(step: Step, episode: QuickEpisode): Promise<Result> {
  for (let inputs = episode.nextInputs(); inputs; inputs = episode.nextInputs()) {
    try {
      for (const input of inputs) unwrap(input);
      const returned = step(inputs);
      const effects = (Array.isArray(returned) ? returned : await returned) as Effect[];
      episode.take(effects.map(wrapped));
    } catch {
      episode.fail();
    }
  }
  return episode.result();
}

let sources: { readonly text: string; readonly value: Shared['rules']['sources'] } | undefined;

export async function* runBatch(step: Step, batch: Batch): AsyncGenerator<Result> {
  const { setup, events, continuesPast, tasks } = batch;
  const text = JSON.stringify(events);
  if (sources?.text !== text) sources = { text, value: sourcesOf(events) };
  const shared = { setup, workload: workloadIn(setup), rules: { sources: sources.value, continuesPast } };
  let hasStalled = false;
  for (const task of tasks) {
    // A stall costs as much as several episodes, and one is enough.
    const result = await runEpisode(step, new QuickEpisode(shared, hasStalled ? { ...task, endsCalm: false } : task));
    hasStalled ||= result.suspect?.name === stall;
    yield result;
  }
}
