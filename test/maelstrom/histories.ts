/** Builders of small random histories. */

import type { History, Operation } from '#packages/core/history/operation';
import type { Random } from '#packages/core/random/random';

type Line = Omit<Operation, 'index' | 'time'>;

/** Assigns indices, and times 1 ms apart. */
export const historyOf = (lines: readonly Line[]): History =>
  lines.map((line, index) => ({ ...line, index, time: index * 1e6 }));

export const phase = (value: string): Line => ({
  process: 'nemesis',
  type: 'info',
  f: 'phase',
  value,
});

/** Randomly interleaves operations on three processes. Each is [f, argument, outcome, result]. */
export function interleaved(
  random: Random,
  operations: readonly (readonly [
    f: string,
    argument: unknown,
    type: Line['type'],
    result: unknown,
  ])[],
): Line[] {
  const lines: Line[] = [];
  const open = new Map<number, Line>();
  const end = (process: number): void => {
    const line = open.get(process);
    if (line !== undefined) lines.push(line);
    open.delete(process);
  };
  for (const [f, argument, type, result] of operations) {
    const process = random.below(3);
    end(process);
    lines.push({ process, type: 'invoke', f, value: argument });
    open.set(process, { process, type, f, value: result });
    if (random.below(2) === 0) end(random.below(3));
  }
  for (const process of [0, 1, 2]) end(process);
  return lines;
}
