/** A worker serves a whole hunt, so its parent must not keep what it has returned. */

import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { SimWorker } from '#src/run/programs/worker';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';

describe('a simulation worker', () => {
  it('retains no earlier run, and rejects jobs once it has exited', async () => {
    const system = await loadSystemFile('examples/systems/kv.yaml');
    const spec = buildSpec({ system, world: 'sim', nodes: 1, time: 0.1, schedule: [] }, 1);
    using worker = new SimWorker({ isShortLived: true });
    const run = async () => new WeakRef(await worker.run({ spec, stopsAtCrash: true }));
    const first = await run();
    await run();
    await setImmediate();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc()');
    assert.ok(first.deref() === undefined, 'the first run is still reachable');

    const pending = run();
    worker[Symbol.dispose]();
    await assert.rejects(pending, /exited \(SIGKILL\)/);
    await assert.rejects(run(), /exited \(SIGKILL\)/);
  });
});
