import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { type ReplicaEvidence, RevisionOrder, replicas } from '#checkers/replicas';
import { watchReplicas } from '#src/adapter/replicas';
import type { At, Digest } from '#src/adapter/system';

async function check(value: ReplicaEvidence | undefined) {
  const remark = { index: 0, time: 0, type: 'info', process: 'nemesis', f: 'replicas' } as const;
  return replicas().check({ history: [{ ...remark, value }], timeLimitMs: 1000 });
}

function watched(digest?: (node: string, round: number) => Digest | Promise<Digest>) {
  const rounds = new Map<string, number>();
  const counted = async ({ node }: At) => {
    rounds.set(node, (rounds.get(node) ?? 0) + 1);
    return digest?.(node, rounds.get(node) ?? 0) as Digest;
  };
  const target = {
    system: { name: 'mine', ...(digest && { digest: counted }) },
    external: false,
    nodes: () => ['n1', 'n2', 'n3'],
    isUp: () => true,
    at: (node: string) => ({ node }) as At,
  };
  return watchReplicas(target, { timeoutMs: 50, pauseMs: 1 });
}

describe('replica comparison', () => {
  it('finds a decreasing revision exactly if a comparison of all pairs does', async () => {
    const request = fc.record({ start: fc.nat(20), length: fc.nat(8), revision: fc.nat(5) });
    const verdicts = new Set<boolean>();
    await fc.assert(
      fc.property(fc.array(request, { maxLength: 6 }), (given) => {
        // Invocations are at even times and completions at odd ones.
        const all = given.map(({ start, length, revision }) => ({
          from: 2 * start,
          to: 2 * (start + length) + 1,
          revision,
        }));
        const order = new RevisionOrder();
        const pending = new Map<object, ReturnType<RevisionOrder['invoked']>>();
        for (let time = 0; time < 60; time += 1) {
          for (const one of all) {
            if (one.from === time) pending.set(one, order.invoked());
            if (one.to === time) pending.get(one)?.({ node: 'n1', f: 'read', ...one });
          }
        }
        const expected = all.some((a) => all.some((b) => a.to < b.from && b.revision < a.revision));
        verdicts.add(expected);
        assert.equal(order.regressions.length > 0, expected);
      }),
      { numRuns: 500 },
    );
    assert.equal(verdicts.size, 2);
  });

  it('catches a replica that skipped an overwritten entry, and passes one that did not', async () => {
    for (const skipped of [false, true]) {
      const revisions: Record<string, number> = { n1: 0, n2: 0, n3: 0 };
      const watch = watched((node) => ({ position: 2, hash: `revision ${revisions[node]}` }));
      const call = (node: string, f: string, applying: readonly string[]) => {
        const invoke = async () => {
          for (const one of applying) revisions[one] = (revisions[one] ?? 0) + 1;
        };
        return watch.observed({ invoke }, { revision: () => revisions[node] }, node).invoke({ f });
      };
      await call('n1', 'write', skipped ? ['n1', 'n2'] : ['n1', 'n2', 'n3']);
      await call('n1', 'write', ['n1', 'n2', 'n3']);
      await call('n3', 'read', []);
      const { valid, anomalies = [], responses } = await check(await watch.evidence());
      assert.deepEqual([valid, responses], [!skipped, 3]);
      assert.deepEqual(
        anomalies.map(({ name }) => name),
        skipped ? ['diverged-replicas', 'revision-decreased'] : [],
      );
    }
  });

  it('accepts a replica that lags, is between two steps, fails or does not respond', async () => {
    const usual = { position: 9, hash: 'a' };
    const cases: [(round: number) => Digest | Promise<Digest>, compared: number][] = [
      [() => ({ position: 8, hash: 'b' }), 2],
      [(round) => (round === 1 ? { position: 9, hash: 'b' } : usual), 3],
      [() => Promise.reject(new Error('busy')), 2],
      [() => new Promise(() => undefined), 2],
    ];
    for (const [third, count] of cases) {
      const watch = watched((node, round) => (node === 'n3' ? third(round) : usual));
      const { valid, compared } = await check(await watch.evidence());
      assert.deepEqual([valid, compared], [true, ['n1', 'n2', 'n3'].slice(0, count)]);
    }
  });

  it('has no evidence from an adapter without revisions and digests', async () => {
    assert.equal(await watched().evidence(), undefined);
    assert.equal((await check(undefined)).valid, 'unknown');
  });
});
