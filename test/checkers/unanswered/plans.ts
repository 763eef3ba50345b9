/** Request generators and reference implementations for the multi-register and store models. */

import type { Invocation } from '#packages/core/history/operation';
import { createKv } from '#packages/core/kv/kv';
import { shuffle } from '#packages/core/random/random';
import { storeWorkload } from '#workloads/store';
import type { Plan } from './simulate.ts';

type Step = readonly ['r' | 'w', string, unknown];

export interface RegistersOptions {
  readonly names: number;
  /** The maximum number of registers per transaction. */
  readonly together: number;
  /** If set, half of the writes reuse this many values. By default all values are unique. */
  readonly values?: number;
}

const stepsOf = (op: Invocation): readonly Step[] => op.value as readonly Step[];

/** Transactions on registers named r0, r1, ... */
export function registers({ names, together, values }: RegistersOptions): Plan {
  const held = new Map<string, unknown>();
  const all = Array.from({ length: names }, (_, i) => `r${i}`);
  return {
    ask(random, n) {
      const some = shuffle(random, all).slice(0, 1 + random.below(together));
      const isRead = random.below(2) === 0;
      const isMixed = random.below(3) === 0;
      const value = some.map((name, i): Step => {
        const reads = isMixed ? random.below(2) === 0 : isRead;
        if (reads) return ['r', name, null];
        const isOld = values !== undefined && random.below(2) === 0;
        return ['w', name, isOld ? -random.below(values) : n * together + i + 1];
      });
      return { f: 'txn', value };
    },
    answer: (op) => ({
      value: stepsOf(op).map(([f, name, value]) => {
        if (f === 'r') return [f, name, held.get(name) ?? null];
        held.set(name, value);
        return [f, name, value];
      }),
    }),
    changes: (op) => stepsOf(op).some(([f]) => f === 'w'),
  };
}

/** The `store` workload on a fixed number of stores. */
export function store(stores: number): Plan {
  const options = storeWorkload.options.parse({ activeKeys: stores, operationsPerKey: 1_000_000 });
  const workload = storeWorkload.create(options, { concurrency: 1, nodes: ['n1'] });
  const kv = createKv();
  let { generator } = workload;
  return {
    ask(random) {
      const next = generator.next({ random, timeNs: 0, someFree: () => 0 } as never);
      if (next.kind !== 'op' || next.planned.kind !== 'invoke') throw new Error('no operation');
      generator = next.then;
      return next.planned.op;
    },
    answer(op) {
      const call = workload.call(op);
      const isQuery = call.f === 'read' || call.f === 'read-many';
      const answer = isQuery ? kv.query(call as never) : kv.apply(call as never);
      const { value } = workload.completion(
        op,
        answer.kind === 'ok'
          ? { kind: 'ok', result: answer.result }
          : { kind: 'fail', error: `${answer.code}: ${answer.detail}` },
      );
      return { value };
    },
    changes: (op) => op.f !== 'read',
  };
}
