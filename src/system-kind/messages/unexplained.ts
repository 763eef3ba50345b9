/**
 * Finds a field that may change what a response means, such as `chosen` in an acceptance. A written
 * mapping can exclude such responses, but an inferred one cannot know of them.
 */

import { isRecord } from '#reports/trace/message-text';
import { type Mapped, rolesOf } from './mapping.ts';
import { addendsOf, stepsOf } from './values.ts';

/** A number is not one, because many a counter begins at zero. */
const isMark = (value: unknown): boolean =>
  typeof value !== 'number' && Boolean(value) && !(Array.isArray(value) && value.length === 0);

export class UnexplainedFields {
  readonly #mapped: ReadonlySet<string | undefined>;
  /** Those that every message so far has had. */
  #usual: string[] | undefined;

  constructor({ kind, mapping }: Mapped) {
    const paths = [
      ...rolesOf(kind).flatMap((role) => mapping[role] ?? []),
      ...Object.keys(mapping.when ?? {}),
    ];
    this.#mapped = new Set(paths.flatMap(addendsOf).map((path) => stepsOf(path)[0]));
  }

  /** Returns a field of this message that the mapping omits, and that an earlier message lacked. */
  in(fields: unknown): string | undefined {
    if (!isRecord(fields)) return undefined;
    const marks = Object.keys(fields).filter(
      (name) => !this.#mapped.has(name) && isMark(fields[name]),
    );
    const usual = this.#usual ?? marks;
    this.#usual = usual.filter((name) => marks.includes(name));
    return marks.find((name) => !usual.includes(name));
  }
}
