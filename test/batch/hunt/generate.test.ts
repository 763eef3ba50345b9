/** Test generation for external systems and from partial requests. */

import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { drawDenseTest } from '#src/batch/hunt/builtin/dense';
import { drawTest, strategyOf } from '#src/batch/hunt/strategies';
import { loadSystemFile } from '#src/run/spec/system-files';
import { systems } from '#src/systems/index';

const seeds = Array.from({ length: 40 }, (_, i) => i + 1);
const testsOf = (world, subject) =>
  seeds.map((seed) => strategyOf(subject.system, world).generate(subject, seed));

describe('the tests of a hunt', () => {
  before(() => loadSystemFile('examples/systems/kv.yaml'));

  for (const [system, world, isSwarm] of [
    ['kv', 'real', true],
    ['kv', 'sim', true],
    ['raft', 'real', false],
  ]) {
    it(`have fault patterns and dense schedules of the allowed kinds: ${system}, ${world}`, () => {
      const tests = testsOf(world, { system, nemesis: ['kill', 'partition'] });
      const timed = tests.map(({ schedule }) => schedule.filter(({ on }) => on === undefined));
      const kinds = new Set(timed.flat().map(({ fault }) => fault.kind));
      assert.deepEqual(kinds, new Set(['kill', 'partition']));
      // A regular schedule never restarts a node within milliseconds, and has only a few faults.
      assert.ok(timed.flat().some((entry) => entry.fault.kind === 'kill' && entry.for < 50));
      assert.ok(timed.some(({ length }) => length >= (world === 'sim' ? 5 : 10)));
      // Swarm tests generate their single faults themselves, without a regular schedule.
      assert.equal(
        tests.some(({ nemesis }) => nemesis.length > 0),
        !isSwarm,
      );
    });
  }

  it('are sometimes dense for a simulated built-in algorithm, unless its options are fixed', () => {
    const isDense = (subject) => (spec) =>
      isDeepStrictEqual(spec, drawDenseTest(subject, spec.seed));
    const dense = testsOf('sim', { system: 'raft' }).filter(isDense({ system: 'raft' }));
    assert.ok(dense.length > 4 && dense.length < 20);
    assert.ok(dense.some(({ schedule }) => schedule.some(({ on }) => on?.event !== undefined)));
    const fixed = { system: 'raft', systemOptions: { pieceSize: 5000 } };
    assert.ok(testsOf('sim', fixed).every(({ systemOptions }) => systemOptions.pieceSize === 5000));
  });

  it('scale a long outage with a layered test', () => {
    const subject = { system: 'raft', systemOptions: { electionTimeoutMs: 300 }, time: 20 };
    const entries = testsOf('sim', subject).flatMap(({ schedule }) => schedule);
    assert.ok(entries.some((entry) => entry.sequence === 'long-outage' && entry.for >= 10_000));
  });

  it('use only the partition style that the system supports', () => {
    const subject = { system: 'maelstrom', systemOptions: { bin: './node' } };
    const entries = testsOf('sim', subject).flatMap(({ schedule }) => schedule);
    const styles = entries.flatMap(({ fault }) => fault.style ?? []);
    assert.deepEqual(new Set(styles), new Set(['drop']));
    assert.ok(entries.every(({ target }) => !/leader|follower/.test(target)));
  });

  it('use the timeouts that an adapter declares', () => {
    const { recoveryTimeoutMs, opTimeoutMs } = systems.get('nats').defaults;
    for (const spec of testsOf('real', { system: 'nats' })) {
      assert.deepEqual(
        [spec.recoveryTimeoutMs, spec.opTimeoutMs],
        [recoveryTimeoutMs, opTimeoutMs],
      );
    }
  });

  for (const [system, world] of [
    ['raft', 'sim'],
    ['kv', 'sim'],
    ['kv', 'real'],
  ]) {
    it(`keep explicitly requested settings: ${system}, ${world}`, () => {
      const fixed = { nodes: 4, clients: 2, rate: 7, time: 12, opTimeoutMs: 777, check: 'true' };
      for (const spec of testsOf(world, { system, ...fixed })) {
        assert.deepEqual(spec, { ...spec, ...fixed });
        assert.ok(spec.schedule.every(({ at }) => at < 12_000));
      }
    });
  }

  it('have no faults if none is allowed', () => {
    for (const system of ['raft', 'kv']) {
      assert.ok(
        seeds.every((seed) => drawTest({ system, nemesis: [] }, seed).schedule.length === 0),
      );
    }
  });
});
