import assert from 'node:assert/strict';
import { toleratedKinds } from '#src/batch/hunt/generate/declared';
import { programStrategy } from '#src/batch/hunt/generate/program';
import { whyImpossible } from '#src/batch/scorecard/impossible';
import { buildSpec } from '#src/run/spec/build-spec';
import { exclusionAdvice } from '#src/run/storage/exclusion-advice';
import { addSystem } from '#src/systems/index';
import { dissentInProcess } from '#test/support/command';

const add = (name, fields = {}) =>
  addSystem({ name, command: () => ['kv'], connect: () => ({}), ...fields }, `${name}.ts`);

describe('the default faults', () => {
  const hardware = (system, systemOptions = {}) =>
    toleratedKinds({ system, systemOptions }, 'sim')
      .filter((kind) => ['clock', 'damage', 'disk', 'power-loss'].includes(kind))
      .sort();

  it('are all that a consensus system survives, which corruption is not', () => {
    assert.deepEqual(hardware(add('plain').name), ['clock', 'disk', 'power-loss']);
    const checksums = add('checksums', { hunt: { faults: ['damage'] } });
    assert.deepEqual(hardware(checksums.name), ['clock', 'damage', 'disk', 'power-loss']);
  });

  it('omit what a design gives up', () => {
    const leases = add('leases', { excludeFaults: ['clock'] });
    assert.deepEqual(hardware(leases.name), ['disk', 'power-loss']);
    assert.deepEqual(hardware('kafka'), []);
    assert.deepEqual(hardware('kafka', { fsync: true }), ['disk', 'power-loss']);
  });

  it("spare the clocks of a built-in algorithm's leases", () => {
    assert.ok(toleratedKinds({ system: 'raft' }).includes('clock'));
    const systemOptions = { reads: 'lease' };
    assert.ok(!toleratedKinds({ system: 'raft', systemOptions }).includes('clock'));
  });
});

describe('an excluded fault', () => {
  const test = { system: 'memory', world: 'sim', workload: 'register' };
  const refusal = /the adapter of memory excludes the fault kill/;
  before(() => add('memory', { excludeFaults: ['kill'] }));

  it('is refused by name, in a schedule and in a hunt', () => {
    assert.throws(() => buildSpec({ ...test, nemesis: ['pause', 'kill'] }, 1), refusal);
    const schedule = [{ at: 100, for: 100, target: 'n1', fault: { kind: 'power-loss' } }];
    assert.throws(() => buildSpec({ ...test, schedule }, 1), /kill, and with it power-loss/);
    assert.throws(() => programStrategy.generate({ ...test, nemesis: ['kill'] }, 1), refusal);
  });

  for (const line of [
    'compare raft @ --nemesis kill',
    'test @ --nemesis kill',
    'hunt @ --nemesis kill --runs 1',
  ]) {
    it(`is refused by ${line.split(' ')[0]}`, async () => {
      const args = line.replace('@', 'test/fixtures/verdicts/low-wins.yaml').split(' ');
      const { exitCode, stderr } = await dissentInProcess([...args, '--world', 'sim']);
      assert.match(stderr, /excludes the fault kill/);
      assert.equal(exitCode, 254);
    });
  }

  it('is a failure mode that a failover omits by name', () => {
    const spec = { system: 'memory', world: 'sim', systemOptions: {} };
    assert.match(whyImpossible('kill', spec), refusal);
    assert.equal(whyImpossible('pause', spec), undefined);
  });

  it('of a shipped system can be named, because its adapter cannot be edited', () => {
    const { nemesis } = buildSpec({ system: 'kafka', nemesis: ['power-loss'], time: 60 }, 1);
    assert.deepEqual(nemesis, ['power-loss']);
  });
});

describe('the line that gives up a fault', () => {
  before(() => add('durable'));
  const adviceAfter = (kind, { system = 'durable', by = 'checker', failedAtMs = 2000 } = {}) => {
    const faults = [{ kind, startMs: 1000, outcome: { kind: 'installed' } }];
    return exclusionAdvice({ system, faults, failure: { by } }, failedAtMs);
  };

  for (const kind of ['power-loss', 'disk', 'clock']) {
    it(`is named after ${kind}`, () => {
      assert.ok(adviceAfter(kind).includes(`\`excludeFaults: [${kind}]\``));
    });
  }

  it('is not offered where it would only hide a bug', () => {
    assert.equal(adviceAfter('partition'), undefined);
    assert.equal(adviceAfter('power-loss', { failedAtMs: 500 }), undefined);
    assert.equal(adviceAfter('clock', { by: 'invariant' }), undefined);
    assert.equal(adviceAfter('power-loss', { system: 'etcd' }), undefined);
  });
});
