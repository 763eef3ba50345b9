import assert from 'node:assert/strict';
import { enterCommandScope } from '#packages/core/command-scope';
import { stream } from '#packages/core/random/random';
import { rounds } from '#src/batch/hunt/stepped-rounds';
import { drawTest } from '#src/batch/hunt/strategies';
import { addStepped } from '#src/systems/index';

function testsOf(stepped, subject = {}) {
  using _ = enterCommandScope();
  addStepped({ name: 'steps', stepped: { command: 'x', ...stepped } }, 'x.yaml', 'x.yaml');
  const hunted = { system: 'steps', stringWorkloads: ['register'], ...subject };
  return Array.from({ length: 24 }, (_, i) => drawTest(hunted, i + 1));
}

describe('the tests of stepped nodes', () => {
  it('reorder messages, unless the node needs FIFO links', () => {
    const reorders = ({ sim }) => sim.network.transport === 'datagram';
    assert.ok(testsOf({}).some(reorders));
    assert.ok(!testsOf({ fifo: true }).some(reorders));
  });

  it('have small values, unless the user asks for large ones', () => {
    const largest = (tests) => Math.max(...tests.map((one) => one.workloadOptions.valueSize ?? 0));
    assert.equal(largest(testsOf({})), 4096);
    const fixed = { workloads: ['register'], workloadOptions: { valueSize: 9000 } };
    assert.equal(largest(testsOf({}, fixed)), 9000);
  });

  it('name their rounds, for summaries and shrinking', () => {
    const tests = testsOf({ operations: ['read', 'write', 'membership'] });
    const names = new Set(tests.flatMap(({ schedule }) => schedule.map((one) => one.sequence)));
    assert.ok(names.has('rounds') && names.has('operations-in-rounds'));
  });

  it('have rounds that connect a majority, and time out one of it only if clocks may jump', () => {
    const slotsOf = (nodes, faults) =>
      [1, 2, 3, 4].map((seed) =>
        rounds(stream(seed, 'x'), { t: 100, nodes, faults, anchor: { at: 0 }, endMs: 3000 }),
      );
    for (const size of [3, 4, 5]) {
      const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].slice(0, size);
      assert.ok(
        slotsOf(nodes, [])
          .flat()
          .every(({ fault }) => fault.kind !== 'clock'),
      );
      let timeouts = 0;
      for (const slots of slotsOf(nodes, [{ kind: 'clock' }])) {
        for (const { at, target } of slots.filter(({ fault }) => fault.offsetMs === 200)) {
          const active = slots.filter((one) => one.at <= at && at < one.at + one.for);
          const cuts = active.flatMap(({ fault }) => fault.cuts ?? []);
          const lost = new Set(cuts.filter((link) => link.includes(target)).flat());
          lost.delete(target);
          assert.ok(2 * lost.size < size);
          if (lost.size > 0) timeouts += 1;
        }
      }
      assert.ok(timeouts > 10);
    }
  });
});
