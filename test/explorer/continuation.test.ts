import assert from 'node:assert/strict';
import { Continuation } from '#src/adapter/stepped/explorer/continuation';
import { EpisodeRun } from '#src/adapter/stepped/explorer/episode';
import { FaultFreePhase } from '#src/adapter/stepped/explorer/fault-free-phase';
import { drive, explore, setupWith, toyCluster, upTo, worldOf } from './set-up.ts';

const episode = { faults: ['partition', 'kill'] };
const oneKey = { activeKeys: 1, operationsPerKey: 5000, cas: false };

/** Runs these policies in turn, and returns the trace. */
function traceOf(setup, seed, ...policiesOf) {
  const [state, step] = [worldOf(setup, [], seed), toyCluster()];
  const run = new EpisodeRun(state, undefined, () => false);
  for (const policyOf of policiesOf) {
    run.policy = policyOf(state);
    for (let inputs = run.nextInputs(); inputs; inputs = run.nextInputs()) run.take(step(inputs));
  }
  return state.trace;
}

const faultFree = (state) => new FaultFreePhase(state, []);

describe('a continuation', () => {
  it('repeats its prefix, and then forces an election', () => {
    const setup = setupWith({ episode });
    for (const seed of upTo(10)) {
      const prefix = explore(setup, seed).state.trace.slice(0, 40);
      const state = worldOf(setup, [], seed);
      drive(state, new Continuation(state, prefix, { key: seed, culprit: 'n1' }));
      assert.deepEqual(state.trace.slice(0, prefix.length), prefix);
      assert.ok(state.trace.slice(prefix.length).some(({ fault }) => fault?.cuts?.length === 2));
    }
  });

  const setups = {
    'many keys': setupWith({ episode }),
    'a single key': setupWith({ episode, hasOneKey: true, workloadOptions: oneKey }),
  };

  for (const [name, setup] of Object.entries(setups))
    it(`repeats no update of ${name}, even after a fault-free phase`, () => {
      for (const seed of upTo(10)) {
        const explored = explore(setup, seed).state.trace;
        const continued = (prefix) => (state) => new Continuation(state, prefix, { key: seed });
        const first = traceOf(setup, seed, continued(explored), faultFree);
        const writes = traceOf(setup, seed, continued(first), faultFree).flatMap(({ op }) =>
          op?.f === 'write' ? op : [],
        );
        assert.equal(new Set(writes.map((op) => `${op.key} ${op.value}`)).size, writes.length);
        assert.equal(new Set(writes.map(({ key }) => key)).size === 1, setup.hasOneKey);
      }
    });
});
