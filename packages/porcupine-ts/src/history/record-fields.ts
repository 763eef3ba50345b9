/** Classifies the fields of a one-record-per-operation format by their meaning. */

import { isObject } from '../unknown-values.ts';
import { codeOf, literal, type Mapping, type Meaning } from './field-map.ts';
import { flagOf, isOutcomeName, isOutcomeWord } from './outcomes.ts';
import { type Fields, plainName } from './whole.ts';

export interface Field {
  /** As the file spells it. */
  readonly name: string;
  readonly value: unknown;
  readonly meaning: Meaning | undefined;
  /** Of several fields with one meaning, the lowest rank counts. */
  readonly rank: number;
  /** The field is nested in the request, so it is neither the response nor the outcome. */
  readonly isRequested?: true;
}

const outcomeMeanings = [
  'outcome',
  'error',
  'success',
  'swapped',
  'found',
  'failed',
  'indeterminate',
] as const;
type OutcomeMeaning = (typeof outcomeMeanings)[number];
const isOutcome = (meaning: Meaning | undefined): meaning is OutcomeMeaning =>
  outcomeMeanings.some((one) => one === meaning);

export type Sorted = { [meaning in Exclude<Meaning, OutcomeMeaning>]?: Field } & {
  readonly outcomes: Field[];
  readonly unread: Field[];
  /** `value` is nested in the request, so it cannot be a read's response. */
  isValueRequested?: boolean;
  /** The response is an object of outcome fields, or an empty one. */
  hasEmptyResponse?: boolean;
};

/** Names by meaning, the preferred first. */
const names: Readonly<Partial<Record<Meaning, string>>> = {
  client:
    'clientid client process processid worker workerid thread threadid proc session sessionid',
  function:
    'op f operation function func fn method action command cmd kind optype opkind opname operationtype type',
  key: 'key k register object',
  value:
    'value val v arg argument args inputvalue inputval writevalue writtenvalue valuewritten element',
  expected: 'from old expected expect oldvalue oldval expectedvalue expectedval expectvalue',
  new: 'to new newvalue newval',
  amount: 'amount delta',
  result:
    'output result response returned ret answer reply resp res outputvalue outputval resultvalue returnvalue returnedvalue retval readvalue valueread observed observedvalue',
  request: 'input request req',
  outcome: 'status outcome statuscode httpstatus resultcode',
  error: 'err error errorcode errcode errormessage errormsg errmsg errno exception',
  success: 'ok success succeeded successful isok issuccess acked acknowledged committed',
  swapped: 'swapped acquired casok cassuccess casapplied',
  found: 'found exists present',
  failed: 'aborted',
  indeterminate: 'unknown timeout timedout indeterminate ambiguous uncertain pending maybe',
};

const known: ReadonlyMap<string, Pick<Field, 'meaning' | 'rank'>> = new Map(
  Object.entries(names).flatMap(([meaning, all]) =>
    all
      .split(' ')
      .map((name, at) => [name, { meaning: meaning as Meaning, rank: at + 1 }] as const),
  ),
);

/** `start_time_ns` is `start`. */
const units = '(?:time|timestamp|at|ts)?(?:ns|us|ms|s|nanos|micros|millis)?$';
const startName = new RegExp(`^(?:call|start|begin|invoke|invoked|started)${units}`);
const endName = new RegExp(
  `^(?:return|returned|end|ended|finish|finished|complete|completed|completion)${units}`,
);

/** Where, when and how often an operation ran: neither its response nor its outcome. */
const metadata =
  /^(?:(?:op|operation|request|req|trace|span|run|txn|tx|client|log|raft|commit)?(?:id|uuid|seq|seqno|index)|(?:node|server|host|replica|leader|peer|target|endpoint|region|zone|shard|partition)(?:id|name|addr)?|served(?:by|from)|(?:latency|duration|elapsed|time|timestamp|ts)(?:ns|us|ms|s)?|attempts?|retry|retries|term|epoch|version|rev|revision|phase|seed|url|addr|address|consistency|final)$/;

function builtIn(name: string): Pick<Field, 'meaning' | 'rank'> {
  const found = known.get(name);
  if (found !== undefined) return found;
  if (startName.test(name)) return { meaning: 'start', rank: 1 };
  if (endName.test(name)) return { meaning: 'end', rank: 1 };
  return { meaning: metadata.test(name) ? 'ignore' : undefined, rank: 1 };
}

/** Records whose field names are data would grow the cache without bound. */
const maxCachedNames = 10_000;

const requestMeanings: ReadonlySet<Meaning | undefined> = new Set([
  'function',
  'key',
  'value',
  'expected',
  'new',
  'amount',
] as const);

export class FieldSorter {
  readonly mapping: Mapping;
  readonly #cache = new Map<string, Pick<Field, 'meaning' | 'rank'>>();

  constructor(mapping: Mapping) {
    this.mapping = mapping;
  }

  sort(record: Fields): Sorted {
    const sorted: Sorted = { outcomes: [], unread: [] };
    const fields = this.fields(record);
    const ends = fields.filter(({ meaning }) => meaning === 'end').length;
    for (const field of fields) {
      const { meaning, name, value } = field;
      if (meaning === 'request' || (meaning === 'function' && isObject(value))) {
        this.#request(sorted, field);
      } else if (meaning === 'function' && isStatusType(field, fields)) {
        put(sorted, { ...field, meaning: 'outcome' });
      } else if (meaning === 'end' && isCompletionFlag(field, ends)) {
        put(sorted, { ...field, meaning: 'success' });
      } else if (ends === 0 && field.rank > 0 && plainName(name) === 'returned') {
        put(sorted, { ...field, meaning: 'end' });
      } else put(sorted, field);
    }
    if (isObject(sorted.result?.value)) this.#response(sorted, sorted.result.value);
    return sorted;
  }

  fields(record: Fields): Field[] {
    return Object.entries(record).map(([name, given]) => {
      const { meaning, rank } = this.#meaning(name);
      const code = this.mapping.codesOf(name)?.get(codeOf(given));
      // Codes of outcomes are looked up later, when the function is known.
      const isValue = code !== undefined && !isOutcome(meaning) && !isOutcomeName(code);
      return { name, value: isValue ? literal(code) : given, meaning, rank };
    });
  }

  #meaning(name: string): Pick<Field, 'meaning' | 'rank'> {
    let found = this.#cache.get(name);
    if (found !== undefined) return found;
    const meaning = this.mapping.meaningOf(name);
    found = meaning === undefined ? builtIn(plainName(name)) : { meaning, rank: 0 };
    const codes = [...(this.mapping.codesOf(name)?.values() ?? [])];
    if (found.meaning === undefined && codes.some(isOutcomeName)) {
      found = { meaning: 'outcome', rank: 0 };
    }
    if (this.#cache.size < maxCachedNames) this.#cache.set(name, found);
    return found;
  }

  /** An object of request fields, or else the argument itself. */
  #request(sorted: Sorted, request: Field): void {
    const inner = isObject(request.value) ? this.fields(request.value) : [];
    const parts = inner.some(({ meaning }) => requestMeanings.has(meaning))
      ? inner.filter(({ meaning }) => requestMeanings.has(meaning) || meaning === 'client')
      : [{ ...request, meaning: 'value' as const, rank: Infinity }];
    for (const part of parts) {
      put(sorted, part);
      if (sorted.value === part) sorted.isValueRequested = true;
    }
    if (parts[0]?.value === request.value) return;
    for (const field of inner) {
      if (field.meaning === undefined) put(sorted, { ...field, isRequested: true });
    }
  }

  /**
   * An object with a value or an outcome in it is an envelope; any other is the response itself.
   */
  #response(sorted: Sorted, response: Fields): void {
    const inner = this.fields(response);
    const isValue = ({ meaning }: Field): boolean => meaning === 'value' || meaning === 'result';
    const isEnvelope =
      inner.some((field) => isValue(field) || isOutcome(field.meaning)) ||
      inner.every(({ meaning }) => meaning === 'ignore');
    if (!isEnvelope) return;
    delete sorted.result;
    for (const field of inner) {
      if (isValue(field)) put(sorted, { ...field, meaning: 'result' });
      else if (isOutcome(field.meaning) || field.meaning === undefined) put(sorted, field);
    }
    sorted.hasEmptyResponse = inner.every((one) => one.meaning !== undefined && !isValue(one));
  }
}

/** `completed: 0` next to another end field is a flag, not a time. */
const isCompletionFlag = ({ name, value }: Field, ends: number): boolean =>
  typeof value === 'boolean' ||
  (ends > 1 && /^(?:completed?|finished|ended)$/i.test(name) && flagOf(value) !== undefined);

/** `type` and `kind` name the function or, as in Jepsen, the outcome. */
const isStatusType = (field: Field, all: readonly Field[]): boolean =>
  field.rank > 0 &&
  /^(?:type|kind)$/i.test(field.name) &&
  isOutcomeWord(field.value) &&
  all.some((other) => other !== field && ['function', 'request'].includes(other.meaning ?? ''));

function put(sorted: Sorted, field: Field): void {
  const { meaning } = field;
  if (meaning === 'ignore') return;
  if (meaning === undefined) sorted.unread.push(field);
  else if (isOutcome(meaning)) sorted.outcomes.push(field);
  else {
    const other = sorted[meaning];
    const isBetter =
      other === undefined ||
      (field.value !== null && (other.value === null || field.rank < other.rank));
    if (isBetter) sorted[meaning] = field;
    if (meaning === 'value' && isBetter) sorted.isValueRequested = false;
    // A second response, such as `result` beside `output`, often holds the outcome.
    const loser = isBetter ? other : field;
    if (loser === undefined) return;
    if (meaning === 'function') sorted.unread.push(loser);
    if (meaning !== 'result') return;
    if (isOutcomeWord(loser.value)) sorted.outcomes.push({ ...loser, meaning: 'outcome' });
    else if (field.rank > 0 && isBetter && isOutcomeWord(field.value)) {
      sorted.outcomes.push({ ...field, meaning: 'outcome' });
      sorted.result = loser;
    } else if (codeOf(loser.value) !== codeOf(sorted.result?.value)) sorted.unread.push(loser);
  }
}
