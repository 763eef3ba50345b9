import assert from 'node:assert/strict';
import { z } from 'zod';
import { addFault, drawnKinds, faults, removeFault } from '#nemesis/index';
import { familyOf } from '#src/batch/hunt/generate/sequences';
import { drawTest } from '#src/batch/hunt/strategies';
import { algorithms } from '#src/builtin/consensus/algorithms';
import { streamIn } from '#src/run/spec/spec';
import { addWorkload, removeWorkload, workloads } from '#workloads/index';

const subject = (system: string) => ({
  system,
  systemOptions: undefined,
  workload: undefined,
  nemesis: undefined,
});

describe('swarm test generation', () => {
  const generated = new Map();
  after(() => generated.clear());

  /** The tests of the first seeds, each generated once. */
  function firstTests(system: string, count: number) {
    const specs = generated.get(system) ?? [];
    generated.set(system, specs);
    const hunted = subject(system);
    while (specs.length < count) specs.push(drawTest(hunted, specs.length));
    return specs.slice(0, count);
  }

  it('is determined by the seed', () => {
    assert.deepEqual(drawTest(subject('raft'), 7), drawTest(subject('raft'), 7));
    const many = Array.from({ length: 50 }, (_, seed) =>
      JSON.stringify({ ...drawTest(subject('raft'), seed), seed: 0 }),
    );
    assert.equal(new Set(many).size, 50);
  });

  it('generates runnable tests for every system', () => {
    for (const system of algorithms.keys()) {
      for (const spec of firstTests(system, 100)) {
        const endMs = spec.time * 1000;
        assert.equal(spec.world, 'sim');
        for (const { at, for: lasts } of spec.schedule) assert.ok(at + lasts <= endMs + 1);
        if (algorithms.get(system)?.log === undefined) {
          assert.ok(spec.schedule.every(({ target }) => !/leader|follower/.test(target)));
        }
      }
    }
  });

  it('covers all fault kinds, cluster sizes and transports, and quiet endings', () => {
    const specs = firstTests('raft', 400);
    const kinds = new Set(specs.flatMap(({ schedule }) => schedule.map(({ fault }) => fault.kind)));
    // Raft supports neither Byzantine nor maintenance faults.
    const possible = drawnKinds.filter((kind) => !['byzantine', 'maintenance'].includes(kind));
    assert.deepEqual([...kinds].sort(), possible.toSorted());
    assert.deepEqual([...new Set(specs.map(({ nodes }) => nodes))].sort(), [1, 2, 3, 4, 5, 7]);
    assert.equal(new Set(specs.map(({ sim }) => sim?.network.transport)).size, 2);
    assert.ok(
      specs.some(({ schedule, time }) =>
        schedule.every(({ at, for: lasts }) => at + lasts < 0.6 * time * 1000),
      ),
    );
  });

  it('uses the election sequences of adapters, and permanent crashes that a quorum survives', () => {
    const specs = firstTests('raft', 200);
    const used = specs.flatMap(({ schedule }) => schedule.map(({ sequence }) => sequence));
    assert.deepEqual(
      familyOf('election').filter((name) => !used.includes(name)),
      [],
    );
    assert.ok(used.includes('minority-lost'));
    for (const { schedule, nodes, time } of specs) {
      const lost = schedule.filter(({ sequence }) => sequence === 'minority-lost');
      assert.ok(lost.length < nodes / 2);
      for (const crash of lost) assert.equal(crash.at + crash.for, Math.round(time * 1000));
    }
  });

  it('chooses the targets of different faults independently', () => {
    const pairs = new Set<string>();
    for (const [seed, spec] of firstTests('raft', 300).entries()) {
      const random = streamIn(spec);
      const targets = ['target/0', 'target/1'].map((name) => random(seed, name).below(4));
      pairs.add(targets.join());
    }
    assert.equal(pairs.size, 16);
  });

  it('enables Raft leases only if clock drift stays within the bound', () => {
    const drawn = firstTests('raft', 600);
    const leased = drawn.filter(({ systemOptions }) => systemOptions['reads'] === 'lease');
    assert.ok(leased.length > 50);
    const clocks = leased.flatMap(({ schedule, systemOptions }) =>
      schedule.flatMap(({ fault }) => (fault.kind === 'clock' ? [{ fault, systemOptions }] : [])),
    );
    assert.ok(clocks.length > 0);
    assert.equal(new Set(clocks.map(({ systemOptions }) => systemOptions)).size, clocks.length);
    for (const { fault, systemOptions } of clocks) {
      assert.equal(fault['mode'], 'drift');
      assert.ok(Number(fault['rate']) <= 1);
      assert.ok(Number(fault['rate']) >= 1 - Number(systemOptions['maxClockDrift']));
    }
    const restricted = { ...subject('raft'), nemesis: ['clock'] };
    for (let seed = 0; seed < 100; seed += 1) {
      assert.notEqual(drawTest(restricted, seed).systemOptions['reads'], 'lease');
    }
  });

  it('generates clients that time out before retrying, and avoids small batches on lossy networks', () => {
    const specs = firstTests('paxos', 300);
    const once = specs.filter(({ sim }) => sim?.clients?.retryPauseMs === 60_000);
    assert.ok(once.length > 20);
    for (const { opTimeoutMs, sim } of once) {
      assert.ok(opTimeoutMs < Number(sim?.clients?.attemptTimeoutMs));
    }
    const lossy = specs.filter(({ sim }) => (sim?.network.loss ?? 0) > 0.15);
    assert.ok(lossy.length > 5);
    for (const { systemOptions } of lossy) assert.equal(systemOptions['maxBatchEntries'], 256);
  });

  it('is unaffected by registered custom workloads and faults', () => {
    const before = Array.from({ length: 40 }, (_, seed) => drawTest(subject('paxos'), seed));
    const register = workloads.get('register');
    const pause = faults.get('pause');
    assert.ok(register && pause);
    const name = 'my-register';
    addWorkload({
      ...register,
      name,
      create: (...given: Parameters<typeof register.create>) => ({
        ...register.create(...given),
        name,
      }),
    });
    const kind = 'my-pause';
    addFault({
      ...pause,
      kind,
      schema: z.strictObject({ kind: z.literal(kind) }),
      plans: () => [{ parameters: { kind }, target: 'leader', weight: 1 }],
    });
    try {
      assert.deepEqual(
        Array.from({ length: 40 }, (_, seed) => drawTest(subject('paxos'), seed)),
        before,
      );
    } finally {
      // The registries are shared with other tests in this process.
      assert.ok(removeWorkload(name) && removeFault(kind));
    }
  });

  it('respects the requested workload and faults', () => {
    for (let seed = 0; seed < 50; seed += 1) {
      for (const system of ['paxos', 'raft']) {
        const restricted = { ...subject(system), workload: 'register', nemesis: ['kill', 'pause'] };
        const spec = drawTest(restricted, seed);
        assert.equal(spec.workload, 'register');
        assert.ok(spec.schedule.every(({ fault }) => ['kill', 'pause'].includes(fault.kind)));
        assert.ok(spec.schedule.length > 0);
      }
    }
    assert.throws(() => drawTest(subject('raftt'), 1), /unknown system "raftt"; there are: .*raft/);
  });
});
