/** A map with two keys. Joining them would build and hash a new string for every lookup. */

export class Table<V, Column = string> {
  readonly #rows = new Map<string, Map<Column, V>>();

  get(row: string, column: Column): V | undefined {
    return this.#rows.get(row)?.get(column);
  }

  set(row: string, column: Column, value: V): void {
    const cells = this.#rows.get(row);
    if (cells === undefined) this.#rows.set(row, new Map<Column, V>().set(column, value));
    else cells.set(column, value);
  }

  getOrCreate(row: string, column: Column, create: () => V): V {
    let value = this.get(row, column);
    if (value === undefined) {
      value = create();
      this.set(row, column, value);
    }
    return value;
  }
}
