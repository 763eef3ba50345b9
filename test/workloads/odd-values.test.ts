/**
 * Long, empty and non-ASCII values are encoded for the system and decoded for the checkers. They
 * expose bugs that integers do not.
 */

import assert from 'node:assert/strict';
import type { Call } from '#packages/core/client/connection';
import type { Invocation } from '#packages/core/history/operation';
import type { ClientResponse } from '#packages/core/kv/command';
import { createKv } from '#packages/core/kv/kv';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { buildSpec } from '#src/run/spec/build-spec';
import { workloads } from '#workloads/index';
import { withOddValues } from '#workloads/odd-values';
import type { Workload } from '#workloads/workload';

function oddWorkload(name: string): Workload {
  const kind = workloads.get(name);
  assert.ok(kind);
  return withOddValues(kind.create(kind.options.parse({}), { concurrency: 2, nodes: ['n1'] }));
}

/** Writes and reads back the values, passing each serialized request through `transport`. */
function readBack(values: readonly unknown[], transport: (text: string) => string): unknown[] {
  const workload = oddWorkload('register');
  const store = createKv();
  const execute = (call: Call): ClientResponse => {
    const sent = JSON.parse(transport(JSON.stringify(call)));
    return call.f === 'read' ? store.query(sent) : store.apply(sent);
  };
  return values.map((value) => {
    execute(workload.call({ f: 'write', key: 'k', value }));
    const read = { f: 'read', key: 'k', value: null };
    const answer = execute(workload.call(read));
    assert.equal(answer.kind, 'ok');
    const completion = workload.completion(read, { kind: 'ok', result: answer.result });
    return 'value' in completion ? completion.value : undefined;
  });
}

const numbers = Array.from({ length: 60 }, (_, n) => n);

describe('odd values', () => {
  it('round-trip', () => {
    const all = [...numbers, null, 'text', '', true, 1.5];
    assert.deepEqual(
      readBack(all, (text) => text),
      all,
    );
  });

  it('preserve object equality regardless of field order', () => {
    const [workload, store] = [oddWorkload('register'), createKv()];
    const execute = (op: Invocation) => store.apply(JSON.parse(JSON.stringify(workload.call(op))));
    execute({ f: 'write', key: 'k', value: { n: 1, of: [1, 2] } });
    const answer = execute({ f: 'cas', key: 'k', value: [{ of: [1, 2], n: 1 }, 2] });
    assert.deepEqual(answer, { kind: 'ok', result: true });
  });

  it('include Unicode, control characters, long strings and unusual keys', () => {
    const workload = oddWorkload('register');
    const sent = numbers.map((value) =>
      JSON.stringify(workload.call({ f: 'write', key: `k${value}`, value })),
    );
    for (const kind of [/你好/, /\\u0000/, /x{1000}/, /__proto__/, /"":null/, / \\n\\t/]) {
      assert.ok(
        sent.some((text) => kind.test(text)),
        String(kind),
      );
    }
  });

  it('expose a system that supports only Latin-1', () => {
    const latin = (text: string): string => text.replaceAll(/[^\x20-\xff]/g, '?');
    assert.notDeepEqual(readBack(numbers, latin), numbers);
  });

  for (const workload of ['register', 'list-append', 'bank', 'set', 'lock', 'store']) {
    it(`${workload} still passes on Raft`, async () => {
      const request = {
        system: 'raft',
        workload,
        oddValues: true,
        nemesis: ['kill'],
        world: 'sim',
      };
      const spec = buildSpec({ ...request, nodes: 3, time: 3 }, 4);
      const { verdict, history } = await runSimulated(spec);
      assert.deepEqual(verdict, { kind: 'passed' });
      assert.ok(history.filter(({ type }) => type === 'ok').length > 100);
    });
  }
});
