/**
 * Classifies the commands that the glue for own sockets was given twice. A proposer that retries
 * may commit a command twice, and every replica then gets it twice at one position. If only some
 * do, the log has it once, and their library has delivered it again.
 */

import { getOrCreate } from '#packages/core/maps';
import type { LogEvent, Matched } from './log-event.ts';

export const appliedOnce = 'applied-once';

const repeatPrefix = 'event: applied twice or out of order: ';

/** Returns the event of the line that the glue prints for a command that it has skipped. */
export const repeatIn = (line: string): Matched | undefined =>
  line.startsWith(repeatPrefix)
    ? { ev: 'commandRepeated', line, value: line.slice(repeatPrefix.length).trim() }
    : undefined;

export interface Repeat {
  readonly name: string;
  readonly explanation: string;
  readonly events: readonly LogEvent[];
  /** It is omitted once another replica shows that the log has the command only once. */
  readonly safeDesign?: string;
}

/** What one process was given since it started, or since its last snapshot. */
interface Deliveries {
  readonly commands: Map<string | undefined, LogEvent>;
  /** By index: the commands that were repeated after it. */
  readonly repeats: Map<number, Set<string | undefined>>;
  /** By index: the entry that directly followed it. */
  readonly next: Map<number, LogEvent>;
  position: number;
}

const startingAt = (position: number): Deliveries => ({
  commands: new Map(),
  repeats: new Map(),
  next: new Map(),
  position,
});

/** Returns the violation, if this process went past the position without that repeat. */
function refutation(other: Deliveries, position: number, repeat: LogEvent): Repeat | undefined {
  const [first, next] = [other.commands.get(repeat.value), other.next.get(position)];
  // A process skips the commands that it has recovered from its disk without a line.
  if (!first || !next || Number(first.index) > position) return undefined;
  if (other.repeats.get(position)?.has(repeat.value)) return undefined;
  return {
    name: appliedOnce,
    explanation: `${repeat.node} was given ${repeat.value} again after index ${position}, but ${next.node} was not, so the log has it only once`,
    events: [first, next, repeat].sort((a, b) => a.timeNs - b.timeNs),
  };
}

export class Repeats {
  readonly #current = new Map<string, Deliveries>();
  readonly #all: Deliveries[] = [];
  /** By the index after which they occurred. */
  readonly #repeats = new Map<number, LogEvent[]>();

  observe(event: LogEvent): Repeat | undefined {
    const { ev, node, index, isEffect, message } = event;
    if (isEffect || message) return undefined;
    if (ev === 'started' || ev === 'snapshotInstalled') {
      const fresh = startingAt(Number(index ?? 0));
      this.#current.set(node, fresh);
      this.#all.push(fresh);
    }
    const own = this.#current.get(node);
    if (own === undefined) return undefined;
    if (ev === 'apply') return this.#applied(own, event);
    return ev === 'commandRepeated' ? this.#repeated(own, event) : undefined;
  }

  #applied(own: Deliveries, event: LogEvent): Repeat | undefined {
    const { position } = own;
    own.position = Number(event.index);
    own.commands.set(event.value, event);
    if (own.position === position + 1) own.next.set(position, event);
    return this.#repeats
      .get(position)
      ?.map((repeat) => refutation(own, position, repeat))
      .find(Boolean);
  }

  #repeated(own: Deliveries, event: LogEvent): Repeat {
    const { position } = own;
    getOrCreate(own.repeats, position, () => new Set()).add(event.value);
    getOrCreate(this.#repeats, position, () => []).push(event);
    const first = own.commands.get(event.value);
    return (
      this.#all.map((other) => refutation(other, position, event)).find(Boolean) ?? {
        name: appliedOnce,
        explanation: `${event.node} was given ${event.value} twice, or after a later command of its client`,
        events: first ? [first, event] : [event],
        safeDesign: 'a proposer that retries may commit a command twice, and sessions skip it',
      }
    );
  }
}
