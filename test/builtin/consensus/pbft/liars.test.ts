/**
 * Four replicas tolerate one Byzantine node, whatever its behaviour. With two, the checks detect
 * violations.
 */

import assert from 'node:assert/strict';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { algorithmNamed } from '#src/builtin/consensus/algorithms';
import { buildSpec } from '#src/run/spec/build-spec';

const lies = Object.keys(algorithmNamed('pbft').lying?.lies ?? {});

/**
 * If n1 is correct, it is unavailable for a while, so that a Byzantine node also becomes primary.
 */
async function run(chosen: readonly string[], liars: string, systemOptions = {}, seed = 3) {
  const request = {
    system: 'pbft',
    systemOptions: { checkpointEvery: 16, ...systemOptions },
    workload: 'register',
    clients: 4,
    rate: 60,
    time: 1.8,
    world: 'sim',
    schedule: [
      { at: 100, for: 1600, fault: { kind: 'byzantine', lies: chosen.join(',') }, target: liars },
      ...(liars.startsWith('n1')
        ? []
        : [{ at: 400, for: 500, fault: { kind: 'pause' }, target: 'n1' }]),
    ],
  };
  const observed = new Map<string, number>();
  const nodes = new Set<string>();
  const { verdict, history } = await runSimulated(buildSpec(request, seed), {
    observe(event) {
      if (event.ev !== 'lied') return;
      observed.set(event.lie, (observed.get(event.lie) ?? 0) + 1);
      nodes.add(event.node);
    },
  });
  return {
    verdict,
    observed,
    nodes: [...nodes],
    answered: history.filter(({ type }) => type === 'ok').length,
  };
}

describe('pbft with Byzantine nodes', () => {
  for (const lie of lies) {
    it(`tolerates ${lie} by one node of four`, async () => {
      const { verdict, observed, answered } = await run([lie], 'n2');
      assert.deepEqual(verdict, { kind: 'passed' });
      assert.deepEqual([...observed.keys()], [lie], 'the behaviour occurred');
      assert.ok(answered > 20, `${answered} answers`);
    });
  }

  it('tolerates all behaviours combined', async () => {
    const { verdict, observed } = await run(lies, 'n2');
    assert.deepEqual(verdict, { kind: 'passed' });
    assert.ok(observed.size > 10, [...observed.keys()].join());
  });

  it('limits the fault to one node by default', async () => {
    const { verdict, nodes } = await run(['wrong-answers'], 'n2,n3');
    assert.deepEqual(verdict, { kind: 'passed' });
    assert.deepEqual(nodes, ['n2']);
  });

  const isOneMore = { liars: 'one-more' };

  it('with two Byzantine nodes, clients accept wrong replies', async () => {
    const { verdict } = await run(['wrong-answers'], 'n1,n2', isOneMore);
    assert.equal(verdict.kind === 'failed' && verdict.by, 'checker');
  });

  it('with two Byzantine nodes, correct replicas prepare conflicting batches', async () => {
    // Equivocation is random, and may send both correct replicas the same pre-prepare, so try
    // several seeds.
    const found = new Set<string>();
    for (let seed = 4; seed < 10 && found.size === 0; seed += 1) {
      const lying = ['equivocation', 'double-votes'];
      const { verdict } = await run(lying, 'n1,n2', isOneMore, seed);
      if (verdict.kind === 'failed') found.add(verdict.name);
    }
    assert.deepEqual([...found], ['I45 one-proof']);
  });
});
