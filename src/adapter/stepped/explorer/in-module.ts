/**
 * Runs the episodes of a search inside the process of a JavaScript module, where a step is a
 * function call. The harness sends a `Batch` as one line, and receives one line for each result.
 *
 * A task is one episode to run, and its result says whether it seems to fail.
 */

import { AssertionReader } from '../assertion-file.ts';
import type { Effect, Input } from '../contract.ts';
import type { Step } from '../module.ts';
import type { Payload } from '../payload.ts';
import { type DeclaredEvents, sourcesOf } from '../sources.ts';
import { QuickEpisode, type Result, type Shared, stall, type Task } from './quick-episode.ts';
import type { Setup } from './setup.ts';
import { workloadIn } from './workloads.ts';

export interface Batch {
  readonly setup: Setup;
  readonly events: DeclaredEvents;
  readonly continuesPast: readonly string[];
  readonly tasks: readonly Task[];
}

/**
 * Deep-copies plain data like a round trip through JSON, but several times faster. Payloads are
 * copied because nodes must not share objects.
 */
function copy(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one) => copy(one ?? null));
  const fields: Record<string, unknown> = { ...value };
  for (const name in fields) {
    const field = fields[name];
    if (typeof field === 'object') fields[name] = copy(field);
    else if (field === undefined) delete fields[name];
  }
  return fields;
}

/**
 * Deep-copies a value that a node has produced. Unlike `copy`, it supports instances of classes.
 */
function snapshot(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(snapshot);
  if (Object.getPrototypeOf(value) !== Object.prototype) return JSON.parse(JSON.stringify(value));
  const fields: Record<string, unknown> = { ...value };
  for (const name in fields)
    if (typeof fields[name] === 'object') fields[name] = snapshot(fields[name]);
  return fields;
}

const copyPayloadValue = (payload: unknown): unknown => copy((payload as Payload).value);

/**
 * Replaces the payloads in an input with copies of their values, which is what a module expects.
 * The input is changed in place, because it was created for this step alone.
 */
function unwrap(input: Input): void {
  if (input.type === 'message') (input as { body: unknown }).body = copyPayloadValue(input.body);
  else if (input.type === 'start') {
    const { records, nodes, options } = input;
    Object.assign(input, {
      records: records.map(copyPayloadValue),
      nodes: [...nodes],
      options: copy(options),
    });
  }
}

/**
 * Converts a module's effect to the harness's form. Payloads get a value but no text, because
 * nothing in a search reads the text.
 */
function wrapped(effect: Effect, isolatePayload: (value: unknown) => unknown): Effect {
  const { node } = effect;
  if (effect.type === 'send')
    return {
      type: 'send',
      node,
      to: effect.to,
      body: { value: isolatePayload(effect.body) } as Payload,
    };
  if (effect.type === 'members') return { type: 'members', node, members: [...effect.members] };
  if (effect.type !== 'write') return effect;
  const record = { value: isolatePayload(effect.record) } as Payload;
  return {
    type: 'write',
    node,
    record,
    replace: effect.replace === true,
    async: effect.async === true,
  };
}

/**
 * A module's step function. `copiesPayloads` says that the module's glue already copies each
 * payload, so its effects never refer to a node's own objects.
 */
export interface Module {
  readonly step: Step;
  readonly copiesPayloads: boolean;
}

async function runEpisode(
  { step, copiesPayloads }: Module,
  episode: QuickEpisode,
): Promise<Result> {
  const isolatePayload = copiesPayloads ? (value: unknown) => value : snapshot;
  const wrap = (effect: Effect): Effect => wrapped(effect, isolatePayload);
  for (let inputs = episode.nextInputs(); inputs; inputs = episode.nextInputs()) {
    for (const input of inputs) unwrap(input);
    let effects: Effect[];
    try {
      const returned = step(inputs);
      effects = ((Array.isArray(returned) ? returned : await returned) as Effect[]).map(wrap);
    } catch {
      episode.fail();
      break;
    }
    episode.take(effects);
  }
  for (const assertion of assertions?.read() ?? []) episode.asserted(assertion);
  return episode.result();
}

let sources: { readonly text: string; readonly value: Shared['rules']['sources'] } | undefined;

const assertionsPath = process.env['ANTITHESIS_SDK_LOCAL_OUTPUT'];
/**
 * Reads the file of Antithesis assertions after each episode. The harness reads that file too, but
 * cannot tell to which episode a line belongs.
 */
const assertions = assertionsPath ? new AssertionReader(assertionsPath) : undefined;

/** The episode that is running, or undefined if none is. */
let running: QuickEpisode | undefined;

/** Passes the module's output to the running episode. Returns false if no episode is running. */
export function capture(text: string): boolean {
  running?.printed(text);
  return running !== undefined;
}

export async function* runBatch(module: Module, batch: Batch): AsyncGenerator<Result> {
  const { setup, events, continuesPast, tasks } = batch;
  const text = JSON.stringify(events);
  if (sources?.text !== text) sources = { text, value: sourcesOf(events) };
  const shared = {
    setup,
    workload: workloadIn(setup),
    rules: { sources: sources.value, continuesPast },
  };
  let hasStalled = false;
  for (const task of tasks) {
    // After one stall, the fault-free phase is skipped: a stall costs as much as several episodes,
    // and the search needs only one.
    running = new QuickEpisode(shared, hasStalled ? { ...task, endsCalm: false } : task);
    const result = await runEpisode(module, running);
    running = undefined;
    hasStalled ||= result.suspect?.name === stall;
    yield result;
  }
}
