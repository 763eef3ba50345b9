/**
 * Porcupine's events as Go writes them in JSON, a call or a return each, in the order in which they
 * happened:
 *
 *     {"ClientId": 0, "Kind": false, "Value": {"Op": "put", "Key": "a", "Value": "p"}, "Id": 0}
 *     {"ClientId": 0, "Kind": true, "Value": {}, "Id": 0}
 */

import { badLine, show } from './source.ts';
import { type Fields, plainNames } from './whole.ts';

export const isPorcupineEvent = (fields: Fields): boolean =>
  typeof (fields['Kind'] ?? fields['kind']) === 'boolean';

interface Located {
  /** In the format of a whole Porcupine operation. */
  readonly record: Fields;
  readonly line: number;
}

/** Joins calls and returns by id. Their positions are their times. */
export class PorcupineEvents {
  readonly #file: string;
  readonly #open = new Map<unknown, Located>();
  #count = 0;

  constructor(file: string) {
    this.#file = file;
  }

  /** The operation that ends with this event, if one does. */
  add(event: Fields, line: number): Located | undefined {
    const { clientid: client = 0, kind: isReturn, value, id } = plainNames(event);
    this.#count += 1;
    const called = this.#open.get(id);
    if (isReturn === true && called !== undefined) {
      this.#open.delete(id);
      return {
        ...called,
        record: { ...called.record, output: value ?? null, return: this.#count },
      };
    }
    if (isReturn === true || called !== undefined) {
      const problem = `${isReturn === true ? 'a return without a call' : 'a second call'} with the Id ${show(id)}`;
      throw badLine(this.#file, line, {
        problem,
        allowed: 'one call, then one return for each Id',
      });
    }
    const record = { client, input: value, call: this.#count, return: null };
    this.#open.set(id, { record, line });
    return undefined;
  }

  /** The operations that never returned. */
  finish(): Iterable<Located> {
    return this.#open.values();
  }
}
