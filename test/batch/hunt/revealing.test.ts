/** A situation counts only with the request that would have revealed its bug. */

import assert from 'node:assert/strict';
import { requestsIn } from '#src/batch/hunt/situations/requests';
import { situations } from '#src/batch/hunt/situations/table';
import { buildSpec } from '#src/run/spec/build-spec';

const spec = buildSpec({ system: 'raft', nodes: 3, systemOptions: { electionTimeoutMs: 1000 } }, 1);

const fault = (kind, fromMs, untilMs, more = {}) => ({
  kind,
  resolved: ['n1'],
  strikes: [{ node: 'n1' }],
  leader: 'n1',
  startNs: fromMs * 1e6,
  endNs: untilMs * 1e6,
  ...more,
});

/** A request is `MS NODE F [KEY] [TYPE]`, and takes 10 ms. */
function shows(name, faults, requests, more = {}) {
  const history = requests.split(', ').flatMap((text, process) => {
    const [ms, node, f, key = 'k', type = 'ok'] = text.split(' ');
    const op = { process, node, f, key, value: process };
    return [
      { ...op, type: 'invoke', time: ms * 1e6 },
      { ...op, type, time: ms * 1e6 + 1e7 },
    ];
  });
  const system = { kinds: ['partition'], showsLeaders: true, electedNs: [0], snapshots: [] };
  return situations[name].isReached({
    spec,
    history,
    faults,
    ...system,
    ...requestsIn(spec, history),
    ...more,
  });
}

const isolation = fault('partition', 100, 3000);
const succeeded = '0 n1 write, 2000 n2 write';

describe('the revealing request', () => {
  for (const [name, faults, before, revealing, ...others] of [
    [
      'elections',
      [isolation],
      succeeded,
      '2100 n1 read k fail',
      '2100 n2 read',
      '2100 n1 read other',
      '3100 n1 read',
      '2100 n1 write',
    ],
    [
      'paused-leader',
      [isolation, fault('pause', 100, 2500)],
      succeeded,
      '2495 n1 read',
      '2100 n1 read k fail',
      '2900 n1 read',
    ],
    [
      'clock-back',
      [isolation, fault('clock', 100, 101, { parameters: { offsetMs: -9000 } })],
      succeeded,
      '2100 n1 read',
      '2100 n2 read',
    ],
    [
      'clock-ahead',
      [fault('clock', 0, 1, { parameters: { offsetMs: 9000 } })],
      '10 n1 write',
      '50 n2 write, 90 n2 read',
      '50 n1 write, 90 n2 read',
      '50 n2 write',
    ],
    [
      'recovery',
      [fault('kill', 100, 200)],
      '0 n1 write',
      '300 n1 read',
      '300 n2 read',
      '250 n1 write, 300 n1 read',
      '250 n1 write k info, 300 n1 read',
    ],
    [
      'deletes',
      [isolation],
      '0 n1 write',
      '2000 n2 delete, 3100 n1 read',
      '2000 n2 delete, 3100 n2 read',
      '2000 n2 delete new, 3100 n1 read new',
    ],
    [
      'transfer',
      [fault('transfer', 1900, 1901)],
      succeeded,
      '2100 n1 read',
      '2100 n2 read',
      '5000 n1 read',
    ],
    [
      'membership',
      [fault('membership', 100, 101)],
      '0 n1 write',
      '200 n1 write, 300 n1 read',
      '300 n1 read',
    ],
  ] as const) {
    it(`of ${name} is required`, () => {
      const counted = [revealing, ...others].filter((one) =>
        shows(name, faults, `${before}, ${one}`),
      );
      assert.deepEqual(counted, [revealing]);
    });
  }

  it('must reach a leader that has served, and has not restarted since', () => {
    const requests = `${succeeded}, 2100 n1 read`;
    assert.ok(!shows('elections', [{ ...isolation, leader: undefined }], requests));
    assert.ok(!shows('elections', [isolation, fault('kill', 500, 600)], requests));
    assert.ok(!shows('elections', [isolation], requests, { electedNs: [0, 50e6] }));
  });

  it('of a snapshot is a read at its node before a restart', () => {
    const installed = { snapshots: [{ node: 'n1', timeNs: 100e6 }] };
    const counts = (faults, node) =>
      shows('snapshot', faults, `0 n2 write, 300 ${node} read`, installed);
    assert.deepEqual(
      [counts([], 'n1'), counts([], 'n2'), counts([fault('kill', 150, 200)], 'n1')],
      [true, false, false],
    );
  });

  it('of a transaction is a read of a key that was written', () => {
    const history = [[['append', 1, 7]], [['r', 2, null]], [['r', 1, null]]].flatMap(
      (value, process) =>
        ['invoke', 'ok'].map((type) => ({ type, process, f: 'txn', value, time: process })),
    );
    assert.deepEqual(
      requestsIn(spec, history).reads.map(({ op }) => op.process),
      [2],
    );
  });
});
