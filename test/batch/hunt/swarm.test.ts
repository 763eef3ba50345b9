import assert from 'node:assert/strict';
import { describedSystem } from '#src/adapter/described';
import type { System } from '#src/adapter/system';
import { chosenGroups } from '#src/batch/chaos/options';
import { specOf } from '#src/batch/chaos/real-run';
import { noCounts } from '#src/batch/formats/hunt-result';
import { omittedKinds, toleratedKinds } from '#src/batch/hunt/generate/declared';
import { huntPlanOf } from '#src/batch/hunt/generate/plan';
import { programStrategy } from '#src/batch/hunt/generate/program';
import { realStrategy } from '#src/batch/hunt/generate/real';
import type { HuntSubject } from '#src/batch/hunt/subject';
import { buildSpec } from '#src/run/spec/build-spec';
import { lackHere } from '#src/run/spec/possible-faults';
import type { TestSpec } from '#src/run/spec/spec';
import { addSystem } from '#src/systems/index';
import { huntReportText } from '#test/support/hunt-report';

const tests = (subject: HuntSubject, count = 40): readonly TestSpec[] =>
  Array.from({ length: count }, (_, seed) => realStrategy.generate(subject, seed));

function roundsOf(subject: HuntSubject, strategy, world): TestSpec[][] {
  const { round } = huntPlanOf(subject, world);
  return [1, 1 + round.length].map((from) =>
    round.map((_, i) => strategy.generate(subject, from + i)),
  );
}

const kindsIn = (specs: readonly TestSpec[]) =>
  new Set(specs.flatMap(({ schedule }) => schedule.map(({ fault }) => fault.kind)));

function register(name: string, fields: Partial<System>): HuntSubject {
  addSystem({ name, command: () => ['kv'], connect: () => ({}), ...fields }, `${name}.ts`);
  return { system: name, workload: 'register' };
}

const networkKinds = ['bandwidth', 'flapping', 'loss', 'partition', 'reset', 'slicer', 'slow-link'];
const nodeKinds = ['client-cut', 'kill', 'pause', 'slow-cpu'];

/** A real cluster gets the faults of disks and clocks if this machine can inject them. */
const machineKinds = (system: string) =>
  ['clock', 'disk', 'power-loss'].filter((kind) => lackHere(kind, system) === undefined);

type Entry = TestSpec['schedule'][number];
const isCrash = ({ fault }: Entry): boolean => ['kill', 'power-loss'].includes(fault.kind);
const startsDuring = (inner: Entry, outer: Entry): boolean =>
  inner.at > outer.at && inner.at < outer.at + outer.for;

describe('swarm tests', () => {
  it('use the default faults and sizes for an adapter that declares none', () => {
    const specs = tests(register('swarm-plain', {}), 150);
    assert.deepEqual(
      kindsIn(specs),
      new Set([...networkKinds, ...nodeKinds, ...machineKinds('swarm-plain')]),
    );
    assert.deepEqual(new Set(specs.map(({ nodes }) => nodes)), new Set([3, 4, 5]));
    const targets = specs.flatMap(({ schedule }) => schedule.map(({ target }) => target));
    assert.ok(!targets.some((target) => /leader|follower/.test(target)));
  });

  it('use the declared operations, also during outages, unless they are excluded', () => {
    const call = async () => [];
    const basic = {
      leads: async () => true,
      members: call,
      add: call,
      remove: call,
      transfer: call,
    };
    const changesIn = (specs: readonly TestSpec[]) =>
      new Set(
        specs.flatMap(({ schedule }) => schedule.flatMap(({ fault }) => fault['change'] ?? [])),
      );
    const specs = tests(register('swarm-operations', basic));
    assert.ok(changesIn(specs).isSubsetOf(new Set(['add', 'remove', 'replace'])));
    for (const kind of ['membership', 'transfer']) {
      const overlaps = ({ schedule }: TestSpec) =>
        schedule.some(
          (one) =>
            one.fault.kind === kind &&
            schedule.some((cut) => cut.fault.kind === 'partition' && startsDuring(one, cut)),
        );
      assert.ok(specs.some(overlaps), kind);
    }
    const learners = tests(register('swarm-learners', { ...basic, demote: call, promote: call }));
    assert.ok(changesIn(learners).isSupersetOf(new Set(['demote', 'restore'])));
    const excluded = register('swarm-no-changes', { ...basic, excludeFaults: ['membership'] });
    assert.equal(changesIn(tests(excluded)).size, 0);
  });

  it('use what an adapter declares for its options, and say why they omit the rest', () => {
    const subject = register('swarm-declared', {
      options: { safe: true, snapshots: 5 },
      excludeFaults: ({ safe }) => ['clock', 'disk', 'power-loss', ...(safe ? [] : ['slow-cpu'])],
      hunt: ({ safe }) => ({
        faults: safe ? ['transfer'] : [],
        nodes: [1, 4],
        options: { snapshots: [1, 2] },
        time: 12,
      }),
    });
    const specs = tests(subject, 150);
    assert.deepEqual(kindsIn(specs), new Set([...networkKinds, ...nodeKinds]));
    assert.deepEqual(new Set(specs.map(({ nodes }) => nodes)), new Set([1, 4]));
    assert.deepEqual(new Set(specs.map((one) => one.systemOptions['snapshots'])), new Set([1, 2]));
    assert.ok(specs.every(({ time }) => time === 12));
    assert.ok(!kindsIn(specs.filter(({ nodes }) => nodes === 1)).has('partition'));

    const unsafe = { ...subject, nodes: 1, systemOptions: { safe: false, snapshots: 9 } };
    assert.ok(tests(unsafe, 10).every((one) => one.systemOptions['snapshots'] === 9));
    assert.deepEqual(toleratedKinds(unsafe), ['client-cut', 'kill', 'pause']);
    const result = { ...noCounts, valid: true, seconds: 1, seedsPerSecond: 1, neverReached: [] };
    const summary = huntReportText({ ...result, omittedFaults: omittedKinds(unsafe) });
    assert.match(summary, /partition.*: there is only one node/);
    assert.match(summary, /slow-cpu.*: the adapter excludes it/);
    assert.match(summary, /transfer.*: the adapter does not support it/);
  });

  it('omit the faults that an adapter excludes, as campaigns and `all` do', () => {
    const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } };
    const yaml = {
      name: 'swarm-memory',
      command: 'kv {client.port}',
      client,
      excludeFaults: ['kill'],
    };
    const subject = register(yaml.name, describedSystem(yaml, 'kv.yaml'));
    const generated = (nemesis) => [buildSpec({ ...subject, world: 'sim', nemesis, time: 300 }, 1)];
    for (const kinds of [
      kindsIn(tests(subject)),
      kindsIn(Array.from({ length: 40 }, (_, seed) => programStrategy.generate(subject, seed))),
      kindsIn(generated(['all'])),
      new Set(chosenGroups('sim', undefined, [subject.system]).flatMap((group) => group.kinds)),
    ]) {
      assert.deepEqual(
        ['partition', 'kill', 'power-loss', 'damage'].filter((one) => kinds.has(one)),
        ['partition'],
      );
    }
    assert.equal(omittedKinds(subject)?.['kill'], 'the adapter excludes it');
    const young = {
      ...yaml,
      name: 'swarm-young',
      excludeFaults: ['pause'],
      implemented: 'replication',
    };
    const omitted = omittedKinds(register(young.name, describedSystem(young, 'kv.yaml')));
    assert.equal(omitted?.['power-loss'], '`implemented: replication` excludes it');
    assert.equal(omitted?.['pause'], 'the adapter excludes it');
  });

  it('have faults even if they are too short for one of every kind', () => {
    const subject = register('swarm-short', { hunt: { time: 2 } });
    assert.ok(tests(subject).every(({ schedule }) => schedule.length > 0));
    const [group] = chosenGroups('real', ['swarm'], [subject.system]);
    assert.ok(group && specOf({ group, seed: 1 }, subject.system).schedule.length > 0);
  });

  it('keep a store with one node at that size, also in campaigns', () => {
    const subject = register('swarm-single', { defaults: { nodes: 1 } });
    const cells = chosenGroups('real', undefined, [subject.system]).map((group) =>
      specOf({ group, seed: 1 }, subject.system),
    );
    assert.ok(cells.length > 1);
    assert.deepEqual(
      new Set([...tests(subject), ...cells].map(({ nodes }) => nodes)),
      new Set([1]),
    );
  });

  it('refuse a declaration with an unknown fault or option', () => {
    assert.throws(() => register('swarm-bad', { hunt: { faults: ['meteor'] } }), /hunt\.faults/);
    assert.throws(() => register('swarm-bad', { hunt: { options: { x: [1] } } }), /options\.x/);
  });

  it('omit power loss for configurations that are not durable', () => {
    for (const [system, systemOptions] of [
      ['nats', { syncInterval: '2m' }],
      ['postgres', { settings: 'synchronous_commit=off' }],
      ['mongodb', { writeConcern: 'w1' }],
      ['mariadb', { binlog: false }],
      ['redis', { settings: 'appendfsync=everysec' }],
    ] as const) {
      const reason = (subject: HuntSubject) => omittedKinds(subject)?.['power-loss'] ?? '';
      assert.match(reason({ system, systemOptions }), /excludes it/, system);
      assert.doesNotMatch(reason({ system }), /excludes it/, system);
    }
  });

  describe('of etcd', () => {
    const nemesis = ['kill', 'power-loss', 'disk', 'maintenance', 'pause'];
    const subject = { system: 'etcd', workload: 'register', nemesis };
    let specs: readonly TestSpec[];
    before(() => (specs = tests(subject)));

    it('have each feature in some tests and not in others', () => {
      const crashesDuring = (kind: string) => (spec: TestSpec) =>
        spec.schedule.some(
          (outer) =>
            outer.fault.kind === kind &&
            spec.schedule.some(
              (one) =>
                isCrash(one) &&
                ['all', outer.target].includes(one.target) &&
                startsDuring(one, outer),
            ),
        );
      const features: Record<string, (spec: TestSpec) => boolean> = {
        'a crash in the first 3 s': ({ schedule }) =>
          schedule.some((one) => isCrash(one) && one.at < 3000),
        'a crash on a slow disk': crashesDuring('disk'),
        'a crash during maintenance': crashesDuring('maintenance'),
        'a disk error': ({ schedule }) => schedule.some(({ fault }) => fault['mode'] === 'error'),
        'a disk trigger': ({ schedule }) => schedule.some(({ on }) => on?.disk !== undefined),
        'one node': ({ nodes }) => nodes === 1,
        'a low rate': ({ rate }) => rate <= 20,
        'a closed loop': ({ closedLoop }) => closedLoop === true,
        'short-lived keys': ({ workloadOptions }) =>
          Number(workloadOptions['operationsPerKey']) < 8,
      };
      for (const [name, has] of Object.entries(features)) {
        assert.ok(specs.some(has) && !specs.every(has), name);
      }
    });

    it('combine the features of each focus in every round', () => {
      const repeats = ({ schedule }, pattern) =>
        schedule.some(({ fault }) => fault['pattern'] === pattern);
      const has = ({ schedule }, mode) => schedule.some(({ fault }) => fault['mode'] === mode);
      const foci = {
        durability: (spec) => spec.nodes === 1 && has(spec, 'slow') && spec.schedule.some(isCrash),
        'a crash loop under full load': (spec) =>
          spec.closedLoop && spec.nodes === 3 && repeats(spec, 'loop'),
        'a crash of all nodes': ({ schedule }) =>
          schedule.some((one) => isCrash(one) && one.target === 'all'),
        races: (spec) => spec.closedLoop && !kindsIn([spec]).has('disk'),
        'a failing disk on the leader': ({ schedule }) =>
          schedule.some(({ fault, target }) => fault['once'] === false && target === 'leader'),
      };
      for (const round of roundsOf(subject, realStrategy, 'real'))
        for (const [name, fits] of Object.entries(foci)) assert.ok(round.some(fits), name);
    });

    it('let a node fall far behind at full load and default thresholds in every round', () => {
      const fits = ({ closedLoop, schedule, systemOptions }) =>
        closedLoop &&
        schedule.some(({ fault, for: ms }) => fault['shape'] === 'isolate' && ms >= 15_000) &&
        systemOptions.snapshotCount === 1000 &&
        systemOptions.compactionMs === 0 &&
        systemOptions.leaseSeconds === 3600;
      assert.ok(roundsOf({ system: 'etcd' }, realStrategy, 'real').every((all) => all.some(fits)));
    });

    it('test maintenance and the durability of a single node several times in a simulated round', () => {
      for (const round of roundsOf({ system: 'etcd' }, programStrategy, 'sim')) {
        const firsts = round.map(({ nodes, schedule }) => `${schedule[0]?.sequence} ${nodes}`);
        for (const wanted of ['crash-on-slow-disk 1', 'crash-in-maintenance 3'])
          assert.ok(firsts.filter((one) => one === wanted).length > 3, wanted);
      }
    });

    it('let each node draw its own maintenance operation before a crash', () => {
      const { schedule } = specs.find(({ focus }) => focus === 'maintenance');
      assert.deepEqual(
        schedule.slice(0, 3).map(({ fault, target }) => `${fault.kind} ${target}`),
        ['maintenance n1', 'maintenance n2', 'maintenance n3'],
      );
    });

    it('retire keys only as early as the final reads can afford', () => {
      for (const { nodes, rate, closedLoop, workloadOptions } of specs) {
        const keysPerSecond =
          (closedLoop ? 1000 : rate) / Number(workloadOptions['operationsPerKey']);
        assert.ok(nodes * keysPerSecond <= 200);
      }
    });

    it('crash nodes while another joins, and never grow a single node', () => {
      const joining = tests({ ...subject, nemesis: ['kill', 'membership'] }).flatMap((spec) =>
        spec.schedule
          .filter(({ fault }) => fault.kind === 'membership')
          .map(({ at }) => ({ ...spec, at })),
      );
      assert.ok(joining.every(({ nodes }) => nodes > 1));
      assert.ok(
        joining.some(({ schedule, at }) =>
          schedule.some((one) => isCrash(one) && startsDuring(one, { at, for: 5000 })),
        ),
      );
    });

    it('inject disk errors without a restart on at most a minority', () => {
      for (const { schedule, nodes } of specs) {
        const isRestarted = ({ at, target }: Entry) =>
          schedule.some(
            (one) => isCrash(one) && one.at > at && [target, 'all'].includes(one.target),
          );
        const errors = schedule.filter((one) => one.fault['mode'] === 'error' && !isRestarted(one));
        assert.ok(errors.length <= Math.max(1, (nodes - 1) / 2));
        assert.ok(errors.every(({ target }) => ['leader', 'follower', 'one'].includes(target)));
      }
    });

    it('restart any node after a disk error', () => {
      const targets = tests(subject, 120)
        .filter(({ focus }) => focus === 'disk-errors')
        .map(({ schedule }) => {
          const error = schedule.find(({ fault }) => fault['mode'] === 'error');
          assert.ok(schedule.some((one) => isCrash(one) && one.at > error.at + error.for));
          return error.target;
        });
      assert.ok(new Set(targets).size > 1);
    });

    it('are determined by the seed, and keep explicit settings', () => {
      assert.deepEqual(tests(subject, 3), specs.slice(0, 3));
      const fixed = tests({ ...subject, rate: 77, time: 2, nemesis: ['pause'] }, 10);
      assert.ok(fixed.every((one) => one.rate === 77 && !one.closedLoop && one.time === 2));
      assert.deepEqual(kindsIn(fixed), new Set(['pause']));
      assert.equal(kindsIn(tests({ ...subject, nemesis: [] }, 3)).size, 0);
    });

    it('are a group of its campaigns', () => {
      const [group] = chosenGroups('real', ['swarm'], ['etcd']);
      assert.ok(group !== undefined);
      const hunted = realStrategy.generate({ system: 'etcd', workload: 'register' }, 5);
      assert.deepEqual({ ...specOf({ group, seed: 5 }, 'etcd'), name: hunted.name }, hunted);
      assert.deepEqual(chosenGroups('real', ['swarm'], ['etcd', 'raft']), []);
    });
  });
});
