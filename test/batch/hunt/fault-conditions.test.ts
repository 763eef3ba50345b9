import assert from 'node:assert/strict';
import { factsOf } from '#src/batch/hunt/search-coverage';
import { buildSpec } from '#src/run/spec/build-spec';

const fault = (f: string, index: number, observation: object) =>
  [
    { f, value: { index, outcome: { kind: 'installed' } } },
    { f: `heal-${f}`, value: { index, observation } },
  ].map((one) => ({ ...one, process: 'nemesis', type: 'info', time: 0 }));

describe('the fault kinds beside a signature', () => {
  it('omit a fault that had no effect', () => {
    const spec = buildSpec({ system: 'raft', schedule: [] }, 1);
    const history = [
      ...fault('client-cut', 0, { kind: 'missed', cause: 'no traffic', remedy: '' }),
      ...fault('kill', 1, { kind: 'observed', counts: { 'nodes killed': 1 } }),
    ];
    const outcome = { verdict: { kind: 'passed' }, history, claims: [] };
    assert.deepEqual(factsOf({ spec, outcome }, { system: 'raft' }).faults, { kill: 1 });
  });
});
