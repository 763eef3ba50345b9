/**
 * Derives a record's outcome from its status fields, taking into account how the rest of the file
 * uses them.
 */

import { type ClientFiles, fileNumberOf } from './client-files.ts';
import type { Warning } from './collector.ts';
import { codeOf, type Mapping, mapFlag } from './field-map.ts';
import { isConditional, isRead, isTransaction, isUpdate } from './functions.ts';
import { Omissions } from './omissions.ts';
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

/** A function in one file. Another file's successes say nothing about this one's words. */
export const useOf = (f: string, line: number): string => `${fileNumberOf(line)} ${f}`;

const codeAdvice = ({ name, value }: Field): string =>
  `${mapFlag(`${name}:${typeof value === 'object' ? '*' : codeOf(value)}=ok`)} (or fail, info, absent; * for all other codes)`;

export class Statuses {
  readonly #file: string | Files;
  readonly #mapping: Mapping;
  readonly #omissions: Omissions;
  /** By `useOf`, the first status that is not understood. */
  readonly #unknown = new Map<string, Occurrence & Pick<Request, 'f'>>();
  readonly #doubted = new Map<string, Occurrence & Pick<Request, 'f'>>();
  #vagueFailure: Occurrence | undefined;
  readonly #succeeded = new Set<string>();
  #unsuccessfulRead: Occurrence | undefined;

  constructor(file: string | ClientFiles, mapping: Mapping, requests: readonly Request[]) {
    this.#file = file;
    this.#mapping = mapping;
    this.#omissions = new Omissions(file, mapping, requests);
    for (const request of requests) {
      for (const field of request.fields.outcomes)
        if (this.#affirms(request.f, field)) this.#omissions.add(request, field);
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
    const affirms = present.some((field) => field.meaning !== 'found' && this.#affirms(f, field));
    const { outcome = 'ok', unmapped } = this.#omissions.implied(request, present, affirms) ?? {};
    if (unmapped !== undefined && isRead(f)) this.#unsuccessfulRead ??= { field: unmapped, line };
    return outcome;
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
    const affirmed = this.#omissions.affirmedBy(field);
    if (field.rank === 0 || affirmed.some((other) => !isConditional(other) && isUpdate(other))) {
      return;
    }
    // One failed write among successful reads is plausible only if the flag does not mean "found".
    if (!isUpdate(f) && affirmed.some((other) => !isConditional(other))) return;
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
    const use = useOf(f, line);
    if (!this.#unknown.has(use)) this.#unknown.set(use, { f, field, line });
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
    const use = useOf(f, line);
    if (!this.#doubted.has(use)) this.#doubted.set(use, { f, field, line });
  }

  refuse(field: Field, line: number, consequence = ''): never {
    throw badLine(this.#file, line, {
      problem: `unknown status ${show(field.value)} in ${show(field.name)}${consequence}`,
      allowed:
        'ok for a success, fail for a definite failure, info or timeout for an indeterminate outcome',
      next: `Say what it means with ${codeAdvice(field)}`,
    });
  }

  note({ f, line }: Request, end: Effect['end']): void {
    if (end === 'ok') this.#succeeded.add(useOf(f, line));
  }

  /**
   * If a function never plainly succeeded, its unknown status is probably the file's word for
   * success, and anything would pass.
   */
  finish(): Warning[] {
    const ofFile = typeof this.#file === 'string' ? '' : ' of this file';
    for (const [use, { f, field, line }] of this.#doubted) {
      if (!this.#succeeded.has(use))
        this.refuse(field, line, `, and no ${show(f)}${ofFile} succeeded`);
    }
    const messages: string[] = [];
    if (this.#vagueFailure !== undefined) {
      const { field, line } = this.#vagueFailure;
      messages.push(
        `${placeOf(this.#file, line)}: the status ${show(field.value)} was checked as indeterminate. If such operations certainly had no effect, use ${mapFlag(`${field.name}:${codeOf(field.value)}=fail`)}`,
      );
    }
    const named = new Set<string>();
    for (const [use, { f, field, line }] of this.#unknown) {
      // A word such as "miss" may be the response that shows a loss.
      if (!this.#succeeded.has(use) || isRead(f)) {
        const why = isRead(f)
          ? 'it may be a response'
          : `no ${show(f)}${ofFile} has a status that means success`;
        this.refuse(field, line, `, and ${why}`);
      }
      // Many files may have the same word.
      const word = `${f} ${codeOf(field.value)}`;
      if (named.has(word)) continue;
      named.add(word);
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
