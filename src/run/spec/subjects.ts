/**
 * What is compared: a system with its options, written `raft` or
 * `raft:preVote=false,electionTimeoutMs=600`.
 */

import { hash } from 'node:crypto';
import { maskOption, maskOptions } from '#packages/core/credentials';
import { BadInput } from '#packages/core/errors';
import { pickFields } from '#packages/core/fields';
import { parseExactJson } from '#packages/core/large-integers';
import { systems } from '../../systems/index.ts';
import type { TestSpec } from './spec.ts';

export interface Subject {
  readonly system: string;
  readonly systemOptions: Readonly<Record<string, unknown>>;
}

/** Parses JSON, such as `false` or `600`; anything else is a string. */
export function optionValue(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return text;
  }
}

/**
 * Parses `name` or `name:option=value,...`. Throws BadInput for an option without a value.
 * `buildSpec` validates the options.
 */
export function subjectOf(text: string): Subject {
  const colon = text.indexOf(':');
  if (colon === -1) return { system: text, systemOptions: {} };
  const options = text.slice(colon + 1).split(',');
  const systemOptions = options.map((option): readonly [string, unknown] => {
    const [, name, value] = /^\s*(\w+)=(.+)$/.exec(option) ?? [];
    if (name !== undefined && value !== undefined) return [name, optionValue(value.trim())];
    throw new BadInput(
      `${text}: "${option}" is not an option with a value; allowed: name:option=value, with commas between several, such as raft:preVote=false`,
    );
  });
  return { system: text.slice(0, colon), systemOptions: Object.fromEntries(systemOptions) };
}

/** The system with its non-default options: `raft:preVote=false`. */
export function subjectName({ system, systemOptions }: Subject): string {
  const schema = systems.get(system)?.options;
  const { data, error } = schema?.safeParse({}) ?? {};
  // The defaults appear only beside the required options, such as Maelstrom's `bin`.
  const required = (error?.issues ?? []).map(({ path }) => String(path[0]));
  const defaults: object = Object(
    data ?? schema?.safeParse(pickFields(systemOptions, required)).data,
  );
  const written = (value: unknown): string =>
    typeof value === 'string' ? value : JSON.stringify(value);
  const changed = Object.entries(maskOptions(systemOptions))
    .filter(
      ([name, value]) =>
        required.includes(name) ||
        written(value) !== written(maskOption(name, Reflect.get(defaults, name))),
    )
    .map(([name, value]) => `${name}=${written(value)}`);
  return changed.length === 0 ? system : `${system}:${changed.join(',')}`;
}

/** File systems allow 255 bytes in a name, and a prefix such as `round-12-` needs some. */
const folderPartMax = 240;

/** Makes a subject's name safe for a folder name. A long one is cut, and ends with a hash. */
export function folderPart(subject: string): string {
  const part = subject.replace(/[^\w.]+/g, '-');
  return part.length <= folderPartMax
    ? part
    : `${part.slice(0, 60)}-${hash('sha256', subject).slice(0, 8)}`;
}

/**
 * Returns a `folderPart` for each subject. They differ even for `limit=1` and `limit=-1`, and on a
 * file system that ignores case.
 */
export function folderParts(subjects: readonly string[]): string[] {
  const taken = new Set<string>();
  return subjects.map((subject, at) => {
    let part = folderPart(subject);
    while (taken.has(part.toLowerCase())) part += `_${at + 1}`;
    taken.add(part.toLowerCase());
    return part;
  });
}

/**
 * Returns the subject's name, numbered if it repeats an earlier one: a system may be compared with
 * itself, to see the noise.
 */
export function labelOf(subject: Subject, earlier: readonly Subject[]): string {
  const name = subjectName(subject);
  const { length } = earlier.filter((other) => subjectName(other) === name);
  return length === 0 ? name : `${name} (${length + 1})`;
}

/**
 * Distinct names for separately recorded runs: their subjects, or else their test names, or else
 * their numbers.
 */
export function namesOf(specs: readonly TestSpec[]): readonly string[] {
  const ways = [specs.map(subjectName), specs.map(({ name }) => name)];
  const areApart = (names: readonly string[]): boolean =>
    new Set(names.map(folderPart)).size === names.length;
  return ways.find(areApart) ?? specs.map((spec, i) => `${subjectName(spec)} (run ${i + 1})`);
}
