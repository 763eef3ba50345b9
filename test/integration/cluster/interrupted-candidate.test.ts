import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { globSync } from 'node:fs';
import { Interrupted } from '#packages/core/errors';
import { runReal } from '#src/batch/hunt/run-real';
import { buildSpec } from '#src/run/spec/build-spec';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';

describe('a real test of a hunt', () => {
  it('leaves no run folder if it is interrupted while its cluster starts', async () => {
    await using store = await temporaryFolder();
    const late = new AbortController();
    const interrupt = () => late.abort(new Interrupted('the time to shrink is used up'));
    subscribe('dissent:cluster', interrupt);
    const spec = buildSpec({ system: 'raft', nodes: 1, time: 1 }, 1);
    const options = { store: store.path, toxiproxy: 'embedded', signal: late.signal };
    const outcome = await runReal(spec, options).finally(() =>
      unsubscribe('dissent:cluster', interrupt),
    );
    assert.equal(outcome, undefined);
    assert.deepEqual(globSync('*/2*', { cwd: store.path }), []);
  });
});
