/** Triggers name only protocol events that the tested algorithm has. */

import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { algorithms } from '#src/builtin/consensus/algorithms';
import { eventNames } from '#src/builtin/consensus/words';
import { buildSpec } from '#src/run/spec/build-spec';

const kill = { at: 0, for: 200, fault: { kind: 'kill' }, target: 'one' };
const specOf = (triggers, request = {}) =>
  buildSpec(
    { system: 'raft', world: 'sim', time: 2, schedule: [{ ...kill, ...triggers }], ...request },
    7,
  );

describe('protocol event names in triggers', () => {
  for (const world of ['sim', 'real']) {
    it(`a typo is refused with the known names (${world})`, () => {
      assert.throws(() => specOf({ on: { event: 'becomeleader' } }, { world, trace: true }), {
        name: 'BadInput',
        message:
          /\[0\]\.on of the schedule: raft has no protocol event "becomeleader"; allowed: .*becomeLeader, .*conflictTruncated/,
      });
    });
  }

  it('is checked in `until` too', () => {
    assert.throws(() => specOf({ until: { event: 'toString' } }), /\[0\]\.until .*"toString"/);
  });

  it('an event of another algorithm is refused', () => {
    const on = { event: 'holeFilled' };
    assert.deepEqual(specOf({ on }, { system: 'paxos' }).schedule[0].on.event, on.event);
    assert.throws(() => specOf({ on }), /raft has no protocol event "holeFilled"/);
  });

  it('every event in the source of an algorithm is allowed', () => {
    const cwd = join(import.meta.dirname, '../../..');
    for (const [name, algorithm] of algorithms) {
      const sources = [`src/builtin/consensus/{.,${name}}/*.ts`, `study/algorithms/${name}/*.ts`];
      const emitted = globSync(sources, { cwd }).flatMap((file) =>
        [...readFileSync(join(cwd, file), 'utf8').matchAll(/\bev: '(\w+)'/g)].map(([, ev]) => ev),
      );
      assert.ok(emitted.includes((algorithm.log ?? algorithm.registers).firstEvent), name);
      assert.deepEqual([...new Set(emitted).difference(new Set(eventNames(algorithm)))], [], name);
    }
  });
});
