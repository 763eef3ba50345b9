import assert from 'node:assert/strict';
import { maelstromWorkloads } from '#src/maelstrom/workloads/index';
import { buildSpec } from '#src/run/spec/build-spec';

describe('the key options of Maelstrom workloads', () => {
  for (const [name, option, fallback, max] of [
    ['lin-kv', 'activeKeys', 5, 10_000],
    ['lin-kv', 'operationsPerKey', 150, 1_000_000],
    ['kafka', 'activeKeys', 5, 10_000],
    ['kafka', 'writesPerKey', 16, 1_000_000],
    ['txn-list-append', 'writesPerKey', 16, 10_000],
  ]) {
    it(`${name} has its own default and limit for ${option}`, () => {
      const { options } = maelstromWorkloads.get(name);
      assert.equal(options.parse({})[option], fallback);
      const accepted = [0, 1, max, max + 1].map((n) => options.safeParse({ [option]: n }).success);
      assert.deepEqual(accepted, [false, true, true, false]);
    });
  }
});

describe('a membership change of Maelstrom nodes', () => {
  it('is refused with the kind of node that has one', () => {
    for (const durable of [false, true]) {
      const systemOptions = { bin: 'examples/maelstrom/echo.js', durable };
      const request = { system: 'maelstrom', systemOptions, nemesis: ['membership'] };
      assert.throws(() => buildSpec(request, 1), /next: for membership, write a stepped node/);
    }
  });
});
