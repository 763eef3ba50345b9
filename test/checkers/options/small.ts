/** Small concurrent histories with random results, which may or may not be valid. */

import type { Completion, History, Invocation, Operation } from '#packages/core/history/operation';
import { pick, type Random } from '#packages/core/random/random';

/** An invocation, and its result if it succeeds. */
export interface Drawn {
  readonly op: Invocation;
  readonly answer: unknown;
}

/** One in `troubleOneIn` operations fails, is indeterminate or stays pending. */
export function smallHistory(
  random: Random,
  {
    operations,
    processes,
    troubleOneIn,
  }: { readonly operations: number; readonly processes: number; readonly troubleOneIn: number },
  draw: () => Drawn,
): History {
  const lines: Operation[] = [];
  const write = (
    type: Operation['type'],
    process: number,
    op: Invocation,
    value: unknown,
  ): void => {
    const index = lines.length;
    lines.push({ ...op, index, time: index * 1000, type, process, value });
  };
  const open = new Map<number, Drawn>();
  const names = Array.from({ length: processes }, (_, i) => i);
  let invoked = 0;
  while (invoked < operations || open.size > 0) {
    const at = random.below(processes);
    const process = names[at] as number;
    const drawn = open.get(process);
    if (drawn === undefined) {
      if (invoked >= operations) continue;
      invoked += 1;
      const next = draw();
      open.set(process, next);
      write('invoke', process, next.op, next.op.value);
      continue;
    }
    open.delete(process);
    const fate: Completion['type'] | 'never' =
      random.below(troubleOneIn) > 0 ? 'ok' : pick(random, ['fail', 'info', 'never'] as const);
    if (fate !== 'never')
      write(fate, process, drawn.op, fate === 'ok' ? drawn.answer : drawn.op.value);
    // After an indeterminate outcome, the client continues under a new process ID.
    if (fate === 'info' || fate === 'never') names[at] = process + processes;
  }
  return lines;
}

export const formatHistory = (history: History): string =>
  history
    .map(
      ({ index, type, process, f, key, value }) =>
        `${index} ${process} ${type} ${f} ${key ?? ''} ${JSON.stringify(value)}`,
    )
    .join('\n');
