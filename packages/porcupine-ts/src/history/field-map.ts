/** The `map` option: what a recorder's fields and codes mean. */

import { BadInput } from '../errors.ts';
import { isObject } from '../unknown-values.ts';
import { parseJson } from './json-text.ts';
import { show } from './source.ts';
import { type Fields, plainName } from './whole.ts';

/**
 * `{ observed: 'result', 'status:2': 'info' }`: a field, or a field and one of its codes, and the
 * meaning.
 */
export type FieldMap = Readonly<Record<string, string>>;

export const fieldMeanings = [
  'client',
  'function',
  'key',
  'value',
  'expected',
  'new',
  'amount',
  'result',
  'request',
  'start',
  'end',
  'duration',
  'outcome',
  'error',
  'success',
  'swapped',
  'found',
  'failed',
  'indeterminate',
  'time',
  'index',
  'ignore',
] as const;
export type Meaning = (typeof fieldMeanings)[number];

/** The fields of an event, by their meanings. */
const eventNames: Readonly<Partial<Record<Meaning, string>>> = {
  client: 'process',
  function: 'f',
  outcome: 'type',
  result: 'value',
  value: 'value',
  amount: 'value',
  key: 'key',
  error: 'error',
  time: 'time',
  index: 'index',
};

const aliases: ReadonlyMap<string, string> = new Map([
  ['process', 'client'],
  ['f', 'function'],
  ['op', 'function'],
  ['type', 'outcome'],
  ['status', 'outcome'],
  ['response', 'result'],
  ['output', 'result'],
  ['input', 'request'],
]);

const syntax =
  'FIELD=MEANING or FIELD:CODE=MEANING, separated by commas, such as observed=result,status:2=info';

/** Parses the text of `--map`. Throws BadInput. */
export function parseFieldMap(text: string): FieldMap {
  return Object.fromEntries(
    text.split(',').map((entry) => {
      const at = entry.lastIndexOf('=');
      if (at < 1) throw new BadInput(`--map ${show(entry)}. Allowed: ${syntax}.`);
      return [entry.slice(0, at).trim(), entry.slice(at + 1).trim()];
    }),
  );
}

/** The option as it is typed in a shell, for the advice in a refusal. */
export function mapFlag(...entries: readonly string[]): string {
  const text = entries.join(',');
  return `--map ${/^[\w.,:=-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`}`;
}

/** A value as a code: in any case, and empty if the field is null or omitted. */
export const codeOf = (value: unknown): string =>
  (typeof value === 'string' ? value : value === null ? '' : (JSON.stringify(value) ?? ''))
    .trim()
    .toLowerCase();

/** The meaning of a code as a value: `null`, `0`, or text. */
export function literal(meaning: string): unknown {
  if (meaning === 'nil' || meaning === 'null') return null;
  return parseJson(meaning) ?? meaning;
}

export class Mapping {
  readonly #meanings = new Map<string, Meaning>();
  readonly #codes = new Map<string, Map<string, string>>();
  /** Mapped fields that no record has had yet, as the user wrote them. */
  readonly #unseen = new Map<string, string>();
  readonly isEmpty: boolean;

  /** Throws BadInput for an unknown meaning. */
  constructor(map: FieldMap = {}) {
    if (!isObject(map)) {
      throw new BadInput(`map ${show(map)}. Allowed: an object such as {"observed": "result"}.`);
    }
    for (const [source, meaning] of Object.entries(map)) this.#add(source, meaning);
    this.isEmpty = this.#unseen.size === 0;
  }

  #add(source: string, given: unknown): void {
    const [field = '', ...code] = source.split(':');
    const name = plainName(field);
    if (name === '' || typeof given !== 'string' || given === '') {
      throw new BadInput(`--map ${show(`${source}=${String(given)}`)}. Allowed: ${syntax}.`);
    }
    this.#unseen.set(name, field);
    if (code.length > 0) {
      const codes = this.#codes.get(name) ?? new Map<string, string>();
      this.#codes.set(name, codes.set(codeOf(code.join(':')), given));
      return;
    }
    const meaning = fieldMeanings.find((one) => one === (aliases.get(given) ?? given));
    if (meaning === undefined) {
      throw new BadInput(
        `--map: unknown meaning ${show(given)} of the field ${show(field)}. Allowed: ${fieldMeanings.join(', ')}. A code is mapped as FIELD:CODE=MEANING.`,
      );
    }
    this.#meanings.set(name, meaning);
  }

  meaningOf(field: string): Meaning | undefined {
    const name = plainName(field);
    this.#unseen.delete(name);
    return this.#meanings.get(name);
  }

  codesOf(field: string): ReadonlyMap<string, string> | undefined {
    return this.isEmpty ? undefined : this.#codes.get(plainName(field));
  }

  /** The meanings of `FIELD:=MEANING` for the fields that this record omits. */
  codesOfOmitted(record: Fields): string[] {
    return [...this.#codes].flatMap(([name, codes]) => {
      const meaning = codes.get('');
      if (meaning === undefined) return [];
      return Object.keys(record).some((one) => plainName(one) === name) ? [] : [meaning];
    });
  }

  /**
   * For a file of events. Throws BadInput for an entry that only a record of a whole operation can
   * use.
   */
  refuseIntervalFields(file: string): void {
    for (const [name, meaning] of this.#meanings) {
      if (this.#unseen.has(name) || !['start', 'end', 'duration', 'request'].includes(meaning))
        continue;
      throw new BadInput(
        `${file}: ${mapFlag(`${name}=${meaning}`)} needs one record per operation, but the file has invocations and completions. Allowed: ${mapFlag(`${name}=${meaning === 'request' ? 'value' : 'time'}`)}, or ignore.`,
      );
    }
  }

  get unseen(): readonly string[] {
    return [...this.#unseen.values()];
  }

  /** An invocation or a completion, with the standard names and codes. */
  event(fields: Fields): Fields {
    if (this.isEmpty) return fields;
    const [kept, renamed]: [[string, unknown][], [string, unknown][]] = [[], []];
    const cas: { expected?: unknown; new?: unknown } = {};
    for (const [field, given] of Object.entries(fields)) {
      const meaning = this.meaningOf(field);
      const code = this.codesOf(field)?.get(codeOf(given));
      const value = code === undefined ? given : literal(code);
      const name = meaning === undefined ? undefined : eventNames[meaning];
      if (meaning === 'expected' || meaning === 'new') cas[meaning] = value;
      else if (name === undefined) {
        if (meaning !== 'ignore') kept.push([field, value]);
      } else if (value === null) kept.unshift([name, value]);
      else renamed.push([name, value]);
    }
    const event = Object.fromEntries([...kept, ...renamed]);
    const to = cas.new ?? event['value'] ?? null;
    if (Object.keys(cas).length === 0 || to === null) return event;
    const isCas = /^(?:cas$|compare)/.test(codeOf(event['f']));
    return { ...event, value: isCas ? [cas.expected ?? null, to] : (event['value'] ?? to) };
  }
}
