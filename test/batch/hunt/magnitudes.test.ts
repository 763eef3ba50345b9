import assert from 'node:assert/strict';
import { judgeAssertions } from '#checkers/assertions';
import { simulate, stagger } from '#packages/core/generator/index';
import { measure } from '#packages/core/metrics/measure';
import { describedSystem } from '#src/adapter/described';
import { goSourceOf } from '#src/adapter/go/source';
import { costOf } from '#src/batch/hunt/generate/cost';
import { declaredSpace } from '#src/batch/hunt/generate/declared';
import { withMagnitudes } from '#src/batch/hunt/generate/magnitudes';
import {
  knownVariations,
  variationsIn,
  variedOptions,
} from '#src/batch/hunt/generate/option-values';
import { realStrategy } from '#src/batch/hunt/generate/real';
import { simulate as simulateTest } from '#src/run/execute/simulate';
import { workloadOf } from '#src/run/folder/recorded';
import { reconnecting } from '#src/run/interpreter/client';
import { buildSpec } from '#src/run/spec/build-spec';
import { adapterOf, addSystem } from '#src/systems/index';
import { withSettings } from '#src/systems/nats/limits';
import { shippedWorkloads } from '#workloads/index';

const seeds = (count) => Array.from({ length: count }, (_, seed) => seed);
const simulated = (request) => buildSpec({ system: 'raft', world: 'sim', nodes: 3, ...request }, 1);

describe('the magnitudes of hunts', () => {
  const base = simulated({ system: 'etcd', rate: 30, time: 10 });
  const tests = (fixed, count = 100) =>
    seeds(count).map((seed) => withMagnitudes({ ...base, seed }, { system: 'etcd', ...fixed }));

  it('are valid options of their workloads', () => {
    for (const { options, magnitudes = {} } of shippedWorkloads.values()) {
      for (const [name, { min, max }] of Object.entries(magnitudes)) {
        for (const value of [min, max]) assert.equal(options.parse({ [name]: value })[name], value);
      }
    }
  });

  it('span three orders of value sizes at a bounded total', () => {
    // Running a workload is slower than generating its test, so only the extremes of many are run.
    const padded = tests({}, 2000)
      .filter((spec) => spec.workloadOptions.valueSize)
      .toSorted((a, b) => a.workloadOptions.valueSize - b.workloadOptions.valueSize);
    const sizes = [...padded.slice(0, 10), ...padded.slice(-20)].map((spec) => {
      const workload = workloadOf({ spec });
      const { invocations } = simulate(stagger(30, workload.generator), { operationsMax: 300 });
      return invocations.map(({ operation }) => workload.call(operation).value?.length ?? 0);
    });
    assert.ok(sizes.flat().some((size) => size > 0 && size < 500));
    assert.ok(sizes.flat().some((size) => size > 500_000));
    assert.ok(sizes.every((one) => one.reduce((a, b) => a + b) < 12e6));
  });

  it('add little to the mean cost of simulated tests', () => {
    const costs = tests({}, 500).map((spec) => costOf(spec) / costOf(base));
    assert.ok(Math.max(...costs) > 1.5);
    assert.ok(costs.reduce((a, b) => a + b) / costs.length < 1.2);
  });

  it('keep what the user has fixed', () => {
    for (const spec of tests({ rate: 30, clients: 10, workloadOptions: { activeKeys: 5 } })) {
      assert.deepEqual(
        [spec.bursts, spec.clients, spec.workloadOptions.activeKeys],
        [undefined, 10, 5],
      );
    }
  });

  it('include bursts, which keep the mean rate and cause no downtime', async () => {
    const spec = { ...simulated({ rate: 40, time: 8 }), bursts: { activeMs: 1000, idleMs: 1000 } };
    const { history } = await simulateTest(spec);
    const sent = history.filter(
      ({ type, time }) => type === 'invoke' && time > 2e9 && time < 7.9e9,
    );
    assert.ok(sent.length > 200 && sent.length < 280, `${sent.length}`);
    assert.ok(sent.every(({ time, due = time }) => time % 2e9 < 1e9 && time - due < 1e8));
    const measured = measure({
      history,
      faults: [],
      roleEvents: [],
      samples: [],
      workloadEndNs: 8e9,
      isColdStart: true,
    });
    assert.equal(measured.availability.fraction, 1);
  });

  it('include short connections', async () => {
    let events = '';
    const connect = () => {
      events += '(';
      return { call: async () => (events += '.'), close: () => (events += ')') };
    };
    const connection = reconnecting(connect, 2);
    for (const request of seeds(5)) await connection.call(request, 1);
    connection.close();
    assert.equal(events, '(..)(..)(.)');
  });
});

describe('the server limits of hunts', () => {
  const drawn = (subject) =>
    seeds(40).map((seed) => variedOptions(subject, declaredSpace(subject), { turn: seed }));

  it('all occur, as do the classes of files', () => {
    const subject = { system: 'etcd', workload: 'register', nemesis: ['damage'] };
    const seen = seeds(150).flatMap((seed) =>
      variationsIn(realStrategy.generate(subject, seed), subject),
    );
    assert.deepEqual(new Set(seen), new Set(knownVariations(subject)));
    assert.ok(seen.includes('max-wals=1') && seen.includes('damage to *.snap'));
  });

  it('come with corruption in many tests, but never beside a disk error', () => {
    const subject = { system: 'nats', nemesis: ['kill', 'partition', 'pause', 'disk', 'damage'] };
    const damaged = seeds(100)
      .map((seed) => realStrategy.generate(subject, seed).schedule.map(({ fault }) => fault))
      .filter((faults) => new Set(faults.flatMap(({ files = [] }) => files)).size === 4);
    assert.ok(damaged.length > 8, `${damaged.length}`);
    assert.ok(damaged.flat().every(({ mode }) => mode !== 'error'));
  });

  it('are valid settings of every shipped server, and yield to those of the user', () => {
    for (const system of [
      'etcd',
      'nats',
      'zookeeper',
      'redis',
      'kafka',
      'mongodb',
      'postgres',
      'mariadb',
    ]) {
      const lowered = drawn({ system }).find(({ settings }) => settings);
      assert.match(buildSpec({ system, systemOptions: lowered }, 1).systemOptions.settings, /=/);
      assert.ok(
        drawn({ system, systemOptions: { settings: '' } }).every(({ settings }) => settings === ''),
      );
      assert.throws(
        () => buildSpec({ system, systemOptions: { settings: 'a=1\nb 2' } }, 1),
        /name=value/,
      );
    }
  });

  it('are options of a YAML adapter', () => {
    const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}', body: '{value}' } };
    const yaml = { name: 'limited', command: 'kv {batch}', options: { batch: 512 }, client };
    const add = (limits) =>
      addSystem(describedSystem({ ...yaml, hunt: { limits } }, 'kv.yaml'), 'kv.yaml');
    add({ batch: [1, 4] });
    assert.deepEqual(
      new Set(drawn({ system: 'limited' }).map(({ batch }) => batch)),
      new Set([undefined, 1, 4]),
    );
    assert.throws(() => add({ cache: [1] }), /hunt.limits.cache is no option/);
  });

  it('fit the version of the server', () => {
    const env = (serverVersion) =>
      adapterOf('etcd').env({ options: { serverVersion, settings: 'compaction-batch-limit=1' } });
    assert.deepEqual(
      ['3.5.0', '3.7.5'].map((one) => env(one).ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT),
      ['1', undefined],
    );
    const config = (serverVersion) =>
      withSettings(
        { jetstream: { a: 1 } },
        { options: { serverVersion, settings: 'jetstream.meta_compact=2' } },
      ).jetstream;
    assert.deepEqual(['2.10.22', '2.14.5'].map(config), [{ a: 1 }, { a: 1, meta_compact: 2 }]);
  });

  it("come with the servers' assertions, unlike plain tests", () => {
    const both = (system) => [drawn({ system })[0], buildSpec({ system }, 1).systemOptions];
    assert.deepEqual(
      both('etcd').map(
        (one) => adapterOf('etcd').env({ options: { ...one, settings: '' } }).ETCD_VERIFY,
      ),
      ['all', undefined],
    );
    assert.deepEqual(
      both('nats').map((one) => goSourceOf(adapterOf('nats'), one).tags),
      [['enable_antithesis_sdk'], []],
    );
  });

  it('excuse only an assertion about a disk error that was injected on its node', () => {
    const value = {
      index: 0,
      resolved: ['n1'],
      outcome: { kind: 'installed' },
      parameters: { mode: 'error' },
    };
    const history = [{ process: 'nemesis', type: 'info', f: 'disk', time: 1e9, value }];
    const isValid = (message, node, atMs) => {
      const assertion = {
        id: message,
        message,
        assert_type: 'reachability',
        hit: true,
        must_hit: false,
      };
      return judgeAssertions([{ assertion, node, atMs }], history).valid;
    };
    assert.equal(isValid('Raft encountered write error', 'n1', 1500), true);
    assert.equal(isValid('Raft encountered write error', 'n2', 1500), false);
    assert.equal(isValid('Raft encountered write error', 'n1', 500), false);
    assert.equal(isValid('WAL truncate lost commits', 'n1', 1500), false);
  });
});
