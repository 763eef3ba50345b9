/**
 * The outcome and the response of each record that holds a whole operation. One record is often
 * ambiguous: an omitted flag is false only if others have it, and `"result": "done"` is a value
 * only if it was written. So all requests are surveyed first.
 */

import { isObject } from '../unknown-values.ts';
import type { ClientFiles } from './client-files.ts';
import type { Warning } from './collector.ts';
import { codeOf, literal, type Mapping, mapFlag } from './field-map.ts';
import {
  isConditional,
  isRead,
  isRemoval,
  isTransaction,
  isUpdate,
  mayCount,
} from './functions.ts';
import { flagOf, isOutcomeName, isOutcomeWord, type Outcome } from './outcomes.ts';
import type { Field } from './record-fields.ts';
import { listUnread, type Request } from './requests.ts';
import { badLine, type Files, placeOf, show } from './source.ts';
import { Statuses } from './statuses.ts';
import { type Effect, isZero } from './whole.ts';

/** `value` undefined: the completion repeats the argument. */
interface Response {
  readonly value?: unknown;
  readonly outcome?: Outcome;
}

/** An outcome that is not certain is `info`, which is never a false alarm. */
export function endOf(outcome: Outcome, f: string): Effect['end'] {
  if (outcome === 'ok' || outcome === 'info' || outcome === 'fail') return outcome;
  if (outcome === 'absent') {
    if (isTransaction(f)) return 'info';
    return isUpdate(f) && !isRemoval(f) ? 'fail' : 'ok';
  }
  return isConditional(f) || (outcome === 'aborted' && isTransaction(f)) ? 'fail' : 'info';
}

export class Responses {
  readonly #file: string | Files;
  readonly #mapping: Mapping;
  readonly #statuses: Statuses;
  /** The arguments of all updates, as codes. */
  readonly written = new Set<string>();
  /** What updates have in the field of the response. */
  readonly #updateResults = new Set<string>();
  readonly #warnings = new Map<string, Warning>();
  #writesScalars = false;
  #writesObjects = false;
  #responseName: string | undefined;

  constructor(file: string | ClientFiles, mapping: Mapping, requests: readonly Request[]) {
    this.#file = file;
    this.#mapping = mapping;
    this.#statuses = new Statuses(file, mapping, requests);
    for (const { f, argument, fields } of requests) {
      if (isRead(f)) this.#responseName ??= (fields.result ?? fields.value)?.name;
      if (!isUpdate(f)) continue;
      if (!mayCount(f) && !isRemoval(f) && f !== 'cas')
        this.#updateResults.add(codeOf(fields.result?.value));
      const value: unknown = f === 'cas' && Array.isArray(argument) ? argument[1] : argument;
      this.written.add(codeOf(value));
      if (isObject(value)) this.#writesObjects = true;
      else if (value !== null) this.#writesScalars = true;
    }
  }

  /** Throws BadInput where the response or the outcome could only be guessed. */
  effectOf(request: Request, hasReturned: boolean): Effect {
    const { f, argument, fields } = request;
    const stated = hasReturned ? this.#statuses.of(request) : 'info';
    const { value, outcome = stated } =
      stated === 'ok' ? this.#response(request) : this.#failure(request, stated);
    const end = endOf(outcome, f);
    this.#statuses.note(request, end);
    const absent = f === 'contains' ? false : null;
    return {
      f,
      ...(fields.key === undefined ? {} : { key: fields.key.value }),
      argument,
      end,
      result: outcome === 'absent' && !isUpdate(f) ? absent : end === 'ok' ? value : undefined,
      ...(typeof fields.function?.value === 'number' ? { isNumbered: true } : {}),
    };
  }

  /** Throws BadInput for a status that may be the file's word for success. */
  finish(): readonly Warning[] {
    return [...this.#statuses.finish(), ...this.#warnings.values()];
  }

  /** `success: false` does not make a failure definite if the response says "timeout". */
  #failure({ fields: { result } }: Request, stated: Outcome): Response {
    if (stated !== 'unsuccessful' || result === undefined || !this.#isWord(result)) return {};
    const outcome = this.#statuses.known(result);
    return outcome === undefined || outcome === 'ok' ? {} : { outcome };
  }

  #isWord({ value }: Field): boolean {
    return isOutcomeWord(value) && !this.written.has(codeOf(value));
  }

  #response(request: Request): Response {
    return isUpdate(request.f) ? this.#ofUpdate(request) : this.#ofRead(request);
  }

  #ofUpdate(request: Request): Response {
    const { f, argument, fields } = request;
    const { result } = fields;
    if (result === undefined || result.value === null || result.value === '') return {};
    const { value } = result;
    const mapped = this.#statuses.mapped(result);
    if (mapped !== undefined) return { outcome: mapped };
    if (typeof value === 'boolean') {
      if (f === 'add' || f === 'remove') return { value };
      if (value === argument || isRemoval(f)) return {};
      if (!value && !isConditional(f)) this.#statuses.doubt(request, result);
      return value ? {} : { outcome: 'unsuccessful' };
    }
    if (typeof value === 'number') {
      const wildcard = this.#statuses.wildcard(result);
      if (wildcard !== undefined) return { outcome: wildcard };
      if (f === 'acquire' || f === 'lock') return { value };
      if (mayCount(f)) return { value: { returned: value } };
    }
    const code = codeOf(value);
    if (code === codeOf(argument)) return {};
    if (this.#isWord(result)) return { outcome: this.#statuses.status(request, result) };
    if (f === 'cas') return this.#ofCas(request, result);
    // An exit code, unless 1 occurs too: then it may be a flag or a count of changed rows.
    if (value === 0 && !isRemoval(f) && this.#updateResults.has('1'))
      this.#statuses.refuse(result, request.line);
    if (value === 0) return {};
    const isData =
      this.written.has(code) ||
      (f === 'append' && this.#statuses.known(result) === undefined) ||
      (isRemoval(f) && typeof value === 'number' && value < 100 && value > 0) ||
      Array.isArray(value) ||
      fields.outcomes.some(({ meaning }) => meaning === 'outcome' || meaning === 'success');
    if (!isData) return { outcome: this.#statuses.status(request, result) };
    const message = `${placeOf(this.#file, request.line)}: ${show(f)} has a response in ${show(result.name)}; such responses were not checked`;
    if (!this.#warnings.has(f)) this.#warnings.set(f, { kind: 'left-out', message });
    return {};
  }

  /** 0 may be an exit code, a count of changed rows, or the value that the cas found. */
  #ofCas({ fields, line }: Request, result: Field): Response {
    const isFlag = ({ meaning, value }: Field): boolean =>
      (meaning === 'swapped' || meaning === 'success') && flagOf(value) === true;
    if (fields.outcomes.some(isFlag)) return {};
    const { name, value } = result;
    const known = typeof value === 'string' ? this.#statuses.known(result) : undefined;
    const outcome = known ?? this.#statuses.wildcard(result);
    if (outcome !== undefined) return { outcome };
    throw badLine(this.#file, line, {
      problem: `${show(name)}: ${show(value)} does not tell whether the cas succeeded`,
      allowed: 'true, false, or an outcome such as ok, fail or timeout',
      next: `Say what it means with ${mapFlag(`${name}:${codeOf(value)}=ok`)} (or fail, info; * for all other codes)`,
    });
  }

  #ofRead(request: Request): Response {
    const { f, fields } = request;
    const { result } = fields;
    const own = fields.isValueRequested === true || f === 'contains' ? undefined : fields.value;
    if (result !== undefined && this.#isStatus(f, result, own)) {
      const outcome = this.#statuses.status(request, result);
      return outcome === 'ok' ? this.#value(request, own) : { outcome };
    }
    const isUnset = (result?.value === null || result?.value === '') && !isZero(own?.value);
    return this.#value(request, isUnset ? own : (result ?? own));
  }

  /** Whether the field of the response holds the outcome instead. */
  #isStatus(f: string, result: Field, own: Field | undefined): boolean {
    const { value } = result;
    if (typeof value === 'string' && this.#statuses.mapped(result) !== undefined) return true;
    if (this.#isWord(result)) return true;
    if (own === undefined || typeof value === 'object' || value === '') return false;
    if (isTransaction(f)) return true;
    if (!isRead(f) || this.written.has(codeOf(value))) return false;
    return !isZero(own.value) || (value !== 0 && this.#updateResults.has(codeOf(value)));
  }

  #value(request: Request, field: Field | undefined): Response {
    if (field === undefined) return this.#omitted(request);
    const { name, value } = field;
    const mapped = this.#mapping.codesOf(name)?.get(codeOf(value));
    const isCode = field !== request.fields.result || value === null || value === '';
    if (isCode && mapped !== undefined && isOutcomeName(mapped)) return { value, outcome: mapped };
    if (isRead(request.f) && isObject(value) && this.#writesScalars && !this.#writesObjects) {
      const inner = Object.keys(value);
      throw badLine(this.#file, request.line, {
        problem: `${show(name)} is the object ${show(value)}, and no update writes an object`,
        allowed: 'the value that was read, or an object that holds it as "value"',
        next: `Name the field with ${mapFlag(`${inner[0] ?? 'FIELD'}=result`)}`,
      });
    }
    return { value };
  }

  /**
   * A read succeeded, and no field holds its response. Dropping it could hide the one read that
   * shows a loss.
   */
  #omitted({ f, fields, line }: Request): Response {
    const isFound = fields.outcomes.some((one) => one.meaning === 'found' && flagOf(one.value));
    if (f === 'contains' && isFound) return { value: true };
    if (isTransaction(f) && !/\["r(?:ead)?"/.test(codeOf(fields.value?.value))) return {};
    const name = this.#responseName ?? 'value';
    const meaning = this.#mapping.codesOf(name)?.get('');
    if (meaning !== undefined) {
      return isOutcomeName(meaning) ? { outcome: meaning } : { value: literal(meaning) };
    }
    if (fields.hasEmptyResponse === true && !isFound) return { value: null };
    const field = this.#responseName === undefined ? fields.unread[0]?.name : undefined;
    throw badLine(this.#file, line, {
      problem: `${show(f)} succeeded, but no field holds its response${listUnread(fields.unread)}`,
      allowed: 'a field such as "result", which is null if there was no value',
      next:
        field === undefined
          ? `If the recorder omits an empty ${show(name)}, say what that means with ${mapFlag(`${name}:=null`)} (or 0; info if there was no response)`
          : `Name the field with ${mapFlag(`${field}=result`)}`,
    });
  }
}
