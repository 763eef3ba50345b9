/**
 * Fields without a known meaning. One that could hold a response or an outcome is refused; the
 * others are named in a warning.
 */

import type { Warning } from './collector.ts';
import { codeOf, mapFlag } from './field-map.ts';
import { isConditional, isIncrement, isRead, isTransaction, isUpdate } from './functions.ts';
import { flagOf, isOutcomeWord, outcomeOf } from './outcomes.ts';
import type { Request } from './requests.ts';
import { badLine, type Files, nameOf, show } from './source.ts';
import { isZero, plainName } from './whole.ts';

interface Use {
  readonly request: Request;
  readonly value: unknown;
}

const outcomeName =
  /status|state$|outcome|code$|^rc$|err|fail|succe|exception|time(?:d)?out$|unknown|indeterm|ambig|reason$|verdict/;

const hasStatus = ({ fields }: Request): boolean =>
  fields.outcomes.some(({ meaning }) => meaning === 'outcome' || meaning === 'success');

const hasSwapped = ({ fields }: Request): boolean =>
  fields.outcomes.some(({ meaning }) => meaning === 'swapped');

const isSet = ({ value }: Use): boolean => value !== null && value !== '';

class Survey {
  readonly #requests: readonly Request[];
  readonly #written: ReadonlySet<string>;
  readonly #counts = new Map<string, number>();
  readonly #hasResponses: boolean;

  constructor(requests: readonly Request[], written: ReadonlySet<string>) {
    this.#requests = requests;
    this.#written = written;
    for (const { f } of requests) this.#counts.set(f, (this.#counts.get(f) ?? 0) + 1);
    this.#hasResponses = requests.some(
      ({ f, fields: { result, value } }) =>
        isRead(f) &&
        [result, value].some((one) => !isZero(one?.value) && !isOutcomeWord(one?.value)),
    );
  }

  /**
   * Finds a use that could be a response. A field that plain updates also have is unlikely to be
   * one, unless no other field returns written values.
   */
  response(uses: readonly Use[]): Use | undefined {
    const set = uses.filter(({ value }) => !isZero(value));
    const isOnUpdates = set.some(
      ({ request: { f, argument }, value }) =>
        isUpdate(f) && !isIncrement(f) && !isConditional(f) && codeOf(value) !== codeOf(argument),
    );
    return set.find(({ request, value }) => {
      const { f, fields } = request;
      const isWritten = this.#written.has(codeOf(value));
      if (isOnUpdates) return isRead(f) && isWritten && !this.#hasResponses;
      if (isRead(f)) return isWritten || !this.#hasResponses;
      if (fields.result !== undefined && !isOutcomeWord(fields.result.value)) return false;
      if (isTransaction(f)) return typeof value === 'object';
      if (isIncrement(f)) return typeof value === 'number';
      if (f === 'cas') return isWritten && !hasStatus(request) && !hasSwapped(request);
      return !isUpdate(f);
    });
  }

  outcome(name: string, all: readonly Use[]): Use | undefined {
    const uses = all.filter(isSet);
    const codes = new Set(uses.map(({ value }) => codeOf(value)));
    const nonSuccess = uses.find(({ value }) => !isZero(value) && outcomeOf(value) !== 'ok');
    if (outcomeName.test(plainName(name)))
      return nonSuccess ?? (codes.size > 1 ? uses[0] : undefined);
    const word = uses.find(({ value }) => isOutcomeWord(value) && outcomeOf(value) !== 'ok');
    if (word !== undefined) return word;
    // A field that is constant across all records cannot be an outcome.
    if (codes.size === 1 && uses.length === this.#requests.length) return undefined;
    if (uses.every(({ value }) => flagOf(value) !== undefined)) {
      if (codes.size > 1) return nonSuccess ?? uses[0];
      // A flag that is always false may say that no cas ever succeeded.
      return uses.find(({ request, value }) => flagOf(value) || isConditional(request.f));
    }
    const bare = uses.filter(({ request }) => !hasStatus(request));
    if (bare.length === 0) return undefined;
    const hasSuccess = uses.some(({ value }) => outcomeOf(value) === 'ok');
    // 0, 1, 2 is a sequence number, but 0, 0, 2 and "ok", "stuck" are codes.
    const isCodes = codes.size <= 8 && (codes.size < uses.length || !codes.has('0'));
    if (hasSuccess && isCodes && nonSuccess !== undefined) return nonSuccess;
    const failure = bare.find(
      ({ value }) => typeof value === 'string' && outcomeOf(value) === 'info',
    );
    return failure ?? this.#sparse(bare);
  }

  /** A field that only some updates of a kind have may be an error. */
  #sparse(uses: readonly Use[]): Use | undefined {
    const counts = new Map<string, number>();
    for (const { request } of uses) counts.set(request.f, (counts.get(request.f) ?? 0) + 1);
    return uses.find(
      ({ request: { f } }) => !isRead(f) && (counts.get(f) ?? 0) < (this.#counts.get(f) ?? 0),
    );
  }
}

const maxNamed = 10;

/**
 * Throws BadInput for a field that could change the verdict. `written`: the arguments of all
 * updates, as codes.
 */
export function checkUnread(
  file: string | Files,
  requests: readonly Request[],
  written: ReadonlySet<string>,
): Warning[] {
  const byName = new Map<string, Use[]>();
  for (const request of requests) {
    for (const { name, value, isRequested } of request.fields.unread) {
      const uses = byName.get(name) ?? [];
      byName.set(name, uses);
      if (isRequested !== true) uses.push({ request, value });
    }
  }
  if (byName.size === 0) return [];
  const survey = new Survey(requests, written);
  for (const [name, uses] of byName) {
    const response = survey.response(uses);
    const use = response ?? survey.outcome(name, uses);
    if (use === undefined) continue;
    throw badLine(file, use.request.line, {
      problem: `the field ${show(name)} (${show(use.value)}) could be the ${response === undefined ? 'outcome' : 'response'} of this ${show(use.request.f)}`,
      allowed: 'fields with a known or mapped meaning',
      next: `Say what it means with ${advice(name, use, response !== undefined)}, or use ${mapFlag(`${name}=ignore`)}`,
    });
  }
  const names = [...byName.keys()].slice(0, maxNamed).map(show).join(', ');
  const message = `${nameOf(file)}: ignored the fields ${names}${byName.size > maxNamed ? ', ...' : ''}; --map FIELD=MEANING gives one a meaning, such as key or ignore`;
  return [{ kind: 'left-out', message }];
}

function advice(name: string, { value }: Use, isResponse: boolean): string {
  if (isResponse) return mapFlag(`${name}=result`);
  return flagOf(value) === undefined
    ? `${mapFlag(`${name}=outcome`)} (or error)`
    : `${mapFlag(`${name}=indeterminate`)} (or success, failed, swapped, found)`;
}
