/**
 * Calls a stepped program that is a JavaScript module, whose default export maps inputs to effects.
 */

import { mix, unit } from '../../sim/mix.ts';
import type { Input } from './contract.ts';
import { breachOf, ContractError } from './contract-error.ts';

/** A module's step function, which takes a batch of inputs and returns the effects. */
export type Step = (inputs: readonly Input[]) => unknown;
/** Called before the module handles the inputs of a node. */
type OnTurn = (node: string) => void;

/**
 * Describes the first nested value that JSON cannot encode faithfully, with its path. Returns
 * undefined if there is none.
 */
function unencodable(value: unknown): string | undefined {
  if (typeof value === 'bigint') return ' is a BigInt';
  if (typeof value === 'number') return Number.isFinite(value) ? undefined : ` is ${value}`;
  if (typeof value !== 'object' || value === null || 'toJSON' in value) return undefined;
  const tag = Object(value)[Symbol.toStringTag];
  if (tag === 'Set' || tag === 'Map' || tag === 'ArrayBuffer' || ArrayBuffer.isView(value))
    return ` is a ${tag}`;
  for (const name in value) {
    const problem = unencodable(value[name as keyof object]);
    if (problem !== undefined) return `.${name}${problem}`;
  }
  return undefined;
}

function encodable(effect: unknown): unknown {
  const problem = unencodable(effect);
  if (problem === undefined) return effect;
  const { node, type } = Object(effect);
  return breachOf(node, `JSON cannot encode a \`${type}\` effect, whose ${problem.slice(1)}`);
}

const lineOf = (effects: unknown): string =>
  `${JSON.stringify(Array.isArray(effects) ? effects.map(encodable) : (effects ?? null))}\n`;

/**
 * Wraps a step function so that it is called for one node at a time, while `Math.random` follows
 * that node's `seed`. The wrapper returns a promise only if the module does.
 */
export function withSeededRandom(step: Step, onTurn?: OnTurn): Step {
  const generators = new Map<string, () => number>();
  // The global variable is replaced instead of `Math.random`, because simulated processes share the
  // `Math` object but each has its own globals.
  const original = Math;
  const seeded: Math = Object.create(original);
  function restore(): void {
    globalThis.Math = original;
  }
  function stepOneNode(own: readonly Input[]): unknown {
    const first = own[0] as Input;
    let drawn = 0;
    if (first.type === 'start') generators.set(first.node, () => unit(mix(first.seed, ++drawn)));
    seeded.random = generators.get(first.node) ?? original.random;
    globalThis.Math = seeded;
    onTurn?.(first.node);
    let result: unknown;
    try {
      result = step(own);
      return Array.isArray(result) ? result : Promise.resolve(result).finally(restore);
    } finally {
      if (result === undefined || Array.isArray(result)) restore();
    }
  }
  function stepEachNode(groups: readonly (readonly Input[])[], effects: unknown[]): unknown {
    for (let i = 0; i < groups.length; i += 1) {
      const result = stepOneNode(groups[i] ?? []);
      if (!Array.isArray(result)) {
        const rest = (later: unknown): unknown =>
          Array.isArray(later) ? stepEachNode(groups.slice(i + 1), effects.concat(later)) : later;
        return (result as Promise<unknown>).then(rest);
      }
      for (const effect of result) effects.push(effect);
    }
    return effects;
  }
  return (inputs) => {
    if (inputs.length === 1) return stepOneNode(inputs);
    const groups: Input[][] = [];
    for (const input of inputs) {
      const own = groups.find((group) => group[0]?.node === input.node);
      if (own) own.push(input);
      else groups.push([input]);
    }
    return stepEachNode(groups, []);
  };
}

/** Returns the step function, which is the module's default export. Throws ContractError. */
export function stepOf(exports: unknown): Step {
  const exported = Object(exports).default;
  // CommonJS that was compiled from an ES module nests the default export one level deeper.
  const own: unknown = Object(exported).default ?? exported;
  if (typeof own === 'function') return own as Step;
  throw new ContractError('is a module whose default export is no function');
}

/**
 * Wraps a module's step function to take a JSON line of inputs and return one of effects, so that
 * nodes share no objects. Throws ContractError.
 */
export function lineHandlerOf(
  exports: unknown,
  seedsRandom = false,
  onTurn?: OnTurn,
): (line: string) => Promise<string> {
  const own = stepOf(exports);
  const step = seedsRandom ? withSeededRandom(own, onTurn) : own;
  return async (line) => lineOf(await step(JSON.parse(line)));
}
