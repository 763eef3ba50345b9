import assert from 'node:assert/strict';
import { timeoutsInWords } from '#reports/kit/setup-text';
import { timeoutsOf } from '#src/batch/timeouts';
import { subjectOf } from '#src/run/spec/subjects';
import { loadSystemFile } from '#src/run/spec/system-files';

describe('the timeouts of compared systems', () => {
  it('are stated with their defaults, once for systems that share them', () => {
    const names = ['zookeeper', 'mongodb:electionTimeoutMs=900', 'etcd', 'etcd:preVote=false'];
    const bySystem = Object.fromEntries(names.map((name) => [name, timeoutsOf(subjectOf(name))]));
    assert.deepEqual(timeoutsInWords({ ...bySystem, plain: [] }), [
      'Timeouts of zookeeper: tickTime=500, syncLimit=4, initLimit=20.',
      'Timeouts of mongodb:electionTimeoutMs=900: electionTimeoutMs=900, heartbeatMs=500.',
      'Timeouts of etcd and etcd:preVote=false: heartbeatMs=50, electionTimeoutMs=300.',
    ]);
  });

  it('include the election timeout that an adapter declares', async () => {
    const name = await loadSystemFile('examples/libraries/typescript/dissent.yaml');
    assert.deepEqual(timeoutsOf(subjectOf(name)), ['electionTimeoutMs=1000']);
  });
});
