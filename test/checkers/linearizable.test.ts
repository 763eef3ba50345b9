import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import type { CheckResult } from '#checkers/checker';
import {
  type LinearizableEvidence,
  linearizable,
  linearizableModels,
} from '#checkers/linearizable/linearizable';
import { BadInput } from '#packages/core/errors';
import type { Operation } from '#packages/core/history/operation';

type Line = Pick<Operation, 'type' | 'process' | 'f' | 'value'> & { readonly key?: string };

/** A history with events 1 ms apart. */
const history = (lines: readonly Line[]): Operation[] =>
  lines.map((line, index) => ({ ...line, index, time: (index + 1) * 1e6 }));

const line = (
  process: number,
  type: Operation['type'],
  f: string,
  value: unknown,
  key = 'k3',
): Line => ({ process, type, f, value, key });

/** An invocation immediately followed by its completion. */
const call = (
  process: number,
  f: string,
  argument: unknown,
  returned: unknown = argument,
): Line[] => [line(process, 'invoke', f, argument), line(process, 'ok', f, returned)];

function check(lines: readonly Line[], model = 'cas-register', init?: unknown): CheckResult {
  const checker = linearizable({ model, ...(init === undefined ? {} : { init }) });
  const result = checker.check({ history: history(lines), timeLimitMs: 10_000 });
  assert.ok(!(result instanceof Promise));
  return result;
}

describe('linearizable', () => {
  it('accepts reads of the initial value, the latest write or either concurrent write', () => {
    const result = check([
      ...call(0, 'read', null, null),
      line(1, 'invoke', 'write', 1),
      line(2, 'invoke', 'write', 2),
      line(2, 'ok', 'write', 2),
      line(1, 'ok', 'write', 1),
      ...call(0, 'read', null, 2),
      ...call(0, 'cas', [2, 3]),
      ...call(0, 'read', null, 3),
    ]);
    assert.equal(result.valid, true);
    assert.deepEqual(result.anomalies, undefined);
    assert.equal(result['checkedOperations'], 6);
  });

  it('explains a stale read by the two writes that matter', () => {
    const result = check([
      ...call(0, 'write', 5),
      ...call(1, 'read', null, 5),
      ...call(0, 'write', 7),
      ...call(1, 'read', null, 7),
      ...call(2, 'write', 9),
      ...call(4, 'read', null, 7),
      ...call(0, 'write', 11),
    ]);
    assert.equal(result.valid, false);
    const [anomaly] = result.anomalies ?? [];
    assert.equal(anomaly?.name, 'nonlinearizable');
    assert.deepEqual(
      anomaly.operations.map((op) => op.index),
      [4, 5, 8, 9, 10, 11],
    );
    assert.equal(anomaly.impossible, 11);
    assert.equal(
      anomaly.explanation,
      [
        'key "k3" is not linearizable: read → 7 by process 4 (from 11.000 ms to 12.000 ms) has no valid linearization point.',
        'Without that read, the rest is linearizable.',
        'Given only these operations, the state at that point must have been 9:',
        '  write 7 by process 0, from 5.000 ms to 6.000 ms: completed before that was invoked',
        '  write 9 by process 2, from 9.000 ms to 10.000 ms: completed before that was invoked',
        '  read → 7 by process 4, from 11.000 ms to 12.000 ms: cannot be linearized',
        'Over all keys, these models still hold: sequential consistency, causal consistency, read your writes, monotonic reads, monotonic writes; inconclusive: eventual agreement.',
      ].join('\n'),
    );
  });

  it('blames the read that came too early, and not those that it contradicts', () => {
    const seen: LinearizableEvidence[] = [];
    const checker = linearizable({ model: 'register', onChecked: (checked) => seen.push(checked) });
    const lines = history([
      ...call(0, 'write', 3),
      line(1, 'invoke', 'write', 7),
      ...call(2, 'read', null, 7),
      ...call(3, 'read', null, 3),
      ...call(2, 'read', null, 3),
      line(1, 'ok', 'write', 7),
      ...call(3, 'read', null, 7),
    ]);
    const result = checker.check({ history: lines, timeLimitMs: 20_000 }) as CheckResult;
    const [anomaly] = result.anomalies ?? [];
    assert.equal(anomaly?.impossible, 4);
    assert.match(
      anomaly.explanation,
      /^.*read → 7 by process 2.*\nWithout that read, the rest is linearizable\./,
    );
    assert.match(anomaly.explanation, /read → 3 by process .*was invoked after that completed/);
    // The visualization highlights the same operation as the explanation.
    const [part] = seen[0]?.result.partitions ?? [];
    assert.equal(part?.verdict === 'illegal' && part.blocked.id, 3);
  });

  it('blames several operations if no single one explains the violation', () => {
    const result = check([
      ...call(0, 'write', 1),
      ...call(1, 'read', null, 8),
      ...call(1, 'read', null, 9),
    ]);
    const { explanation = '' } = result.anomalies?.[0] ?? {};
    assert.match(
      explanation,
      /Without that read and read → [89] by process 1 .*, the rest is linearizable/,
    );
  });

  it('explains a read of a value that was never written', () => {
    const result = check([...call(0, 'write', 1), ...call(1, 'read', null, 8)]);
    assert.equal(result.anomalies?.[0]?.operations.length, 2);
    // The witness omits the write of 1, so the explanation must not state the register's value.
    assert.doesNotMatch(result.anomalies[0].explanation, /held/);
    assert.match(result.anomalies[0].explanation, /No operation invoked before it completed/);
  });

  it('lets an indeterminate write take effect late or never', () => {
    const lost = [line(1, 'invoke', 'write', 1), line(1, 'info', 'write', 1)];
    const reads = (...values: unknown[]) => values.flatMap((v) => call(0, 'read', null, v));
    assert.equal(check([...lost, ...reads(null, null)]).valid, true);
    assert.equal(check([...lost, ...reads(null, 1, 1)]).valid, true);
    assert.equal(check([...lost.slice(0, 1), ...reads(null, 1, 1)]).valid, true);
    assert.equal(check([...lost, ...reads(1, null)]).valid, false);
  });

  it('ignores failed operations and reads without a value', () => {
    const result = check([
      line(1, 'invoke', 'write', 1),
      line(1, 'fail', 'write', 1),
      line(2, 'invoke', 'read', null),
      line(2, 'info', 'read', null),
      line(0, 'invoke', 'read', null),
      line(0, 'ok', 'read', undefined),
      ...call(0, 'read', null, null),
      line(3, 'invoke', 'read', null),
    ]);
    assert.equal(result.valid, true);
    assert.equal(result['checkedOperations'], 1);
    assert.equal(result['readsThatLearntNothing'], 1);
    const seen = check([
      line(1, 'invoke', 'write', 1),
      line(1, 'fail', 'write', 1),
      ...call(0, 'read', null, 1),
    ]);
    assert.equal(seen.valid, false, 'a failed write was read');
  });

  it('treats a nil read as an absent register, whatever the initial value', () => {
    const lines = [...call(0, 'write', 1), ...call(0, 'read', null, null)];
    assert.equal(check(lines).valid, false);
    assert.equal(check(lines, 'cas-register', 0).valid, false);
    assert.equal(check(call(0, 'read', null, 0), 'cas-register', 0).valid, true);
    assert.equal(check(call(0, 'read', null, 1), 'cas-register', 0).valid, false);
  });

  it('checks keys independently and counts them', () => {
    const result = check([
      line(0, 'invoke', 'write', 1, 'a'),
      line(0, 'ok', 'write', 1, 'a'),
      line(0, 'invoke', 'read', null, 'b'),
      line(0, 'ok', 'read', null, 'b'),
      line(0, 'invoke', 'read', null, 'a'),
      line(0, 'ok', 'read', null, 'a'),
    ]);
    assert.equal(result.valid, false);
    assert.equal(result.reason, '1 of 2 keys is not linearizable');
    assert.match(result.anomalies?.[0]?.explanation ?? '', /^key "a" is not linearizable/);
  });

  it('checks multi-register transactions', () => {
    const txn = (process: number, argument: unknown, returned: unknown = argument) =>
      call(process, 'txn', argument, returned);
    const init = { x: 0, y: 0 };
    const write = txn(0, [
      ['write', 'x', 1],
      ['write', 'y', 1],
    ]);
    const read = (x: number, y: number) =>
      txn(
        1,
        [
          ['read', 'x', null],
          ['r', 'y', null],
        ],
        [
          ['read', 'x', x],
          ['r', 'y', y],
        ],
      );
    assert.equal(
      check([...read(0, 0), ...write, ...read(1, 1)], 'multi-register', init).valid,
      true,
    );
    assert.equal(check([...write, ...read(1, 0)], 'multi-register', init).valid, false);
  });

  it('checks string key-value stores', () => {
    const lines = [
      ...call(0, 'put', 'a'),
      ...call(0, 'append', 'b'),
      ...call(0, 'cas', ['ab', 'c']),
      ...call(0, 'get', null, 'c'),
    ];
    assert.equal(check(lines, 'kv').valid, true);
    assert.equal(check([...lines, ...call(0, 'get', null, 'ab')], 'kv').valid, false);
  });

  it('is inconclusive at the time limit, and reports its progress', () => {
    // Thousands of concurrent writes make the search slow to refute this history.
    const writes = Array.from({ length: 4000 }, (_, i) => line(i, 'invoke', 'write', i % 7));
    const reads = Array.from({ length: 300 }, (_, i) => call(5000, 'read', null, (i * i) % 7));
    const never = call(5000, 'read', null, 'nothing wrote this');
    const checker = linearizable({ model: 'kv' });
    const texts = [...writes, ...reads.flat(), ...never].map((one) => ({
      ...one,
      f: one.f === 'write' ? 'append' : 'get',
      value:
        one.value === null || one.value === undefined ? one.value : `${JSON.stringify(one.value)},`,
    }));
    const result = checker.check({ history: history(texts), timeLimitMs: 50 });
    assert.ok(!(result instanceof Promise));
    assert.notEqual(result.valid, true);
    if (result.valid === 'unknown') assert.match(result.reason ?? '', /0 of 1 keys checked/);
  });

  it('rejects unknown models, invalid initial values and unsupported operations', () => {
    assert.throws(() => linearizable({ model: 'deque' }), BadInput);
    assert.throws(() => linearizable({ model: 'multi-register', init: 3 }), BadInput);
    assert.throws(() => linearizable({ model: 'kv', init: 3 }), BadInput);
    assert.throws(() => check(call(0, 'enqueue', 1)), /operation 0: enqueue 1 .* Allowed: read/);
    assert.throws(() => check(call(0, 'cas', [1, 2]), 'register'), BadInput);
    assert.throws(() => check(call(0, 'put', 3), 'kv'), /3 is not a text/);
    assert.deepEqual(
      [...linearizableModels.keys()],
      'register cas-register multi-register kv set counter queue stack mutex store'.split(' '),
    );
  });
});

/** A concurrent history of a correct register, with some indeterminate outcomes. */
const recorded = fc
  .array(fc.record({ process: fc.nat(3), dice: fc.nat(5), value: fc.nat(3), from: fc.nat(3) }), {
    minLength: 8,
    maxLength: 60,
  })
  .map((steps): Line[] => {
    const lines: Line[] = [];
    const open = new Map<number, Line>();
    let held: unknown = null;
    let retired = 0;
    for (const { process, dice, value, from } of steps) {
      const client = open.get(process);
      if (client === undefined) {
        const f = dice < 3 ? 'read' : dice === 3 ? 'cas' : 'write';
        const argument = f === 'read' ? null : f === 'cas' ? [from, value] : value;
        const invoke = line(process + 4 * retired, 'invoke', f, argument);
        open.set(process, invoke);
        lines.push(invoke);
        continue;
      }
      open.delete(process);
      const cas = Array.isArray(client.value) ? client.value : undefined;
      if (cas !== undefined && cas[0] !== held) {
        lines.push({ ...client, type: 'fail' });
        continue;
      }
      if (client.f !== 'read') held = cas === undefined ? client.value : cas[1];
      const isLost = dice === 0 && client.f !== 'read';
      if (isLost) retired += 1;
      lines.push({
        ...client,
        type: isLost ? 'info' : 'ok',
        value: client.f === 'read' ? held : client.value,
      });
    }
    return lines;
  });

describe('linearizability of simulated register histories', () => {
  it('accepts every correct history', async () => {
    await fc.assert(
      fc.property(recorded, (lines) => {
        const { valid, provesNothing } = check(unique(lines));
        return valid === true || provesNothing === true;
      }),
      {
        numRuns: 500,
      },
    );
  });

  it('is invariant under irrelevant changes, and its witness is itself a violation', async () => {
    const changed = fc.tuple(recorded, fc.nat(), fc.nat(3)).map(([lines, at, value]) => {
      const reads = lines.filter((one) => one.f === 'read' && one.type === 'ok');
      const wrong = reads[at % Math.max(1, reads.length)];
      return unique(lines.map((one) => (one === wrong ? { ...one, value } : one)));
    });
    let violations = 0;
    const property = fc.property(changed, (lines) => {
      const result = check(lines);
      const renamed = lines.map((one) => ({ ...one, process: Number(one.process) * 10 + 3 }));
      assert.equal(check(renamed).valid, result.valid, 'other process numbers');
      if (result.valid !== false) return;
      violations += 1;
      const named = new Set(result.anomalies?.[0]?.operations.map((op) => op.index));
      // The witness must be non-linearizable on its own.
      const evidence = lines.filter((_, index) => named.has(index));
      assert.equal(check(evidence).valid, false, 'the evidence alone');
    });
    await fc.assert(property, { numRuns: 500 });
    assert.ok(violations > 50, `${violations} violations`);
  });
});

/** Gives a process a new ID after each indeterminate operation. */
function unique(lines: readonly Line[]): Line[] {
  const current = new Map<number, number>();
  let next = 1000;
  return lines.map((one) => {
    const process = Number(one.process);
    const known = current.get(process);
    const number = known ?? process;
    if (one.type === 'info') {
      current.set(process, next);
      next += 1;
    }
    return { ...one, process: number };
  });
}
