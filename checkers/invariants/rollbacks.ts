/**
 * A node may install a snapshot below its applied index, if it then applies the later entries
 * again. Otherwise its state has lost them.
 */

import type { Fact } from './facts.ts';
import type { LogEvent } from './log-event.ts';

interface Rollback {
  /** The last entry that the snapshot has undone. */
  readonly applied: LogEvent;
  readonly snapshot: LogEvent;
}

export class Rollbacks {
  /** By node, until it applies an entry of that group. */
  readonly #open = new Map<string, Rollback>();

  /** Of a start or a snapshot. `highest` has the node's last applied entry of each group. */
  observe(event: LogEvent, highest: readonly Fact[]): void {
    const { node, group, index } = event;
    const applied = [...highest.map((one) => one.event), this.#open.get(node)?.applied].find(
      (one) => one && one.group === group && Number(index) < Number(one.index),
    );
    if (applied && event.ev !== 'started') this.#open.set(node, { applied, snapshot: event });
    else this.#open.delete(node);
  }

  /** The rollback whose entries this `apply` skips. */
  skippedBy({ event: { node, group, index } }: Fact): Rollback | undefined {
    const open = this.#open.get(node);
    if (open === undefined || open.applied.group !== group) return undefined;
    this.#open.delete(node);
    return Number(index) > Number(open.applied.index) ? open : undefined;
  }
}
