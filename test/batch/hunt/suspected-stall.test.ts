import assert from 'node:assert/strict';
import { stallContinuation } from '#src/batch/hunt/suspected-stall';
import { buildSpec } from '#src/run/spec/build-spec';
import { addSystem } from '#src/systems/index';

const system = 'suspected-server';
const kinds = ['kill', 'partition', 'client-cut'];
const ms = 1e6;

/** `writes` are the times at which n1 gets a write, each with that of its acknowledgement. */
function continuationOf(entries, writes, more = {}) {
  const schedule = entries.map(([at, until, target, kind = 'kill', on]) => {
    return { at, for: until - at, fault: { kind }, target, ...(on && { on }) };
  });
  const request = { system, world: 'sim', workload: 'register', nodes: 3, time: 20, schedule };
  const spec = { ...buildSpec(Object(request), 1), sentinel: true, ...more };
  const injections = schedule.flatMap(({ at, fault, target, ...entry }, index) => {
    const value = { index, target, resolved: [target], outcome: { kind: 'installed' } };
    const remark = { process: 'nemesis', type: 'info', value };
    return [
      { ...remark, f: fault.kind, time: at * ms },
      { ...remark, f: `heal-${fault.kind}`, time: (at + entry.for) * ms },
    ];
  });
  const requests = writes.flatMap(([at, acknowledgedAt], process) => {
    const write = { process, f: 'write', key: 'k', value: process, node: 'n1' };
    return [
      { ...write, type: 'invoke', time: at * ms },
      { ...write, type: acknowledgedAt ? 'ok' : 'info', time: (acknowledgedAt ?? at + 1500) * ms },
    ];
  });
  const history = [...injections, ...requests].toSorted((a, b) => a.time - b.time);
  const faults = schedule.map((entry) => {
    const outcome = { kind: 'installed' };
    return { entry, outcome, startNs: entry.at * ms, endNs: (entry.at + entry.for) * ms };
  });
  return stallContinuation(spec, Object({ history, faults }), kinds);
}

describe('the continuation of a suspected stall', () => {
  before(() => {
    const adapter = { name: system, command: () => ['kv'], connect: () => ({}), leads: () => true };
    addSystem({ ...adapter, electionTimeoutMs: 1000 }, `${system}.ts`);
  });
  const outage = [2000, 6000, 'n3'];
  const recovery = [6500, 6600];

  it('ends before the quorum changes, and keeps the other nodes away', () => {
    const test = continuationOf([outage, [9000, 9500, 'n2']], [[2500], recovery]);
    assert.deepEqual(
      [test.time, test.finalChecks, test.survivors],
      [5.999, ['survivors'], ['n1', 'n2']],
    );
    assert.deepEqual(
      test.schedule.map((entry) => [entry.target, entry.at + entry.for > 6000]),
      [['n3', true]],
    );
  });

  it('is that of the longest', () => {
    const test = continuationOf([outage, [9000, 14_000, 'n2']], [[2500], recovery, [9500]]);
    assert.deepEqual(test.survivors, ['n1', 'n3']);
  });

  for (const [reason, entries, writes, more] of [
    ['the quorum has served at last', [outage], [[2500, 5500], recovery]],
    ['it has had no write for long', [outage], [[4000], recovery]],
    ['a node of the quorum was down meanwhile', [outage, [4000, 4010, 'n2']], [[2500], recovery]],
    [
      'its election has triggered the next fault',
      [outage, [6000, 6400, 'n2', 'kill', { event: 'becomeLeader' }]],
      [[2500], recovery],
    ],
    ['there is no quorum', [outage, [2000, 6000, 'n2']], [[2500], recovery]],
    ['its clients were cut off', [outage, [2000, 6000, 'n1', 'client-cut']], [[2500], recovery]],
    ['no key is known to work', [outage], [[2500], recovery], { sentinel: false }],
  ] as const)
    it(`does not exist if ${reason}`, () =>
      assert.equal(continuationOf(entries, writes, more), undefined));
});
