/**
 * The inputs and effects of a stepped node, as docs/stepped-contract.md defines them.
 *
 * An invalid effect is a breach of this contract. It is replaced by a panic, so that it counts as a
 * crash of its node. The glue is the part of a program that reads the inputs and writes the
 * effects, usually one of the SDKs.
 */

import { show } from '#reports/kit/text';
import { isRecord, parseJson } from '#reports/trace/message-text';
import type { Goroutines } from '../../sim/options.ts';
import type { ClientNetwork } from '../../system-kind/step-loop.ts';
import { isClientName, misplaced } from './clients/contract.ts';
import { breachOf, ContractError, problemField } from './contract-error.ts';
import type { StackCounts } from './go/stacks.ts';
import { Payload, payloadTexts, textOf } from './payload.ts';
import { areChanges, arePlaces, type TraceEffect } from './trace/effects.ts';
import { UnsupportedUse, unsupportedUses } from './unsupported.ts';

/** The version of the contract that each `start` input names. */
export const contractVersion = 1;

/** The longest line of effects that a program may print, in characters. */
export const maxLineLength = 64 * 1024 * 1024;

/** A request of a client or the operator, as a node receives it. Keys and values are strings. */
export interface Request {
  /** The request's ID. IDs increase across all nodes and restarts. */
  readonly id: number;
  readonly client: number;
  readonly f: string;
  readonly [field: string]: unknown;
}

/** Tells a Go glue how to preempt its goroutines from now on. Without rates, it preempts none. */
export type Schedule = Partial<Goroutines> & { readonly fifo: boolean };

/** An event that a node must handle. `now` is the time on the node's clock, in milliseconds. */
export type Input = { readonly node: string; readonly now: number } & (
  | {
      readonly type: 'start';
      readonly version: number;
      readonly nodes: readonly string[];
      readonly records: readonly unknown[];
      readonly options: object;
      readonly seed: number;
      /** Says that the node may return `timer` effects. It is always set, but programs may ask. */
      readonly timers?: boolean;
      /** Whether the participant that starts is one of the program's own clients. */
      readonly client?: true;
      /** The guarantees of a client's links. Nodes do not get this field. */
      readonly network?: ClientNetwork;
    }
  | { readonly type: 'tick' | 'wake' | 'synced' }
  | { readonly type: 'message'; readonly from: string; readonly body: unknown }
  | { readonly type: 'disconnected'; readonly from: string }
  | { readonly type: 'request'; readonly body: Request }
  | { readonly type: 'schedule'; readonly body: Schedule }
);

const roles = ['leader', 'candidate', 'follower'] as const;

/** What a node asks for or reports in response to its inputs. */
export type Effect = { readonly node: string } & (
  | { readonly type: 'send'; readonly to: string; readonly body: Payload }
  | {
      readonly type: 'write';
      readonly record: Payload;
      readonly replace?: boolean;
      readonly async?: boolean;
    }
  | { readonly type: 'respond'; readonly id: number; readonly value?: unknown }
  | { readonly type: 'refuse'; readonly id: number; readonly leader?: unknown }
  | { readonly type: 'indeterminate'; readonly id: number; readonly text?: string | null }
  | { readonly type: 'client' }
  | {
      readonly type: 'role';
      readonly role: (typeof roles)[number];
      readonly term: number;
      /**
       * Dissent sets this on a role that it inferred from a message, and that the node did not
       * report.
       */
      readonly isFromMessage?: true;
    }
  | {
      readonly type: 'apply';
      readonly index: number;
      readonly value: string;
      readonly expected?: number;
      /** The `id` of the request that the entry holds. */
      readonly request?: number | null;
    }
  | { readonly type: 'snapshot'; readonly index: number; readonly foreign?: boolean }
  | { readonly type: 'members'; readonly members: readonly string[] }
  | { readonly type: 'timer'; readonly at: number }
  | { readonly type: 'stacks'; readonly stacks: StackCounts }
  | { readonly type: 'stall'; readonly site: string; readonly ms: number }
  | { readonly type: 'log'; readonly text: string }
  | { readonly type: 'panic'; readonly text: string }
);

type Check = readonly [what: string, holds: (value: unknown, nodes: readonly unknown[]) => boolean];

const json: Check = ['any JSON value', (value) => value !== undefined];
const text: Check = ['a string', (value) => typeof value === 'string'];
const count: Check = [
  'an integer from 0 to 2^53 - 1',
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
];
const nodeName: Check = [
  'the name of a node, such as "n1"',
  (value, nodes) => nodes.includes(value),
];
const optional = ([what, holds]: Check): Check => [
  what,
  (value, nodes) => value === undefined || value === null || holds(value, nodes),
];
const flag: Check = ['true or false', (value) => typeof (value ?? false) === 'boolean'];

/** The checks of each effect type's fields. They avoid zod, because they run for every message. */
const fieldsByType = new Map(
  Object.entries<Record<string, Check>>({
    send: { to: nodeName, body: json },
    write: { record: json, replace: flag, async: flag },
    respond: { id: count },
    refuse: { id: count },
    indeterminate: { id: count, text: optional(text) },
    client: {},
    role: { role: [roles.join(', '), (value) => roles.some((one) => one === value)], term: count },
    apply: {
      index: count,
      value: text,
      expected: optional(count),
      request: optional(count),
    },
    snapshot: { index: count, foreign: flag },
    members: {
      members: [
        'a list of node names',
        (value, nodes) => Array.isArray(value) && value.every((one) => nodes.includes(one)),
      ],
    },
    timer: { at: ['a time in milliseconds, like `now`', Number.isFinite] },
    stacks: {
      stacks: [
        'an object of counts',
        (value) => isRecord(value) && Object.values(value).every(Number.isInteger),
      ],
    },
    state: { changes: ['an object of strings and nulls', areChanges] },
    blocks: { blocks: ['a list of places with `file` and `line`', arePlaces] },
    stall: { site: text, ms: count },
    clusters: {},
    log: { text },
    panic: { text },
    unsupported: {
      node: nodeName,
      what: [
        Object.keys(unsupportedUses).join(', '),
        (value) => Object.keys(unsupportedUses).some((one) => one === value),
      ],
      text,
    },
  }).map(([type, fields]) => [type, Object.entries(fields)]),
);

function problemOf(
  effect: Record<string, unknown>,
  nodes: readonly string[],
  hasClients: boolean,
): string | undefined {
  const fields = fieldsByType.get(effect['type'] as string);
  if (fields === undefined) return `\`type\` must be one of ${[...fieldsByType.keys()].join(', ')}`;
  for (const [name, [what, holds]] of fields) {
    if (holds(effect[name], nodes)) continue;
    if (hasClients && (name === 'to' || name === 'node') && isClientName(effect[name])) continue;
    const given = effect[name] === undefined ? 'missing' : show(effect[name]);
    return `${name === 'to' ? 'the recipient is unknown: ' : ''}\`${name}\` must be ${what}, and is ${given}`;
  }
  return hasClients || effect['type'] === 'indeterminate' ? misplaced(effect) : undefined;
}

/** Returns the error for a line on stdout that holds no effects. */
export const strayOutput = (line: string): ContractError =>
  new ContractError(
    `printed stray output on stdout: ${show(line)}`,
    'stdout is only for effects; print to stderr, or return a `log` effect',
  );

const malformed = (line: string): ContractError =>
  /^\s*(\[\s*\{|\{|null\s*$)/.test(line)
    ? new ContractError(`returned a malformed line, which is no JSON array: ${show(line)}`)
    : strayOutput(line);

/** Matches a JSON string, or one of the words that Python and C print for non-finite numbers. */
const stringOrNonFinite = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?Infinity|NaN|[+-]?[Ii]nf)/g;

/** Returns a breach if the line is invalid JSON only because it has a non-finite number. */
function nonFiniteIn(line: string): Effect | undefined {
  const marked = parseJson(
    line.replace(stringOrNonFinite, (token, word) => (word ? `"${problemField} ${word}"` : token)),
  );
  for (const effect of Array.isArray(marked) ? marked : []) {
    const [, word] = new RegExp(`"${problemField} (.*?)"`).exec(JSON.stringify(effect)) ?? [];
    const { node, type } = Object(effect);
    if (word) return breachOf(node, `JSON cannot encode a \`${type}\` effect with ${word}`);
  }
  return undefined;
}

/**
 * Copies a slice of a string. A stored record would otherwise make V8 keep its whole line of output
 * in memory.
 */
const copyOf = (text: string): string => ` ${text}`.slice(1);

/**
 * Parses and validates one line of a program's output. `nodes` includes those that may join. An
 * invalid effect of a node becomes a breach. Throws ContractError for any other mistake.
 */
export function effectsIn(
  line: string,
  nodes: readonly string[],
  hasClients = false,
): readonly (Effect | TraceEffect)[] {
  const effects = parseJson(line);
  const { [problemField]: reported } = Object(effects);
  if (Array.isArray(reported)) throw new ContractError(String(reported[0]), String(reported[1]));
  if (!Array.isArray(effects)) {
    const breach = nonFiniteIn(line);
    if (breach) return [breach];
    throw malformed(line);
  }
  for (const [i, effect] of effects.entries()) {
    const problem = problemOf(Object(effect), nodes, hasClients);
    if (problem) {
      const { node, type } = Object(effect);
      if (!nodes.includes(node) && !(hasClients && isClientName(node)))
        throw new ContractError(`returned the effect ${show(effect)}, but ${problem}`);
      effects[i] = breachOf(node, `in the effect ${show(type)}, ${problem}`);
    }
    // This throws before any effect is performed, because a panic in the same line may be a
    // consequence of the unsupported use.
    if (effects[i].type === 'unsupported') throw new UnsupportedUse(effect);
  }
  for (const [i, { body = '', record = '' }] of payloadTexts(line).entries()) {
    const effect = effects[i];
    if (effect.type === 'send') effect.body = new Payload(body, effect.body);
    else if (effect.type === 'write') effect.record = new Payload(copyOf(record), effect.record);
  }
  return effects;
}

/** Returns the JSON text of an input. `cluster` is given only by a search. */
export function inputText(input: Input, cluster?: number): string {
  const place = cluster === undefined ? '' : `,"cluster":${cluster}`;
  const head = `{"type":"${input.type}","node":"${input.node}","now":${input.now}${place}`;
  switch (input.type) {
    case 'message':
      return `${head},"from":"${input.from}","body":${textOf(input.body)}}`;
    case 'disconnected':
      return `${head},"from":"${input.from}"}`;
    case 'request':
    case 'schedule':
      return `${head},"body":${JSON.stringify(input.body)}}`;
    case 'start': {
      const { version, nodes, records, options, seed, timers, client, network } = input;
      const stored = `"records":[${records.map(textOf).join()}]`;
      const members = `"version":${version},"nodes":${JSON.stringify(nodes)}`;
      const settings = `"options":${JSON.stringify(options)},"seed":${seed}`;
      const timersField = timers ? ',"timers":true' : '';
      const clientFields = client ? `,"client":true,"network":"${network}"` : '';
      return `${head},${members},${stored},${settings}${timersField}${clientFields}}`;
    }
    case 'synced':
    case 'tick':
    case 'wake':
      return `${head}}`;
  }
}
