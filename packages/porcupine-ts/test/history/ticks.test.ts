import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { checkAllowingTies } from '../../src/cli/judge.ts';
import { subject } from '../../src/cli/subjects.ts';
import { parseHistory, validateHistory } from '../../src/history/index.ts';

/** A register operation, with the clock ticks of its call and return. */
interface TimedOperation {
  readonly process: number;
  readonly call: number;
  readonly end: number;
  readonly wrote?: number;
  readonly read?: number | null;
}

/**
 * Brute force: is there a legal order that respects tick order and each process's program order?
 */
function isLinearizable(left: readonly TimedOperation[], value: number | null = null): boolean {
  if (left.length === 0) return true;
  return left.some((op, i) => {
    const others = left.filter((other) => other !== op);
    const comesLater = others.some(
      (other) => other.end < op.call || (other.process === op.process && left.indexOf(other) < i),
    );
    if (comesLater || (op.read !== undefined && op.read !== value)) return false;
    return isLinearizable(others, op.wrote ?? value);
  });
}

/** Sequential operations of three processes, on a very coarse clock. */
const steps = fc.array(
  fc.record({
    process: fc.nat({ max: 2 }),
    wait: fc.nat({ max: 1 }),
    takes: fc.nat({ max: 2 }),
    write: fc.boolean(),
    value: fc.nat({ max: 3 }),
  }),
  { maxLength: 6 },
);

const histories = steps.map((all) => {
  const free = [1, 1, 1];
  return all.map(({ process, wait, takes, write, value }): TimedOperation => {
    const call = (free[process] as number) + wait;
    free[process] = call + takes;
    const found = value === 0 ? null : value;
    return { process, call, end: call + takes, ...(write ? { wrote: value } : { read: found }) };
  });
});

/** The events as JSON lines sorted by time. Ties preserve each process's order. */
function linesOf(operations: readonly TimedOperation[]): string {
  const events = operations.flatMap(({ process, call, end, wrote, read }) => {
    const f = wrote === undefined ? 'read' : 'write';
    return [
      { time: call, process, type: 'invoke', f, value: wrote ?? null },
      { time: end, process, type: 'ok', f, value: wrote ?? read },
    ];
  });
  return events
    .toSorted((a, b) => a.time - b.time)
    .map((event) => `${JSON.stringify(event)}\n`)
    .join('');
}

describe('equal timestamps', () => {
  it('give the brute-force verdict, or unknown', async () => {
    const seen = { true: 0, false: 0, unknown: 0 };
    await fc.assert(
      fc.property(histories, (operations) => {
        const read = parseHistory(linesOf(operations), { format: 'jsonl' });
        validateHistory(read.history, read);
        const { verdict, reason } = checkAllowingTies(subject('register', undefined), read, 60_000);
        if (verdict === 'unknown') {
          if (reason?.startsWith('the clock') === true) seen.unknown += 1;
          return;
        }
        const isRight = isLinearizable(operations);
        seen[`${isRight}`] += 1;
        assert.equal(verdict, isRight ? 'ok' : 'illegal');
      }),
      { numRuns: 5000 },
    );
    assert.ok(seen.true > 100 && seen.false > 100, JSON.stringify(seen));
    // Few histories are inconclusive.
    assert.ok(seen.unknown < 50, JSON.stringify(seen));
  });

  it('are ignored if events have an index, or all times are 0', () => {
    const line = (index: number | undefined, time: number, type: string, process: number) =>
      `${JSON.stringify({ index, time, type, process, f: 'read' })}\n`;
    const order = (text: string) =>
      parseHistory(text, { format: 'jsonl' }).history.map(({ type }) => type);
    const text = (first: number | undefined, time: number) =>
      line(first, time, 'invoke', 0) +
      line(first === undefined ? first : 1, time, 'ok', 0) +
      line(first === undefined ? first : 2, time, 'invoke', 1);
    assert.deepEqual(order(text(0, 7)), ['invoke', 'ok', 'invoke']);
    assert.deepEqual(order(text(undefined, 0)), ['invoke', 'ok', 'invoke']);
    assert.deepEqual(order(text(undefined, 7)), ['invoke', 'invoke', 'ok']);
  });
});
