import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { type Harm, hasQuorum, healthyNodes } from '#nemesis/schedule/harm';
import { resolveTarget } from '#nemesis/schedule/targets';
import { majorityOf } from '#packages/core/quorum';
import { stream } from '#packages/core/random/random';

const nodeNames = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);

/** An arbitrary cluster with crashed nodes, paused nodes and blocked links. */
const anyCluster = fc.integer({ min: 1, max: 7 }).chain((count) => {
  const node = fc.constantFrom(...nodeNames(count));
  const harm: fc.Arbitrary<Harm> = fc.oneof(
    fc.record({ kind: fc.constantFrom('down' as const, 'paused' as const), node }),
    fc.record({ kind: fc.constant('cut' as const), from: node, to: node }),
  );
  return fc.record({
    nodes: fc.constant(nodeNames(count)),
    harms: fc.array(harm, { maxLength: 8 }),
    seed: fc.integer(),
  });
});

/** Brute-force oracle: the size of the largest healthy subset. */
function largestGroup(nodes: readonly string[], harms: readonly Harm[]): number {
  const isHealthy = (group: readonly string[]) =>
    harms.every((harm) =>
      harm.kind === 'cut'
        ? harm.from === harm.to || !group.includes(harm.from) || !group.includes(harm.to)
        : !group.includes(harm.node),
    );
  const groups = Array.from({ length: 2 ** nodes.length }, (_, bits) =>
    nodes.filter((_, i) => (bits & (1 << i)) !== 0),
  );
  return Math.max(...groups.filter(isHealthy).map(({ length }) => length));
}

describe('targets under active faults', () => {
  it('healthyNodes is the largest fully connected group of running nodes', async () => {
    await fc.assert(
      fc.property(anyCluster, ({ nodes, harms }) => {
        const healthy = healthyNodes(nodes, harms);
        assert.equal(healthy.length, largestGroup(nodes, harms));
        assert.equal(largestGroup(healthy, harms), healthy.length, 'the returned group is healthy');
      }),
    );
  });

  it('quorum-safe always preserves quorum, and resolves whenever a node can be spared', async () => {
    await fc.assert(
      fc.property(anyCluster, ({ nodes, harms, seed }) => {
        const about = { nodes, leaders: [], harms };
        const found = resolveTarget('quorum-safe', about, stream(seed, 'target'));
        const spare = healthyNodes(nodes, harms).length - majorityOf(nodes.length);
        assert.equal(found.kind, spare > 0 ? 'resolved' : 'skipped');
        if (found.kind === 'skipped') return;
        const down = found.nodes.map((node): Harm => ({ kind: 'down', node }));
        assert.ok(hasQuorum(nodes, [...harms, ...down]));
      }),
    );
  });

  it('quorum-losing breaks quorum with as few nodes as possible', async () => {
    await fc.assert(
      fc.property(anyCluster, ({ nodes, harms, seed }) => {
        const about = { nodes, leaders: [], harms };
        const found = resolveTarget('quorum-losing', about, stream(seed, 'target'));
        assert.equal(found.kind, hasQuorum(nodes, harms) ? 'resolved' : 'skipped');
        if (found.kind === 'skipped') return;
        const down = found.nodes.map((node): Harm => ({ kind: 'down', node }));
        // With blocked links, another connected group of the same size may survive.
        const onlyDown = harms.every(({ kind }) => kind !== 'cut');
        if (onlyDown) assert.ok(!hasQuorum(nodes, [...harms, ...down]));
        if (onlyDown) assert.ok(hasQuorum(nodes, [...harms, ...down.slice(1)]));
      }),
    );
  });

  it('random targets prefer running nodes', () => {
    const harms: Harm[] = [
      { kind: 'down', node: 'n1' },
      { kind: 'paused', node: 'n2' },
    ];
    for (let seed = 0; seed < 50; seed += 1) {
      const of = (target: string, nodes: readonly string[]) => {
        const found = resolveTarget(target, { nodes, leaders: ['n9'], harms }, stream(seed, 't'));
        return found.kind === 'resolved' ? found.nodes : [];
      };
      assert.deepEqual(of('one', ['n1', 'n2', 'n3']), ['n3']);
      assert.deepEqual(of('follower', ['n1', 'n3', 'n9']), ['n3']);
      assert.ok(!of('minority', nodeNames(5)).some((node) => node === 'n1' || node === 'n2'));
      assert.equal(of('one', ['n1', 'n2']).length, 1);
    }
  });
});
