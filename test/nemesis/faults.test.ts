import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { drawnKinds, expandKinds, type Fault, faultLooks, faults, faultsOf } from '#nemesis/index';
import type { ActiveFault } from '#nemesis/schedule/harm';
import { targetSchema } from '#nemesis/schedule/schedule';
import { resolveTarget } from '#nemesis/schedule/targets';
import { Unavailable } from '#nemesis/world/world';
import { BadInput } from '#packages/core/errors';
import { stream } from '#packages/core/random/random';
import { memoryWorld } from '#test/nemesis/schedule/support/memory-world';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];

const firing = (
  fault: Fault,
  targets: readonly string[],
  owner = 'a',
  world = memoryWorld(nodes),
  others: readonly ActiveFault[] = [],
) => ({
  fault,
  world,
  owner,
  targets,
  random: stream(1, 'fault'),
  others,
});

const one = (kind: string): Fault => {
  const fault = faultsOf([kind])[0];
  assert.ok(fault !== undefined);
  return fault;
};

/** Faults that at least one environment supports. */
const available = [...faults.values()].filter(({ worlds }) => worlds?.length !== 0);

describe('faults', () => {
  it('are looked up by kind and deduplicated; an unknown kind lists the known ones', () => {
    assert.deepEqual(
      faultsOf(['kill', 'pause', 'kill']).map(({ kind }) => kind),
      ['kill', 'pause'],
    );
    assert.throws(
      () => faultsOf(['kill', 'earthquake']),
      new BadInput(`unknown fault "earthquake"; allowed: ${[...faults.keys()].join(', ')}`),
    );
  });

  it('generate schema-valid plans for any cluster size, equally many for every seed', async () => {
    await fc.assert(
      fc.property(
        fc.integer(),
        fc.integer({ min: 1, max: 9 }),
        fc.constantFrom(...faults.values()),
        (seed, count, fault) => {
          const members = Array.from({ length: count }, (_, i) => `n${i + 1}`);
          const plans = fault.plans(members, stream(seed, 'plans'));
          assert.ok(plans.length > 0);
          assert.deepEqual(
            fault.plans(members, stream(seed + 1, 'plans')).map(({ target }) => target),
            plans.map(({ target }) => target),
          );
          for (const { parameters, target, weight, copies = 1 } of plans) {
            assert.ok(weight >= 1 && copies >= 1);
            assert.deepEqual(fault.schema.parse(parameters), parameters);
            assert.equal(targetSchema.parse(target), target);
            const about = { nodes: members, leaders: ['n1'] };
            const found = resolveTarget(target, about, stream(seed, 'target'));
            if (count > 2) assert.equal(found.kind, 'resolved');
          }
        },
      ),
    );
  });

  it('have singular and plural descriptions, a report style and a group', () => {
    for (const fault of faults.values()) {
      const { kind, schema, worlds, group } = fault;
      if (worlds?.length === 0) continue;
      const parameters = schema.parse({ kind }) ?? {};
      const one = fault.sentence?.({ who: 'n1', isOne: true }, parameters) ?? '';
      const two = fault.sentence?.({ who: 'n1 and n2', isOne: false }, parameters) ?? '';
      assert.match(one, /\bn1\b(?! and)/, kind);
      assert.match(two, /n1 and n2/, kind);
      const anyOf = fault.sentence?.({ who: 'the leader', isOne: true }, {}) ?? '';
      assert.match(anyOf, /\bthe leader\b/, kind);
      assert.doesNotMatch(one + two + anyOf, /undefined|NaN/, kind);
      assert.ok(group !== undefined, kind);
      assert.ok(faultLooks()[kind] !== undefined, kind);
    }
  });

  it('describe a slow link that has only jitter', () => {
    const jitter = { latencyMs: 0, jitterMs: 20 };
    assert.match(one('slow-link').sentence({ who: 'n1' }, jitter), /take up to 20 ms longer$/);
  });

  it('have a default for every parameter', () => {
    const partition = { kind: 'partition', shape: 'isolate', direction: 'both', style: 'hold' };
    assert.deepEqual(one('partition').schema.parse({ kind: 'partition' }), partition);
    assert.deepEqual(one('kill').schema.parse({ kind: 'kill' }), { kind: 'kill' });
    for (const fault of faults.values()) {
      assert.equal(fault.schema.safeParse({ kind: fault.kind }).success, true, fault.kind);
      assert.equal(fault.schema.safeParse({ kind: fault.kind, typo: 1 }).success, false);
    }
  });

  it('take effect and heal idempotently, even if never injected', async () => {
    for (const fault of available) {
      // Administrative operations are not undone by healing.
      if (fault.onRequest) continue;
      const at = firing(fault, ['n2', 'n3']);
      const parameters = fault.schema.parse({ kind: fault.kind });
      await fault.heal(parameters, at);
      assert.ok(at.world.isWhole());
      const injected = await fault.inject(parameters, at);
      assert.equal(injected.kind, 'installed');
      const hasReset = at.world.log.some((line) => line.startsWith('reset'));
      assert.ok(!at.world.isWhole() || hasReset, `${fault.kind} did nothing`);
      await fault.heal(parameters, at);
      assert.ok(at.world.isWhole());
      await fault.heal(parameters, at);
      assert.ok(at.world.isWhole());
    }
  });

  it('kill and pause affect only their targets', async () => {
    const killed = firing(one('kill'), ['n1', 'n4']);
    await killed.fault.inject({ kind: 'kill' }, killed);
    const paused = firing(one('pause'), ['n2', 'n4'], 'b', killed.world);
    await paused.fault.inject({ kind: 'pause' }, paused);
    assert.deepEqual(
      nodes.map((node) => killed.world.state(node)),
      ['down', 'paused', 'up', 'down', 'up'],
    );
  });

  it('partition reports the blocked links, and is skipped if there are none', async () => {
    const fault = one('partition');
    const at = firing(fault, ['n2']);
    const parameters = fault.schema.parse({ kind: 'partition', direction: 'in', style: 'refuse' });
    assert.partialDeepStrictEqual(await fault.inject(parameters, at), {
      kind: 'installed',
      detail: { style: 'refuse', cut: ['n1->n2', 'n3->n2', 'n4->n2', 'n5->n2'] },
    });
    const skipped = await fault.inject(parameters, firing(fault, nodes));
    assert.equal(skipped.kind, 'skipped');
  });

  it('put over 40% of their weight on the leader', () => {
    for (const fault of available) {
      const plans = fault.plans(nodes, stream(1, 'plans'));
      const sum = (some: typeof plans) =>
        some.reduce((total, { weight, copies = 1 }) => total + weight * copies, 0);
      const share = sum(plans.filter(({ target }) => target === 'leader')) / sum(plans);
      assert.ok(share > 0.4, `${fault.kind}: ${share} of the weight is on the leader`);
    }
  });

  it('skip targets that another fault holds, naming that fault, and affect the rest', async () => {
    const others: ActiveFault[] = [
      { index: 3, kind: 'kill', harms: [{ kind: 'down', node: 'n2' }] },
      { index: 4, kind: 'pause', harms: [{ kind: 'paused', node: 'n3' }] },
    ];
    for (const kind of ['pause', 'slow-cpu', 'kill', 'power-loss', 'disk']) {
      const on = (targets: readonly string[]) =>
        firing(one(kind), targets, 'a', memoryWorld(nodes), others);
      const parameters = one(kind).schema.parse({ kind });
      const dead = on(['n2']);
      assert.deepEqual(await dead.fault.inject(parameters, dead), {
        kind: 'skipped',
        reason: 'n2 is taken down by kill (entry 3)',
      });
      assert.deepEqual(dead.world.log, []);
      const some = on(['n1', 'n2']);
      const injected = await some.fault.inject(parameters, some);
      assert.deepEqual(
        injected.kind === 'installed' && injected.hit,
        ['n1'],
        'only the affected nodes are reported',
      );
      assert.match(some.world.log.join(), / n1\b/);
      assert.doesNotMatch(some.world.log.join(), /n2/);
      const whole = on(['n1']);
      assert.ok(!('hit' in (await whole.fault.inject(parameters, whole))));
    }
    const paused = firing(one('pause'), ['n3'], 'a', memoryWorld(nodes), others);
    assert.deepEqual(await paused.fault.inject({ kind: 'pause' }, paused), {
      kind: 'skipped',
      reason: 'n3 is paused by pause (entry 4)',
    });
    // A paused node can still be killed.
    const killed = firing(one('kill'), ['n3'], 'a', memoryWorld(nodes), others);
    const parameters = killed.fault.schema.parse({ kind: 'kill' });
    assert.equal((await killed.fault.inject(parameters, killed)).kind, 'installed');
  });

  it('damage kills and corrupts at most a minority, and restarts a node that has no data', async () => {
    const damage = one('damage');
    const parameters = damage.schema.parse({ kind: 'damage' });
    const at = firing(damage, ['n1', 'n2', 'n3']);
    assert.partialDeepStrictEqual(await damage.inject(parameters, at), {
      kind: 'installed',
      detail: {
        damaged: { n1: undefined, n2: undefined },
        passedOver: ['n3 is one of the last that are sound'],
      },
      hit: ['n1', 'n2'],
    });
    assert.deepEqual(at.world.log, ['kill n1', 'damage n1', 'kill n2', 'damage n2']);
    await damage.heal(parameters, at);
    const late = firing(damage, ['n4'], 'b', at.world);
    assert.deepEqual(await damage.inject(parameters, late), {
      kind: 'skipped',
      reason: 'n4 is one of the last that are sound',
    });
    assert.ok(!at.world.log.includes('kill n4'));
    const young = firing(damage, ['n5']);
    young.world.blank = ['n5'];
    assert.deepEqual(await damage.inject(parameters, young), {
      kind: 'skipped',
      reason: 'n5 has nothing to damage',
    });
    assert.ok(young.world.isWhole(), 'the node was not restarted');
  });

  it('damage forwards its file pattern and reports the corrupted file', async () => {
    const damage = one('damage');
    const parameters = damage.schema.parse({ kind: 'damage', files: '*.blk' });
    const at = firing(damage, ['n1']);
    assert.match(
      JSON.stringify(await damage.inject(parameters, at)),
      /skipped.*for external programs/,
    );
    Object.assign(at.world.disks, {
      choosesFiles: true,
      damage: async (_: string, { files }: { files: string }) =>
        `${files.replace('*', 'msgs/1')}: a flipped bit at 7`,
    });
    const injected = await damage.inject(parameters, at);
    assert.ok(injected.kind === 'installed');
    assert.equal(
      damage.sentence?.({ who: 'n1', isOne: true }, { ...Object(parameters), ...injected.drawn }),
      'the disk of n1 is corrupted (bit-rot in msgs/1.blk)',
    );
  });

  it('a membership change counts only once the cluster confirms it', async () => {
    const membership = one('membership');
    const requestChange = async (change: string, targets: readonly string[], refusal?: Error) => {
      const at = firing(membership, targets);
      at.world.refusal = refusal;
      const parameters = membership.schema.parse({ kind: 'membership', change });
      const injected = await membership.inject(parameters, at);
      return { injected, members: at.world.nodes };
    };
    assert.deepEqual((await requestChange('add', ['n1'])).members, [...nodes, 'n6']);
    assert.deepEqual((await requestChange('remove', ['n1', 'n4'])).members, ['n2', 'n3', 'n5']);
    assert.deepEqual((await requestChange('replace', ['n2'])).members, [
      'n1',
      'n6',
      'n3',
      'n4',
      'n5',
    ]);
    await assert.rejects(
      requestChange('remove', ['n2'], new Error('change-under-way')),
      new Unavailable('the cluster did not confirm members without n2: change-under-way'),
    );
    await assert.rejects(requestChange('remove', nodes), /no member would be left/);
  });

  it('membership replaces several targets one at a time', async () => {
    const membership = one('membership');
    const at = firing(membership, nodes);
    const injected = await membership.inject(membership.schema.parse({ kind: 'membership' }), at);
    assert.ok(injected.kind === 'installed' && injected.during !== undefined);
    assert.deepEqual(at.world.nodes, ['n6', 'n2', 'n3', 'n4', 'n5']);
    const clock = { nowNs: () => 0, sleepUntil: async () => undefined };
    await injected.during(clock, new AbortController().signal);
    assert.deepEqual(at.world.nodes, ['n6', 'n7', 'n8', 'n9', 'n10']);
    assert.equal(at.world.log.filter((line) => line.startsWith('members')).length, 5);
  });

  it('membership with cutOff keeps its targets isolated until healed', async () => {
    const membership = one('membership');
    const at = firing(membership, ['n1']);
    const parameters = membership.schema.parse({ kind: 'membership', cutOff: true });
    await membership.inject(parameters, at);
    assert.equal(at.world.cutLinks().length, 8);
    assert.match(at.world.log.join(), /^cut 8,members/);
    await membership.heal(parameters, at);
    assert.deepEqual(at.world.cutLinks(), []);
  });

  it('a leadership transfer takes effect only if the leader changes', async () => {
    const transfer = one('transfer');
    const at = firing(transfer, ['n1']);
    const parameters = transfer.schema.parse({ kind: 'transfer' });
    const injected = await transfer.inject(parameters, at);
    assert.partialDeepStrictEqual(injected, {
      kind: 'installed',
      detail: { from: 'n1', to: 'n2' },
    });
    const idle = firing(transfer, ['n3']);
    const { operator } = idle.world;
    assert.ok(operator !== undefined);
    operator.handOver = async () => ({ kind: 'confirmed' });
    await assert.rejects(transfer.inject(parameters, idle), /^Unavailable: n1 leads after/);
  });

  it('administrative faults are in "all" if the system supports them, and unavailable otherwise', async () => {
    for (const kind of ['membership', 'transfer', 'upgrade']) {
      const fault = one(kind);
      assert.ok(drawnKinds.includes(kind));
      assert.ok(!expandKinds(['all'], 'real').includes(kind));
      assert.ok(expandKinds(['all'], 'real', [kind]).includes(kind));
      const at = firing(fault, ['n1']);
      const without = { ...at, world: { ...at.world, operator: undefined } };
      await assert.rejects(fault.inject(fault.schema.parse({ kind }), without), Unavailable);
    }
  });

  it('the graph shape requires cuts, and other shapes reject them', () => {
    const fault = one('partition');
    const { schema } = fault;
    const cuts = [['n1', 'n2']];
    assert.equal(schema.safeParse({ kind: 'partition', shape: 'graph' }).success, false);
    assert.equal(schema.safeParse({ kind: 'partition', cuts }).success, false);
    const graph = schema.parse({ kind: 'partition', shape: 'graph', cuts });
    assert.deepEqual(fault.names?.(graph), ['n1', 'n2']);
  });
});
