/** The native processes of one machine: the node's, and those of commands that run beside it. */

import type { Machine } from '../../kernel/machine.ts';
import { fail } from '../errors.ts';
import type { Task } from '../task.ts';

export class ProcessTable {
  /** Including those that have exited but were not waited for. */
  readonly tasks = new Map<number, Task>();
  #lastId: number;

  /** Machines start at different numbers, because programs seed their timeouts with their pid. */
  constructor({ key }: Machine) {
    this.#lastId = 1000 + (key % 20_000);
  }

  /** Never reused, so that a stale pid file names no other process. */
  nextId(): number {
    this.#lastId += 1;
    return this.#lastId;
  }

  /** The process with this pid or tid; 0 is the caller. */
  find(caller: Task, id: number): Task {
    if ((id | 0) === 0) return caller;
    const owner =
      this.tasks.get(id | 0) ?? this.tasks.values().find((one) => one.threads.has(id | 0));
    return owner ?? fail('ESRCH');
  }
}

const tables = new WeakMap<Machine, ProcessTable>();

export function processTableOf(machine: Machine): ProcessTable {
  if (!tables.has(machine)) tables.set(machine, new ProcessTable(machine));
  return tables.get(machine) as ProcessTable;
}

/** As for `kill` and `wait4`: a pid, 0 for the caller's group, -1 for all, or a negated group. */
export function isSelected(task: Task, selector: number, caller: Task): boolean {
  if (selector > 0) return task.pid === selector;
  return selector === -1 || task.group === (selector === 0 ? caller.group : -selector);
}
