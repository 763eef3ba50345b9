/** Nodes that run another build of this package. */

import assert from 'node:assert/strict';
import { BadInput } from '#packages/core/errors';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { temporaryFolder } from '../../safety/support/counting-cluster.ts';

describe('another build for an upgrade', () => {
  const refusals = [
    ['must exist before the run starts', 'real', /^there is no dissent in /],
    ['is refused in simulation', 'sim', /on the local host only, not in simulation$/],
  ] as const;
  for (const [title, world, why] of refusals) {
    it(title, async () => {
      await using folder = await temporaryFolder();
      const systemOptions = { upgradeTo: folder.path };
      const spec = buildSpec({ system: 'raft', systemOptions, world, time: 1 }, 1);
      await assert.rejects(runTest(spec, { store: folder.path }), (error) => {
        assert.ok(error instanceof BadInput);
        assert.match(error.message.split('\n')[0] ?? '', why);
        return true;
      });
    });
  }
});
