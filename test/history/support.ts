import * as fc from 'fast-check';
import type { Operation, OperationType } from '#packages/core/history/operation';
import { anyCodePoint } from '#test/support/unicode';

/** A partial operation; `history` fills in the remaining fields. */
export type Sketch = Partial<Operation> & { readonly type: OperationType };

/** Builds a history whose indices and times are positions. Default: a read by process 0. */
export const history = (...sketches: readonly Sketch[]): Operation[] =>
  sketches.map((sketch, index) => ({ index, time: index, process: 0, f: 'read', ...sketch }));

/** Values that survive a JSON round trip, so no -0. */
const json = fc.jsonValue().map((value): unknown => JSON.parse(JSON.stringify(value)));

const text = fc.string({ unit: anyCodePoint, maxLength: 8 });

/** An arbitrary well-typed operation. */
const sketch = fc.record(
  {
    type: fc.constantFrom<OperationType>('invoke', 'ok', 'fail', 'info'),
    process: fc.oneof(fc.nat(), fc.constant('nemesis' as const)),
    f: fc.oneof(fc.constantFrom('read', 'write', 'cas', 'txn'), text),
    key: fc.oneof(fc.integer(), text),
    value: json,
    error: text,
    node: fc.constantFrom('n1', 'n2'),
    step: fc.nat({ max: 1_000_000 }),
  },
  { requiredKeys: ['type', 'process', 'f', 'step'] },
);

/** Histories of well-typed operations. Invocations and completions need not pair up. */
export const anyHistory: fc.Arbitrary<readonly Operation[]> = fc.array(sketch).map((sketches) => {
  let time = 0;
  return sketches.map(({ step, ...fields }, index): Operation => {
    time += step;
    return { index, time, ...fields };
  });
});
