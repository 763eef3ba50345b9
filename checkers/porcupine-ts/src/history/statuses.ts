/**
 * Derives a record's outcome from its status fields, taking into account how the rest of the file
 * uses them.
 */

import type { Warning } from './collector.ts';
import { codeOf, type Mapping, mapFlag } from './field-map.ts';
import { isConditional, isRead, isTransaction, isUpdate } from './functions.ts';
import { combined, flagOf, isOutcomeName, type Outcome, outcomeOf } from './outcomes.ts';
import type { Field } from './record-fields.ts';
import type { Request } from './requests.ts';
import { badLine, type Files, placeOf, show } from './source.ts';
import type { Effect } from './whole.ts';

interface Occurrence {
  readonly field: Field;
  readonly line: number;
}

const isEmpty = ({ value }: Field): boolean => value === null || value === '';

const isUpdateOrTransaction = (f: string): boolean => isUpdate(f) || isTransaction(f);

const codeAdvice = ({ name, value }: Field): string =>
  `${mapFlag(`${name}:${typeof value === 'object' ? '*' : codeOf(value)}=ok`)} (or fail, info, absent; * for all other codes)`;

export class Statuses {
  readonly #file: string | Files;
  readonly #mapping: Mapping;
  /**
   * By function, the fields that state a success. Where a record omits one, it did not plainly
   * succeed.
   */
  readonly #affirming = new Map<string, Map<string, Field>>();
  /** By function, the first status that is not understood. */
  readonly #unknown = new Map<string, Occurrence>();
  readonly #doubted = new Map<string, Occurrence>();
  #vagueFailure: Occurrence | undefined;
  readonly #succeeded = new Set<string>();
  #unsuccessfulRead: Occurrence | undefined;

  constructor(file: string | Files, mapping: Mapping, requests: readonly Request[]) {
    this.#file = file;
    this.#mapping = mapping;
    for (const { f, fields } of requests) {
      for (const field of fields.outcomes) {
        if (!this.#affirms(f, field)) continue;
        this.#affirming.set(f, (this.#affirming.get(f) ?? new Map()).set(field.name, field));
        // A recorder that flags its writes also flags a cas, even if none succeeded.
        if (field.meaning !== 'found' && isUpdate(f)) {
          const ofCas = this.#affirming.get('cas') ?? new Map<string, Field>();
          this.#affirming.set('cas', ofCas.set(field.name, field));
        }
      }
    }
  }

  #affirms(f: string, field: Field): boolean {
    const { meaning, value } = field;
    if (isEmpty(field) || !applies(f, field)) return false;
    if (meaning === 'outcome') return value !== 0 && this.known(field) === 'ok';
    return ['success', 'swapped', 'found'].includes(meaning ?? '') && flagOf(value) === true;
  }

  /** Throws BadInput for a code or a flag that could mean success as well as failure. */
  of(request: Request): Outcome {
    const { f, fields, line } = request;
    const present = fields.outcomes.filter((field) => !isEmpty(field) && applies(f, field));
    const outcomes = present.map((field) => this.#ofField(request, field));
    const stated = this.#combine(present, outcomes);
    if (stated === 'unsuccessful') this.#noteUnsuccessful(f, present, line);
    if (stated !== 'ok') return stated;
    for (const [name, field] of this.#affirming.get(f) ?? []) {
      if (present.some((one) => one.name === name)) continue;
      const mapped = this.#mapping.codesOf(name)?.get('') ?? '';
      if (isOutcomeName(mapped)) return mapped;
      // Go's `omitempty` drops false.
      const hasValue = (fields.result ?? fields.value)?.value;
      if (field.meaning === 'found') {
        if (fields.isValueRequested === true && fields.result === undefined) return 'absent';
        if (!hasValue || f === 'contains') return 'absent';
        continue;
      }
      if (isRead(f)) this.#unsuccessfulRead ??= { field, line };
      return 'info';
    }
    return 'ok';
  }

  /**
   * An error message beside `status: "fail"` explains the failure, and does not make it
   * indeterminate.
   */
  #combine(fields: readonly Field[], outcomes: readonly Outcome[]): Outcome {
    const isDefinite = outcomes.some(
      (outcome, at) =>
        ['fail', 'aborted', 'absent'].includes(outcome) &&
        ['outcome', 'failed'].includes(fields[at]?.meaning ?? ''),
    );
    const isUncertain = ({ meaning, value }: Field): boolean =>
      meaning !== 'error' || /timed?.?out|deadline|unknown|indeterm|ambig/.test(codeOf(value));
    return combined(
      outcomes.filter(
        (outcome, at) => !isDefinite || outcome !== 'info' || isUncertain(fields[at] as Field),
      ),
    );
  }

  #ofField(request: Request, field: Field): Outcome {
    const { meaning, value } = field;
    const mapped = this.mapped(field);
    if (mapped !== undefined) return mapped;
    if (meaning === 'outcome') return this.status(request, field);
    if (meaning === 'error') {
      if (flagOf(value) !== undefined) return flagOf(value) ? 'info' : 'ok';
      return outcomeOf(value) ?? this.wildcard(field) ?? 'info';
    }
    const flag = flagOf(value);
    if (meaning === 'indeterminate') {
      // `timeout: 500` is a setting.
      return flag === false || (flag === undefined && typeof value === 'number') ? 'ok' : 'info';
    }
    if (flag === undefined) return this.known(field) ?? this.refuse(field, request.line);
    if (meaning === 'failed') return flag ? (field.rank === 0 ? 'fail' : 'aborted') : 'ok';
    if (flag) return 'ok';
    return meaning === 'found' ? 'absent' : 'unsuccessful';
  }

  #noteUnsuccessful(f: string, present: readonly Field[], line: number): void {
    const field = present.find((one) => one.meaning === 'success' && flagOf(one.value) === false);
    if (field === undefined || isConditional(f)) return;
    if (isRead(f)) this.#unsuccessfulRead ??= { field, line };
    const affirmed = [...this.#affirming].filter(([, fields]) => fields.has(field.name));
    if (field.rank === 0 || affirmed.some(([other]) => !isConditional(other) && isUpdate(other))) {
      return;
    }
    // One failed write among successful reads is plausible only if the flag does not mean "found".
    if (!isUpdate(f) && affirmed.some(([other]) => !isConditional(other))) return;
    if (isUpdate(f) && affirmed.length > 0 && /^succe/i.test(field.name)) return;
    const { name } = field;
    throw badLine(this.#file, line, {
      problem: `${show(name)} is false for this ${show(f)} and true for no write, so it may describe only a cas or a read`,
      allowed: 'a flag that is true for every operation that succeeded',
      next: `Say what it means with ${mapFlag(`${name}=success`)} (or swapped, found, ignore)`,
    });
  }

  /** The outcome that `--map` assigns to exactly this code. */
  mapped({ name, value }: Field): Outcome | undefined {
    const meaning = this.#mapping.codesOf(name)?.get(codeOf(value));
    return meaning !== undefined && isOutcomeName(meaning) ? meaning : undefined;
  }

  wildcard(field: Field): Outcome | undefined {
    return this.mapped({ ...field, value: '*' });
  }

  known(field: Field): Outcome | undefined {
    return (
      this.mapped(field) ?? (typeof field.value === 'object' ? undefined : outcomeOf(field.value))
    );
  }

  /**
   * An unknown word is indeterminate. An unknown number is rejected, since then not even 0 is known
   * to mean success.
   */
  status({ f, line }: Request, field: Field): Outcome {
    const outcome = this.known(field) ?? this.wildcard(field);
    if (outcome === 'info' && isUpdateOrTransaction(f) && this.#mayBeDefinite(field)) {
      this.#vagueFailure ??= { field, line };
    }
    if (outcome !== undefined) return outcome;
    if (typeof field.value !== 'string' || /^-?\d+$/.test(field.value)) {
      this.refuse(field, line);
    }
    if (!this.#unknown.has(f)) this.#unknown.set(f, { field, line });
    return 'info';
  }

  #mayBeDefinite(field: Field): boolean {
    const isVague = /^(?:failed|failure|rejected|refused)$/.test(codeOf(field.value));
    return isVague && this.mapped(field) === undefined;
  }

  /**
   * False as the response of a plain update is a failure, or a zero value that every such update
   * has.
   */
  doubt({ f, line }: Request, field: Field): void {
    if (!this.#doubted.has(f)) this.#doubted.set(f, { field, line });
  }

  refuse(field: Field, line: number, consequence = ''): never {
    throw badLine(this.#file, line, {
      problem: `unknown status ${show(field.value)} in ${show(field.name)}${consequence}`,
      allowed:
        'ok for a success, fail for a definite failure, info or timeout for an indeterminate outcome',
      next: `Say what it means with ${codeAdvice(field)}`,
    });
  }

  note({ f }: Request, end: Effect['end']): void {
    if (end === 'ok') this.#succeeded.add(f);
  }

  /**
   * If a function never plainly succeeded, its unknown status is probably the file's word for
   * success, and anything would pass.
   */
  finish(): Warning[] {
    for (const [f, { field, line }] of this.#doubted) {
      if (!this.#succeeded.has(f)) this.refuse(field, line, `, and no ${show(f)} succeeded`);
    }
    const messages: string[] = [];
    if (this.#vagueFailure !== undefined) {
      const { field, line } = this.#vagueFailure;
      messages.push(
        `${placeOf(this.#file, line)}: the status ${show(field.value)} was checked as indeterminate. If such operations certainly had no effect, use ${mapFlag(`${field.name}:${codeOf(field.value)}=fail`)}`,
      );
    }
    for (const [f, { field, line }] of this.#unknown) {
      // A word such as "miss" may be the response that shows a loss.
      if (!this.#succeeded.has(f) || isRead(f)) {
        const why = isRead(f)
          ? 'it may be a response'
          : `no ${show(f)} has a status that means success`;
        this.refuse(field, line, `, and ${why}`);
      }
      messages.push(
        `${placeOf(this.#file, line)}: unknown status ${show(field.value)}; such operations were checked as indeterminate. Say what it means with ${codeAdvice(field)}`,
      );
    }
    if (this.#unsuccessfulRead !== undefined && this.#unsuccessfulRead.field.rank > 0) {
      const { field, line } = this.#unsuccessfulRead;
      messages.push(
        `${placeOf(this.#file, line)}: reads whose ${show(field.name)} does not state a success were not checked. If it tells whether the key exists, use ${mapFlag(`${field.name}=found`)}`,
      );
    }
    return messages.map((text) => ({ kind: 'interpreted', message: text }));
  }
}

/**
 * Go writes every field of a struct, so a put has `"found": false` and a get has
 * `"swapped": false`.
 */
export function applies(f: string, { meaning }: Field): boolean {
  if (meaning === 'swapped') return isConditional(f);
  return meaning !== 'found' || !isUpdate(f);
}
