/** Which consistency models a test checks. */

import assert from 'node:assert/strict';
import { modelsIn } from '#checkers/consistency';
import { describedSystem } from '#src/adapter/described';
import { adapterKind } from '#src/adapter/kind';
import { drawTest } from '#src/batch/hunt/strategies';
import { workloadOf } from '#src/run/folder/recorded';
import { buildSpec } from '#src/run/spec/build-spec';
import { modelsToCheck } from '#src/run/spec/guarantee';
import { parseSpec } from '#src/run/spec/spec';
import { workloads } from '#workloads/index';

const specOf = (workload, consistencyModels) =>
  buildSpec({ system: 'raft', workload, consistencyModels }, 1);

describe('--consistency-model', () => {
  it('chooses the checker of registers, and is stored with the test', () => {
    for (const model of ['linearizable', 'sequential', 'causal']) {
      const stored = parseSpec(JSON.parse(JSON.stringify(specOf('register', [model]))), 'test');
      assert.deepEqual(stored.consistencyModels, [model]);
      assert.equal(workloadOf({ spec: stored }).checkers[0].name, model);
    }
    assert.equal('consistencyModels' in specOf('register', undefined), false);
  });

  it('gives each workload the models of its scope, or those implied by the other scope', () => {
    const both = ['linearizable', 'PL-2'];
    assert.deepEqual(modelsIn('objects', both), ['linearizable']);
    assert.deepEqual(modelsIn('transactions', both), ['read-committed']);
    assert.deepEqual(modelsIn('transactions', ['Sequential']), ['strong-session-serializable']);
    assert.deepEqual(modelsIn('objects', ['strict-serializable']), ['linearizable']);
    assert.deepEqual(modelsIn('objects', ['strong-session-SI']), ['sequential']);
  });

  it('refuses a workload that would blame the system for what its model allows', () => {
    assert.throws(() => specOf('counter', ['sequential']), /counter needs .* linearizable/);
    assert.throws(() => specOf('register', ['serializable']), /register needs .* eventual/);
    assert.throws(
      () => specOf('bank', ['read-committed']),
      /list-append, rw-register, log, set-full/,
    );
    assert.throws(
      () => specOf('register', ['eventually']),
      /unknown consistency model.*sequential/,
    );
  });

  it('restricts a hunt to workloads that can check it', () => {
    const subject = { system: 'raft', consistencyModels: ['read-committed'] };
    const drawn = Array.from({ length: 100 }, (_, seed) => drawTest(subject, seed));
    const names = new Set(drawn.map(({ workload }) => workload));
    assert.deepEqual([...names].sort(), ['list-append', 'log', 'rw-register', 'set-full']);
    for (const spec of drawn) assert.deepEqual(spec.consistencyModels, ['read-committed']);
  });
});

describe('the guarantee that an adapter declares', () => {
  const options = { reads: ['quorum', 'local', 'cached'] };
  const client = { read: { GET: '/{key}' }, write: { PUT: '/{key}' } };
  const fromYaml = (consistencyModel) =>
    adapterKind(
      describedSystem({ name: 'kv', command: 'kv', options, client, consistencyModel }, 'kv.yaml'),
      'kv.yaml',
    );
  const checked = (system, chosen, requested) =>
    modelsToCheck(requested, system, chosen, workloads.get('register'));

  it('is a function of the options in TypeScript, and the flag overrides it', () => {
    const consistencyModel = ({ reads }) => (reads === 'local' ? 'sequential' : 'linearizable');
    const system = adapterKind({
      name: 'kv',
      options,
      consistencyModel,
      command() {},
      connect() {},
    });
    assert.deepEqual(checked(system, {}), ['linearizable']);
    assert.deepEqual(checked(system, { reads: 'local' }), ['sequential']);
    assert.deepEqual(checked(system, { reads: 'local' }, ['linearizable']), ['linearizable']);
  });

  it('is a name, or a table by option, in YAML', () => {
    assert.deepEqual(checked(fromYaml('causal'), {}), ['causal']);
    const system = fromYaml({ reads: { quorum: 'linearizable', local: 'sequential' } });
    assert.deepEqual(checked(system, {}), ['linearizable']);
    assert.deepEqual(checked(system, { reads: 'local' }), ['sequential']);
    assert.throws(() => checked(system, { reads: 'cached' }), /kv.yaml: .* no entry for cached/);
  });

  it('is refused with the name of the file if it is misspelt', () => {
    assert.throws(() => fromYaml('sequental'), /kv.yaml: consistencyModel: unknown .*"sequental"/);
    assert.throws(() => fromYaml({ reads: { local: 'stale' } }), /unknown consistency model/);
    assert.throws(() => fromYaml({ read: { local: 'causal' } }), /the options are: reads/);
  });
});
