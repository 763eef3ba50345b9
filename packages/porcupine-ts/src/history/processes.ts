/** Maps client names to process numbers. */

/**
 * A client keeps its own number if that is a free non-negative integer, and otherwise gets the next
 * free one.
 */
export class Processes {
  readonly #numbers = new Map<string | number, number>();
  readonly #taken = new Set<number>();
  #next = 0;

  numberOf(client: string | number): number {
    return this.#numbers.get(client) ?? this.#add(client);
  }

  #add(client: string | number): number {
    const isOwn = typeof client === 'number' && isNatural(client) && !this.#taken.has(client);
    const number = isOwn ? client : this.#free();
    this.#taken.add(number);
    this.#numbers.set(client, number);
    return number;
  }

  #free(): number {
    while (this.#taken.has(this.#next)) this.#next += 1;
    return this.#next;
  }
}

/** A count or position: an integer from 0. */
export const isNatural = (value: unknown): value is number =>
  typeof value === 'number' && Number.isInteger(value) && value >= 0;

/** Treats "3" and 3 as the same client, since recorders mix both forms. */
export const clientOf = (process: string | number): string | number =>
  typeof process === 'string' && /^(?:0|[1-9]\d{0,14})$/.test(process) ? Number(process) : process;

export const isNemesis = (client: string): boolean => /^:?nemesis$/i.test(client);
