/**
 * Runs the episodes of a search in a module's own process, where a step is a function call. The
 * harness sends a `Batch` as one line, and gets a line for each result.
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

/** Like a round trip through JSON, but several times faster. Nodes must share no objects. */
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

/** The same for what a node has made, which may contain instances of classes. */
function snapshot(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(snapshot);
  if (Object.getPrototypeOf(value) !== Object.prototype) return JSON.parse(JSON.stringify(value));
  const fields: Record<string, unknown> = { ...value };
  for (const name in fields)
    if (typeof fields[name] === 'object') fields[name] = snapshot(fields[name]);
  return fields;
}

const copyOf = (payload: unknown): unknown => copy((payload as Payload).value);

/** The world has made the input for this step alone, so it is changed in place. */
function unwrap(input: Input): void {
  if (input.type === 'message') (input as { body: unknown }).body = copyOf(input.body);
  else if (input.type === 'start') {
    const { records, nodes, options } = input;
    Object.assign(input, {
      records: records.map(copyOf),
      nodes: [...nodes],
      options: copy(options),
    });
  }
}

/** Nothing in a search reads the text of a payload. */
function wrapped(effect: Effect, keep: (value: unknown) => unknown): Effect {
  const { node } = effect;
  if (effect.type === 'send')
    return { type: 'send', node, to: effect.to, body: { value: keep(effect.body) } as Payload };
  if (effect.type === 'members') return { type: 'members', node, members: [...effect.members] };
  if (effect.type !== 'write') return effect;
  const record = { value: keep(effect.record) } as Payload;
  return {
    type: 'write',
    node,
    record,
    replace: effect.replace === true,
    async: effect.async === true,
  };
}

/** A module's step function. `copiesPayloads`: its glue never returns an object of a node. */
export interface Module {
  readonly step: Step;
  readonly copiesPayloads: boolean;
}

async function runEpisode(
  { step, copiesPayloads }: Module,
  episode: QuickEpisode,
): Promise<Result> {
  const keep = copiesPayloads ? (value: unknown) => value : snapshot;
  const wrap = (effect: Effect): Effect => wrapped(effect, keep);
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
/** The harness reads that file too, but cannot tell to which episode a line belongs. */
const assertions = assertionsPath ? new AssertionReader(assertionsPath) : undefined;

/** Undefined between searches. */
let running: QuickEpisode | undefined;

/** Gives the module's output to the running episode. Returns false if there is none. */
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
    // A stall costs as much as several episodes, and one is enough.
    running = new QuickEpisode(shared, hasStalled ? { ...task, endsCalm: false } : task);
    const result = await runEpisode(module, running);
    running = undefined;
    hasStalled ||= result.suspect?.name === stall;
    yield result;
  }
}
