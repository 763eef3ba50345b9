/**
 * In a file of events, the fields beside `type` that say how an operation ended, such as
 * `success: false` or `status: 503`.
 */

import { isNil } from '../unknown-values.ts';
import type { Warning } from './collector.ts';
import { codeOf, mapFlag } from './field-map.ts';
import { isConditional, isRead, isUpdate } from './functions.ts';
import { combined, flagOf, isOutcomeName, type Outcome, outcomeOf } from './outcomes.ts';
import type { Field, FieldSorter } from './record-fields.ts';
import { endOf } from './responses.ts';
import { badLine, type Files, placeOf, show } from './source.ts';
import { applies, Statuses } from './statuses.ts';
import type { Draft } from './ticks.ts';
import { type Fields, plainName } from './whole.ts';

const standardNames: ReadonlySet<string> = new Set(
  'index time type process f key value error node due'.split(' '),
);

function hasOtherFields(event: Fields): boolean {
  for (const name in event) if (!standardNames.has(name)) return true;
  return false;
}

const functionOf = ({ f }: Draft): string => f.toLowerCase();

const isSuccessFlag = ({ meaning }: Field): boolean =>
  meaning === 'success' || meaning === 'swapped';

function settle(op: Draft, outcome: Outcome): void {
  const f = functionOf(op);
  op.type = endOf(outcome, f);
  if (outcome === 'absent' && isRead(f)) op.value = null;
}

/** A completion whose outcome depends on how the rest of the file uses a field. */
interface Ambiguous {
  readonly op: Draft;
  readonly field: Field;
  readonly line: number;
  /** The file itself calls it `ok`, rather than the map. */
  readonly isExplicit: boolean;
}

export class EventOutcomes {
  readonly #file: string | Files;
  readonly #sorter: FieldSorter;
  readonly #statuses: Statuses;
  /** Functions with a completion whose success flag is true. */
  readonly #affirmed = new Set<string>();
  readonly #unflagged: Draft[] = [];
  readonly #unsuccessful: Ambiguous[] = [];
  readonly #warnings = new Map<string, Warning>();

  constructor(file: string | Files, sorter: FieldSorter) {
    this.#file = file;
    this.#sorter = sorter;
    this.#statuses = new Statuses(file, sorter.mapping, []);
  }

  /**
   * Corrects the type of `op`, which was read from `event`. Throws BadInput for a status that could
   * mean success as well as failure.
   */
  apply(op: Draft, event: Fields, line: number): void {
    if (op.type === 'invoke' || op.process === 'nemesis') return;
    const { mapping } = this.#sorter;
    if (mapping.isEmpty && !hasOtherFields(event)) return;
    const f = functionOf(op);
    const all = this.#sorter.fields(event);
    const type =
      all.findLast(({ name, value }) => mapping.meaningOf(name) === 'outcome' && !isNil(value)) ??
      all.find(({ name }) => plainName(name) === 'type');
    const isExplicit = /^:?ok$/.test(codeOf(type?.value));
    const fields = all.filter(
      (one) => one !== type && one.meaning !== 'function' && applies(f, one),
    );
    const outcomes = mapping.codesOfOmitted(event).filter(isOutcomeName);
    const flag = fields.find((one) => isSuccessFlag(one) && codeOf(one.value) !== '');
    if (flag === undefined && outcomes.length === 0 && !isExplicit) this.#unflagged.push(op);
    if (flagOf(flag?.value) === true) this.#affirmed.add(f);
    for (const field of fields) {
      const outcome = this.#statuses.mapped(field) ?? this.#stated({ op, field, line, isExplicit });
      if (outcome !== undefined) outcomes.push(outcome);
    }
    if (outcomes.length > 0) settle(op, combined(outcomes));
  }

  /** The outcome that an unmapped field implies; undefined keeps the event's type. */
  #stated(ambiguous: Ambiguous): Outcome | undefined {
    const { op, field, line, isExplicit } = ambiguous;
    const { meaning, value, rank } = field;
    if (codeOf(value) === '') return undefined;
    const flag = flagOf(value);
    if (meaning === 'indeterminate') return flag === true ? 'info' : undefined;
    if (meaning === 'failed' && rank === 0) return flag === true ? 'fail' : undefined;
    const wildcard = this.#statuses.wildcard(field);
    if (op.type !== 'ok') return wildcard;
    if (meaning === 'failed') return flag === true ? 'aborted' : undefined;
    if (meaning === 'found') return flag === false ? 'absent' : undefined;
    if (meaning === 'error') {
      // Jepsen's clients attach errors to successes, such as that of a first attempt.
      if (flag === false || (isExplicit && wildcard === undefined)) return undefined;
      return flag === true ? 'info' : (outcomeOf(value) ?? wildcard ?? 'info');
    }
    if (isSuccessFlag(field) && flag !== undefined) {
      if (flag) return undefined;
      if (rank === 0 || isConditional(functionOf(op))) return 'unsuccessful';
      this.#unsuccessful.push(ambiguous);
      return undefined;
    }
    if (meaning !== 'outcome' && !isSuccessFlag(field)) return undefined;
    const known = this.#statuses.known(field) ?? wildcard;
    if (known !== undefined) return known;
    if (!isExplicit) this.#statuses.refuse(field, line);
    this.#warn(
      ambiguous,
      `ignored ${show(field.name)} (${show(value)}) beside the type ok`,
      'ignore',
    );
    return undefined;
  }

  #warn({ field: { name }, line }: Ambiguous, what: string, meaning: string): void {
    if (this.#warnings.has(name + meaning)) return;
    const message = `${placeOf(this.#file, line)}: ${what}; --map says what the field means, as in ${mapFlag(`${name}=${meaning}`)}`;
    this.#warnings.set(name + meaning, { kind: 'interpreted', message });
  }

  /**
   * A flag that is true for no operation of its kind may be a zero value, which describes only a
   * cas or a read.
   */
  #settleUnsuccessful(ambiguous: Ambiguous): void {
    const { op, field, line, isExplicit } = ambiguous;
    const f = functionOf(op);
    const what = `${show(field.name)} is false for this ${show(op.f)}`;
    if (this.#affirmed.has(f)) {
      settle(op, 'unsuccessful');
      this.#warn(
        ambiguous,
        `${what}, which was checked as indeterminate`,
        isRead(f) ? 'found' : 'success',
      );
    } else if (isExplicit) {
      this.#warn(ambiguous, `${what} and true for none, and was ignored`, 'success');
    } else {
      throw badLine(this.#file, line, {
        problem: `${what} and true for none`,
        allowed: 'a flag that is true for every operation that succeeded',
        next: `Say what it means with ${mapFlag(`${field.name}=success`)} (or swapped, found, ignore)`,
      });
    }
  }

  /** Settles the outcomes that depend on the whole file. */
  finish(): readonly Warning[] {
    for (const ambiguous of this.#unsuccessful) {
      if (ambiguous.op.type === 'ok') this.#settleUnsuccessful(ambiguous);
    }
    // Go's `omitempty` drops false. A recorder that flags its writes also flags a cas, even if none
    // succeeded.
    if ([...this.#affirmed].some(isUpdate)) this.#affirmed.add('cas');
    for (const op of this.#unflagged) {
      if (op.type === 'ok' && this.#affirmed.has(functionOf(op))) op.type = 'info';
    }
    return [...this.#warnings.values()];
  }
}
