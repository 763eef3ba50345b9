import assert from 'node:assert/strict';
import { clients, limit } from '#packages/core/generator/index';
import { perfect, simulate } from '#packages/core/generator/simulate';
import { consensus } from '#workloads/consensus';

const workload = consensus.create(consensus.options.parse({ activeKeys: 2, proposalsPerKey: 3 }), {
  concurrency: 4,
  nodes: ['n1'],
});

describe('the consensus workload', () => {
  it('makes proposalsPerKey proposals per key, with unique values', () => {
    const { invocations } = simulate(limit(60, clients(workload.generator)), { answer: perfect() });
    const perKey = new Map<unknown, number>();
    const values = new Set<unknown>();
    for (const { operation } of invocations) {
      perKey.set(operation.key, (perKey.get(operation.key) ?? 0) + 1);
      values.add(operation.value);
    }
    assert.equal(values.size, 60);
    assert.ok([...perKey.values()].every((count) => count === 3));
  });

  it('records the decided value, and a timeout as indeterminate', () => {
    const op = { f: 'decide', key: 'd1', value: 5 };
    assert.deepEqual(workload.completion(op, { kind: 'ok', result: 3 }), { type: 'ok', value: 3 });
    assert.equal(workload.completion(op, { kind: 'unknown', error: 'x' }).type, 'info');
    assert.deepEqual(workload.call(op), { f: 'decide', key: 'd1', value: 5 });
  });

  it('proposes again in the final phase to learn the decisions', () => {
    const { events } = simulate(limit(60, clients(workload.generator)), { answer: perfect() });
    const history = events.map(({ operation }) => operation);
    const late = workload.finalOperations?.(history) ?? [];
    assert.equal(late.length, 4);
    const proposed = new Set(history.map(({ value }) => value));
    assert.ok(late.every(({ value }) => !proposed.has(value)));
  });
});
