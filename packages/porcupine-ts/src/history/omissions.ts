/**
 * What it means that a record lacks a field with which others state their success. Go's `omitempty`
 * drops false, so in the same file it did not succeed. Another file may have another recorder.
 */

import { type ClientFiles, fileNumberOf } from './client-files.ts';
import { codeOf, type Mapping, mapFlag } from './field-map.ts';
import { isConditional, isRead, isUpdate } from './functions.ts';
import { isOutcomeName, isOutcomeWord, type Outcome } from './outcomes.ts';
import type { Field } from './record-fields.ts';
import type { Request } from './requests.ts';
import { badLine, type Files, placeOf, show } from './source.ts';
import { isZero, plainName } from './whole.ts';

/** A field that states the success of a function, and its first use. */
export interface Affirmation {
  readonly field: Field;
  readonly line: number;
}

interface Convention extends Affirmation {
  /** The files that follow it, by number. */
  readonly files: Set<number>;
  /** The plain names of the outcomes and responses in its records. */
  readonly names: Set<string>;
}

/** The refusal of a record whose file never has the field that another file has. */
export function omittedInDoubt(
  file: string | Files,
  { f, line }: Pick<Request, 'f' | 'line'>,
  { field: { name, meaning }, line: other }: Affirmation,
): Error {
  return badLine(file, line, {
    problem: `the outcome of this ${show(f)} is in doubt: ${placeOf(file, other)} states a success in ${show(name)}, which no ${show(f)} of this file does`,
    allowed: 'files that each state their outcomes',
    next: `Add the field, or say what its omission means in all files with ${mapFlag(`${name}:=ok`)} (or ${meaning === 'found' ? 'absent' : 'info, fail'})`,
  });
}

const reportsOf = ({ fields: { outcomes, result } }: Request): readonly Field[] =>
  result === undefined ? outcomes : [...outcomes, result];

export class Omissions {
  readonly #file: string | ClientFiles;
  readonly #mapping: Mapping;
  /** By function, and by the plain name of the field. */
  readonly #conventions = new Map<string, Map<string, Convention>>();
  readonly #writesEmptyText: boolean;

  constructor(file: string | ClientFiles, mapping: Mapping, requests: readonly Request[]) {
    this.#file = file;
    this.#mapping = mapping;
    this.#writesEmptyText = requests.some(
      ({ f, argument }) => (f === 'cas' && Array.isArray(argument) ? argument[1] : argument) === '',
    );
  }

  /** Notes that this field states the success of the request. */
  add(request: Request, field: Field): void {
    this.#add(request.f, request, field);
    // A recorder that flags its writes also flags a cas, even if none succeeded.
    if (field.meaning !== 'found' && isUpdate(request.f)) this.#add('cas', request, field);
  }

  #add(f: string, request: Request, field: Field): void {
    const { line } = request;
    const byName = this.#conventions.get(f) ?? new Map<string, Convention>();
    const name = plainName(field.name);
    const convention = byName.get(name) ?? { field, line, files: new Set(), names: new Set() };
    this.#conventions.set(f, byName.set(name, convention));
    convention.files.add(fileNumberOf(line));
    if (typeof this.#file === 'string') return;
    for (const one of reportsOf(request)) convention.names.add(plainName(one.name));
  }

  /** The functions whose success a field of this name states, in any file. */
  affirmedBy({ name }: Field): readonly string[] {
    const plain = plainName(name);
    return [...this.#conventions].flatMap(([f, byName]) => (byName.has(plain) ? f : []));
  }

  /**
   * For a request whose `present` fields deny no success: the outcome that an omitted field
   * implies, if any. `affirms`: one of them states a success. Throws BadInput if that is in doubt.
   */
  implied(
    request: Request,
    present: readonly Field[],
    affirms: boolean,
  ): { readonly outcome: Outcome; readonly unmapped?: Field } | undefined {
    for (const [name, convention] of this.#conventions.get(request.f) ?? []) {
      if (present.some((one) => one.name === name || plainName(one.name) === name)) continue;
      const { field, files } = convention;
      const isOwn = files.has(fileNumberOf(request.line));
      if (!isOwn && this.#standsAlone(request, convention, affirms)) continue;
      const mapped = this.#mapping.codesOf(name)?.get('') ?? '';
      if (isOutcomeName(mapped)) return { outcome: mapped };
      if (field.meaning === 'found' && !seemsAbsent(request)) continue;
      if (!isOwn && this.#lacksColumn(request, name)) continue;
      if (!isOwn && this.#isInDoubt(request, field))
        throw omittedInDoubt(this.#file, request, convention);
      return field.meaning === 'found'
        ? { outcome: 'absent' }
        : { outcome: 'info', unmapped: field };
    }
    return undefined;
  }

  /** Whether the record shows its success without the field of another file. */
  #standsAlone(request: Request, { field, names }: Convention, affirms: boolean): boolean {
    const { f, fields } = request;
    if (field.meaning === 'found') return false;
    // Beside `swapped`, a status says only that the server responded.
    if (affirms && !isConditional(f)) return true;
    if (isRead(f) && !isZero((fields.result ?? fields.value)?.value)) return true;
    return reportsOf(request).some((one) => !names.has(plainName(one.name)) && isReport(one));
  }

  /** A table cannot omit a column, so its recorder does not have that field. */
  #lacksColumn({ fields, line }: Request, name: string): boolean {
    if (typeof this.#file === 'string' || !this.#file.isTable(line)) return false;
    return !fields.outcomes.some((one) => plainName(one.name) === name);
  }

  /** A read without a value has found nothing, in the file of any client. */
  #isInDoubt({ f, fields }: Request, field: Field): boolean {
    if (field.meaning !== 'found') return true;
    const own = fields.isValueRequested === true || f === 'contains' ? undefined : fields.value;
    const value = (fields.result ?? own)?.value ?? null;
    if (value === '') return this.#writesEmptyText;
    return value !== null && !(f === 'contains' && value === false);
  }
}

function seemsAbsent({ f, fields }: Request): boolean {
  if (fields.isValueRequested === true && fields.result === undefined) return true;
  return !(fields.result ?? fields.value)?.value || f === 'contains';
}

/** Whether the field says how its operation ended. An empty error does. */
function isReport({ meaning, value }: Field): boolean {
  if (meaning === 'error') return true;
  if (meaning === 'result') return typeof value === 'boolean' || isOutcomeWord(value);
  return ['outcome', 'success', 'swapped'].includes(meaning ?? '') && codeOf(value) !== '';
}
