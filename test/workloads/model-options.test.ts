import assert from 'node:assert/strict';
import type { ModelOption } from '#checkers/kind';
import { checkModels } from '#src/check/models';
import { workloads } from '#workloads/index';

/** The checker model of each workload. */
const models = {
  register: 'cas-register',
  'multi-register': 'multi-register',
  set: 'set',
  'set-full': 'set-full',
  counter: 'counter-bounds',
  queue: 'queue',
  'total-queue': 'total-queue',
  lock: 'lock',
  'unique-ids': 'unique-ids',
  monotonic: 'monotonic',
  causal: 'causal',
  'long-fork': 'long-fork',
  log: 'log',
  bank: 'bank',
};

/** The bank workload replaces `init` with `initial`, one balance for all accounts. */
const isOverridden = (name: string, option: string): boolean =>
  name === 'bank' && option === 'init';

const values: readonly unknown[] = [null, true, false, 3, 1.5, 'x', [1], {}, { t0: [[0, 'a']] }];

const settings = { concurrency: 2, nodes: ['n1'] };

describe('the options of a model', () => {
  for (const [name, model] of Object.entries(models)) {
    it(`${name} accepts and rejects the same values as ${model}`, () => {
      const workload = workloads.get(name);
      const table: Readonly<Record<string, ModelOption>> = checkModels.get(model)?.options ?? {};
      assert.ok(workload !== undefined && Object.keys(table).length > 0);
      for (const [option, { accepts }] of Object.entries(table)) {
        if (isOverridden(name, option)) continue;
        for (const value of values) {
          const chosen = workload.options.safeParse({ [option]: value });
          assert.equal(chosen.success, accepts(value), `${option} ${JSON.stringify(value)}`);
          if (chosen.success) assert.ok(workload.create(chosen.data, settings).checkers.length > 0);
        }
      }
      assert.throws(() => workload.options.parse({ noSuchOption: true }));
    });
  }
});
