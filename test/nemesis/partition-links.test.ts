import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import {
  type Direction,
  directions,
  partitionLinks,
  type Shape,
  shapes,
} from '#nemesis/partition-links';
import type { Link } from '#nemesis/world/world';
import { stream } from '#packages/core/random/random';

const nodeNames = (count: number) => Array.from({ length: count }, (_, i) => `n${i + 1}`);

/** A star around the first node. */
const graphOf = (nodes: readonly string[]): [string, string][] =>
  nodes.slice(1).map((other) => [nodes[0] ?? '', other]);

const cutOf = (
  shape: Shape,
  direction: Direction,
  targets: readonly string[],
  nodes: readonly string[],
  seed: number,
): readonly Link[] => {
  const cuts = graphOf(nodes);
  const cut = partitionLinks(shape, {
    direction,
    targets,
    nodes,
    random: stream(seed, 'cut'),
    cuts,
  });
  assert.equal(cut.kind, 'links');
  return cut.kind === 'links' ? cut.links : [];
};

/** For each node, the nodes it can still receive from, including itself. */
const visibility = (nodes: readonly string[], links: readonly Link[]) =>
  new Map(
    nodes.map((node) => [
      node,
      nodes.filter((other) => !links.some(({ from, to }) => from === other && to === node)),
    ]),
  );

const text = (links: readonly Link[]) => links.map(({ from, to }) => `${from}->${to}`).sort();
const reversed = (links: readonly Link[]) => links.map(({ from, to }) => ({ from: to, to: from }));

/** An arbitrary cluster, target subset and seed. */
const anyCluster = (least: number) =>
  fc.integer({ min: least, max: 11 }).chain((count) =>
    fc.record({
      nodes: fc.constant(nodeNames(count)),
      targets: fc.subarray(nodeNames(count), { minLength: 1 }),
      seed: fc.integer(),
    }),
  );

describe('partition links', () => {
  it('contain no duplicates, self-loops or unknown nodes', async () => {
    await fc.assert(
      fc.property(
        anyCluster(1),
        fc.constantFrom(...shapes),
        fc.constantFrom(...directions),
        ({ nodes, targets, seed }, shape, direction) => {
          const cuts = graphOf(nodes);
          const cut = partitionLinks(shape, {
            direction,
            targets,
            nodes,
            random: stream(seed, 'cut'),
            cuts,
          });
          if (cut.kind === 'impossible') return assert.match(cut.reason, /\w/);
          assert.ok(cut.links.length > 0);
          assert.equal(new Set(text(cut.links)).size, cut.links.length);
          for (const { from, to } of cut.links) {
            assert.notEqual(from, to);
            assert.ok(nodes.includes(from) && nodes.includes(to));
          }
        },
      ),
    );
  });

  it('isolate and each: "in" is the reverse of "out", and "both" is their union', async () => {
    await fc.assert(
      fc.property(
        anyCluster(2),
        fc.constantFrom<Shape>('isolate', 'each'),
        ({ nodes, targets, seed }, shape) => {
          fc.pre(targets.length < nodes.length);
          const [both, inward, outward] = directions.map((direction) =>
            cutOf(shape, direction, targets, nodes, seed),
          );
          assert.deepEqual(text(inward ?? []), text(reversed(outward ?? [])));
          const union = new Set([...text(inward ?? []), ...text(outward ?? [])]);
          assert.deepEqual([...union].sort(), text(both ?? []));
        },
      ),
    );
  });

  it('isolate: the targets and the other nodes form two fully connected components', async () => {
    await fc.assert(
      fc.property(anyCluster(2), ({ nodes, targets, seed }) => {
        fc.pre(targets.length < nodes.length);
        const rest = nodes.filter((node) => !targets.includes(node));
        const visible = visibility(nodes, cutOf('isolate', 'both', targets, nodes, seed));
        for (const node of targets) assert.deepEqual(visible.get(node), targets);
        for (const node of rest) assert.deepEqual(visible.get(node), rest);
      }),
    );
  });

  it('one-way isolate: blocks only inbound or only outbound links', () => {
    const nodes = nodeNames(3);
    assert.deepEqual(text(cutOf('isolate', 'in', ['n1'], nodes, 1)), ['n2->n1', 'n3->n1']);
    assert.deepEqual(text(cutOf('isolate', 'out', ['n1'], nodes, 1)), ['n1->n2', 'n1->n3']);
  });

  it('each: isolates every target individually', async () => {
    await fc.assert(
      fc.property(anyCluster(2), ({ nodes, targets, seed }) => {
        const visible = visibility(nodes, cutOf('each', 'both', targets, nodes, seed));
        for (const node of targets) assert.deepEqual(visible.get(node), [node]);
      }),
    );
  });

  it('halves: two groups that differ by at most one node, a single target in the smaller one', async () => {
    await fc.assert(
      fc.property(anyCluster(2), ({ nodes, targets, seed }) => {
        const one = targets.slice(0, 1);
        const visible = visibility(nodes, cutOf('halves', 'both', one, nodes, seed));
        const groups = new Set([...visible.values()].map((group) => group.join()));
        assert.equal(groups.size, 2);
        assert.equal(visible.get(one[0] ?? '')?.length, Math.floor(nodes.length / 2));
      }),
    );
  });

  it('bridge: one target is the only connection between two halves', async () => {
    await fc.assert(
      fc.property(anyCluster(3), ({ nodes, targets, seed }) => {
        const visible = visibility(nodes, cutOf('bridge', 'both', targets, nodes, seed));
        const middles = nodes.filter((node) => visible.get(node)?.length === nodes.length);
        assert.equal(middles.length, 1);
        const middle = middles[0] ?? '';
        assert.ok(targets.includes(middle));
        const sides = nodes
          .filter((node) => node !== middle)
          .map((node) => visible.get(node)?.filter((other) => other !== middle) ?? []);
        for (const side of sides) {
          assert.ok(Math.abs(side.length - (nodes.length - 1) / 2) <= 0.5);
        }
        assert.equal(new Set(sides.map((side) => side.join())).size, 2);
      }),
    );
  });

  it('majorities ring: every node sees a different majority', async () => {
    await fc.assert(
      fc.property(
        anyCluster(3),
        fc.constantFrom(...directions),
        ({ nodes, targets, seed }, direction) => {
          const links = cutOf('majorities-ring', direction, targets, nodes, seed);
          const visible = visibility(nodes, direction === 'out' ? reversed(links) : links);
          const majority = Math.floor(nodes.length / 2) + 1;
          for (const [node, group] of visible) {
            assert.ok(group.includes(node));
            assert.ok(group.length >= majority);
            if (direction !== 'both') assert.equal(group.length, majority);
          }
          assert.equal(
            new Set([...visible.values()].map((group) => group.join())).size,
            nodes.length,
          );
          if (direction === 'both' && nodes.length > 3) {
            assert.deepEqual(text(links), text(reversed(links)));
          }
        },
      ),
    );
  });

  it('random halves: sizes differ by at most one, and the target may be in either', async () => {
    const sides = new Set<number>();
    await fc.assert(
      fc.property(anyCluster(2), ({ nodes, seed }) => {
        const visible = visibility(
          nodes,
          cutOf('random-halves', 'both', nodes.slice(0, 1), nodes, seed),
        );
        const groups = new Set([...visible.values()].map((group) => group.join()));
        assert.equal(groups.size, 2);
        const size = visible.get('n1')?.length ?? 0;
        assert.ok(Math.abs(size - nodes.length / 2) <= 0.5);
        sides.add(Math.sign(size - nodes.length / 2));
      }),
    );
    assert.ok(sides.has(1) && sides.has(-1), 'the target is on either side');
  });

  it('graph: exactly the given pairs, in the given direction', () => {
    const cuts: [string, string][] = [
      ['n1', 'n2'],
      ['n3', 'n1'],
      ['n1', 'n2'],
    ];
    const aim = { targets: ['n4'], nodes: nodeNames(4), random: stream(1, 'cut'), cuts };
    const links = (direction: Direction) => {
      const cut = partitionLinks('graph', { ...aim, direction });
      return cut.kind === 'links' ? text(cut.links) : [];
    };
    assert.deepEqual(links('out'), ['n1->n2', 'n3->n1']);
    assert.deepEqual(links('in'), ['n1->n3', 'n2->n1']);
    assert.deepEqual(links('both'), ['n1->n2', 'n1->n3', 'n2->n1', 'n3->n1']);
    assert.equal(
      partitionLinks('graph', { ...aim, direction: 'both', cuts: [['n1', 'n1']] }).kind,
      'impossible',
    );
  });

  it('a shape is reported as impossible if there are too few nodes', () => {
    const impossible = (shape: Shape, nodes: readonly string[], targets: readonly string[]) => {
      const random = stream(1, 'cut');
      const cut = partitionLinks(shape, { direction: 'both', targets, nodes, random });
      return cut.kind === 'impossible' ? cut.reason : '';
    };
    assert.match(impossible('isolate', nodeNames(3), nodeNames(3)), /no node is left/);
    assert.match(impossible('each', nodeNames(1), nodeNames(1)), /single node/);
    assert.match(impossible('halves', nodeNames(1), nodeNames(1)), /single node/);
    assert.match(impossible('bridge', nodeNames(2), nodeNames(1)), /at least 3 nodes/);
    assert.match(impossible('majorities-ring', nodeNames(2), nodeNames(1)), /at least 3 nodes/);
  });
});
