import assert from 'node:assert/strict';
import { buildSpec } from '#src/run/spec/build-spec';
import { neverStoredAdvice } from '#src/run/storage/never-stored';
import { outageRemarks } from '#src/system-kind/tolerance';

/** n1 returns from this fault after one second. */
function adviceFor(fault: 'kill' | 'pause', neverStored: string[], failedAtMs = 2000) {
  const history = outageRemarks[fault].map((value, index) => ({
    index,
    time: index * 1e9,
    process: 'nemesis',
    type: 'info',
    f: 'outage',
    node: 'n1',
    value,
  }));
  const spec = buildSpec({ system: 'etcd', nodes: 2 }, 1);
  return neverStoredAdvice({ spec, history, circumstances: { neverStored } }, failedAtMs);
}

describe('the note on a node that never stored anything', () => {
  it('suggests excluding kills only if no node has storage', () => {
    assert.match(adviceFor('kill', ['n1', 'n2']), /^n1 restarted .*data directory.*excludeFaults/);
    assert.match(adviceFor('kill', ['n1']), /although other nodes did(?!.*excludeFaults)/);
  });

  it('needs a restart of that node before the failure', () => {
    assert.equal(adviceFor('kill', ['n2']), undefined);
    assert.equal(adviceFor('pause', ['n1', 'n2']), undefined);
    assert.equal(adviceFor('kill', ['n1', 'n2'], 500), undefined);
  });
});
