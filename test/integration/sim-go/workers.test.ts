import assert from 'node:assert/strict';
import { join } from 'node:path';
import { SimWorker } from '#src/run/programs/worker';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { needGo, programs } from './support.ts';

describe('a simulation worker with a Go server', () => {
  it('stays in use when another worker builds the same source', async function () {
    needGo(this);
    const system = await loadSystemFile(join(programs, 'kv.yaml'));
    const spec = buildSpec({ system, world: 'sim', nodes: 1, time: 0.1, schedule: [] }, 1);
    const job = { spec, stopsAtCrash: true };
    using first = new SimWorker({ isShortLived: true });
    using second = new SimWorker({ isShortLived: true });
    const { traceHash } = await first.run(job);
    await second.run(job);
    assert.equal((await first.run(job))?.traceHash, traceHash);
  });
});
