/**
 * In a file of events, the fields beside `type` that say how an operation ended, such as
 * `success: false` or `status: 503`.
 */

import { isNil } from '../unknown-values.ts';
import type { ClientFiles } from './client-files.ts';
import type { Warning } from './collector.ts';
import { codeOf, mapFlag } from './field-map.ts';
import { isConditional, isRead, isUpdate } from './functions.ts';
import { type Affirmation, omittedInDoubt } from './omissions.ts';
import { combined, flagOf, isOutcomeName, type Outcome, outcomeOf } from './outcomes.ts';
import type { Field, FieldSorter } from './record-fields.ts';
import { endOf } from './responses.ts';
import { badLine, type Files, placeOf, show } from './source.ts';
import { applies, Statuses, useOf } from './statuses.ts';
import type { Draft } from './ticks.ts';
import { type Fields, isZero, plainName } from './whole.ts';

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

/** A completion without a success flag. */
interface Unflagged {
  readonly op: Draft;
  readonly line: number;
  readonly hasStatus: boolean;
}

export class EventOutcomes {
  readonly #file: string | Files;
  readonly #sorter: FieldSorter;
  readonly #statuses: Statuses;
  /** By function, and by its plain name, each success flag that is true in some completion. */
  readonly #flags = new Map<string, Map<string, Affirmation>>();
  /** By `useOf`: the functions with such a completion in a file. */
  readonly #affirmed = new Set<string>();
  /** By `useOf`: the cas of each file that flags some update. */
  readonly #flagged = new Set<string>();
  readonly #unflagged: Unflagged[] = [];
  readonly #unsuccessful: Ambiguous[] = [];
  readonly #warnings = new Map<string, Warning>();
  #hasFlagBesideStatus = false;

  constructor(file: string | ClientFiles, sorter: FieldSorter) {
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
    const hasStatus = fields.some((one) => one.meaning === 'outcome' && codeOf(one.value) !== '');
    if (flag === undefined && outcomes.length === 0 && !isExplicit)
      this.#unflagged.push({ op, line, hasStatus });
    if (flag !== undefined && flagOf(flag.value) === true) {
      this.#affirm(f, { field: flag, line });
      this.#hasFlagBesideStatus ||= hasStatus;
    }
    for (const field of fields) {
      const outcome = this.#statuses.mapped(field) ?? this.#stated({ op, field, line, isExplicit });
      if (outcome !== undefined) outcomes.push(outcome);
    }
    if (outcomes.length > 0) settle(op, combined(outcomes));
  }

  #affirm(f: string, affirmation: Affirmation): void {
    const { field, line } = affirmation;
    const flags = this.#flags.get(f) ?? new Map<string, Affirmation>();
    this.#flags.set(f, flags);
    if (!flags.has(plainName(field.name))) flags.set(plainName(field.name), affirmation);
    this.#affirmed.add(useOf(f, line));
    // A recorder that flags its writes also flags a cas, even if none succeeded.
    if (isUpdate(f)) this.#flagged.add(useOf('cas', line));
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
    if (this.#affirmed.has(useOf(f, line)) || this.#flags.get(f)?.has(plainName(field.name))) {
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

  /** Go's `omitempty` drops false, but another file may have another recorder. */
  #settleUnflagged({ op, line, hasStatus }: Unflagged): void {
    const f = functionOf(op);
    const use = useOf(f, line);
    if (this.#affirmed.has(use) || this.#flagged.has(use)) {
      op.type = 'info';
      return;
    }
    // Beside `swapped`, a status says only that the server responded.
    if (hasStatus && !(isConditional(f) && this.#hasFlagBesideStatus)) return;
    if (isRead(f) && !isZero(op.value)) return;
    for (const [other, flags] of this.#flags) {
      const [first] = flags.values();
      if (first !== undefined && (other === f || (f === 'cas' && isUpdate(other))))
        throw omittedInDoubt(this.#file, { f, line }, first);
    }
  }

  /** Settles the outcomes that depend on the whole file. */
  finish(): readonly Warning[] {
    for (const ambiguous of this.#unsuccessful) {
      if (ambiguous.op.type === 'ok') this.#settleUnsuccessful(ambiguous);
    }
    for (const one of this.#unflagged) if (one.op.type === 'ok') this.#settleUnflagged(one);
    return [...this.#warnings.values()];
  }
}
