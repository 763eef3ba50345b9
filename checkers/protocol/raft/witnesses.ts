/** A witness stores no commands, so its leader sends it entries without them. */

import type { LeaderLog } from '../leader-log.ts';
import { type Entry, emptyValue, type Step } from '../step.ts';

const isCommand = (value: string = emptyValue): boolean => value !== emptyValue;

export class Witnesses {
  /** The nodes that were sent a command, and so are none. */
  readonly #replicas = new Set<string>();
  /** By leader's log and index: the receiver of an empty entry that was not compared. */
  readonly #blanks = new Map<LeaderLog, Map<number, string>>();

  /** The entries without the values that only a witness would be sent. */
  comparable({ to }: Step, entries: readonly Entry[], log: LeaderLog): readonly Entry[] {
    if (this.#replicas.has(to) || entries.every(({ value }) => value === undefined)) return entries;
    if (entries.some(({ value }) => isCommand(value))) {
      this.#replicas.add(to);
      return entries;
    }
    return entries.map((entry) => {
      if (entry.value === undefined) return entry;
      this.#blanks.set(log, (this.#blanks.get(log) ?? new Map()).set(entry.index, to));
      return { ...entry, value: undefined };
    });
  }

  /** The nodes that were sent an empty entry where another node was sent a command. */
  found(): string[] {
    return [...this.#blanks].flatMap(([log, blanks]) =>
      [...blanks].flatMap(([index, node]) => (isCommand(log.at(index)?.value) ? node : [])),
    );
  }
}
