import assert from 'node:assert/strict';
import { bank } from '#checkers/bank/bank';
import type { CheckResult } from '#checkers/checker';
import type { History, Operation } from '#packages/core/history/operation';
import { pick, stream } from '#packages/core/random/random';
import { planted, plants } from './plants.ts';
import { validHistory, workloadNamed } from './valid.ts';

const fuzz = process.env['DISSENT_FUZZ'];
const names = ['bank', 'multi-register', 'long-fork', 'monotonic', 'causal', 'log'];

async function check(name: string, history: History): Promise<CheckResult> {
  const [checker] = workloadNamed(name).checkers;
  if (checker === undefined) throw new Error(`${name} has no checker`);
  return checker.check({ history, timeLimitMs: 600_000 });
}

const shape = { operations: 1000, concurrency: 8, troubleOneIn: 15 };

for (const name of names) {
  describe(`the checker of the workload ${name}`, function () {
    this.timeout(0);

    it('accepts valid histories', async () => {
      const histories = fuzz === undefined ? 40 : 10_000;
      let vacuous = 0;
      for (let seed = 0; seed < histories; seed += 1) {
        const random = stream(seed, name);
        const history = validHistory(name, random, {
          operations: 10 + random.below(150),
          concurrency: 1 + random.below(10),
          troubleOneIn: random.below(12),
        });
        const result = await check(name, history);
        // At high failure rates, a short history may have no successful operation.
        if (result.provesNothing === true) vacuous += 1;
        else assert.equal(result.valid, true, `seed ${seed}: ${JSON.stringify(result)}`);
      }
      assert.ok(vacuous < histories / 5, `${vacuous} vacuous histories`);
    });

    const lengths = fuzz === undefined ? [1000] : [1000, 10_000, 100_000];
    for (const operations of plants[name] === undefined ? [] : lengths) {
      it(`detects and names each injected anomaly among ${operations} operations`, async () => {
        const random = stream(operations, name);
        // Each indeterminate outcome adds a process, and the causal checker is O(operations ×
        // processes).
        const troubleOneIn = operations > 10_000 && name === 'causal' ? 500 : shape.troubleOneIn;
        const base = validHistory(name, random, { ...shape, operations, troubleOneIn });
        assert.equal((await check(name, base)).valid, true);
        for (const [number, plant] of (plants[name] ?? []).entries()) {
          const result = await check(name, planted(base, plant, random, number));
          assert.equal(result.valid, false, plant.name);
          const counts = Object.keys(result['anomalyCounts'] as object);
          assert.ok(counts.includes(plant.name), `${plant.name} is not in ${counts.join()}`);
          for (const anomaly of result.anomalies ?? []) {
            assert.ok(anomaly.explanation.length > 20);
            assert.ok(
              anomaly.operations.every(({ process }) => Number(process) >= 1_000_000),
              `${plant.name}: ${anomaly.explanation}`,
            );
          }
        }
      });
    }
  });
}

describe('the checker of the workload bank', function () {
  this.timeout(0);
  const initial = Object.fromEntries(Array.from({ length: 8 }, (_, i) => [`a${i}`, 10]));
  type Balances = Record<string, number | undefined>;
  const mutations: Readonly<Record<string, (balances: Balances) => Balances>> = {
    'wrong-total': (b) => ({ ...b, a0: (b['a0'] ?? 0) + 1 }),
    'unexpected-account': (b) => ({ ...b, stranger: 1 }),
    'missing-balance': (b) =>
      Object.fromEntries(Object.entries(b).filter(([, balance]) => balance === 0)),
    'negative-balance': (b) => ({ ...b, a1: -1, a2: (b['a2'] ?? 0) + (b['a1'] ?? 0) + 1 }),
    'impossible-balance': (b) => ({ ...b, a1: (b['a1'] ?? 0) - 1e6, a2: (b['a2'] ?? 0) + 1e6 }),
  };

  for (const operations of fuzz === undefined ? [1000] : [1000, 10_000, 100_000]) {
    it(`detects and names each injected anomaly among ${operations} operations`, () => {
      const random = stream(operations, 'bank');
      const base = validHistory('bank', random, { ...shape, operations });
      for (const [name, change] of Object.entries(mutations)) {
        const reads = base.filter((op) => op.f === 'read' && op.type === 'ok');
        const read = pick(random, reads);
        const mutated = base.map(
          (op): Operation => (op === read ? { ...op, value: change(op.value as Balances) } : op),
        );
        const negativeBalances = name === 'impossible-balance';
        const checker = bank({ initial, negativeBalances });
        const result = checker.check({ history: mutated, timeLimitMs: 60_000 }) as CheckResult;
        assert.equal(result.valid, false);
        assert.ok(name in (result['anomalyCounts'] as object), name);
        assert.ok(
          result.anomalies?.every(({ operations: all }) =>
            all.includes(mutated[read.index] as Operation),
          ),
        );
      }
    });
  }

  it('infers the total by default, and accepts negative balances only if allowed', () => {
    const history = validHistory('bank', stream(1, 'loan'), {
      ...shape,
      options: { negativeBalances: true },
    });
    const verdictWith = (options: object) =>
      (bank(options).check({ history, timeLimitMs: 60_000 }) as CheckResult).valid;
    assert.equal(verdictWith({ negativeBalances: true }), true);
    assert.equal(verdictWith({ negativeBalances: true, initial }), true);
    assert.equal(verdictWith({}), false);
    assert.equal(verdictWith({ negativeBalances: true, total: 81 }), false);
  });
});
