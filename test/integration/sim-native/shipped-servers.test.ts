import assert from 'node:assert/strict';
import { buildSpec } from '#src/run/spec/build-spec';
import { diagnoseTest } from '#src/run/validate/diagnosis';
import { skip } from '#test/support/skip';
import { documentedTest, servers, simulateServer } from '../../../bench/sim-cost/servers.ts';

describe('the shipped servers in simulation', function () {
  this.timeout(1_800_000);

  it('each have a command in the manual', () => {
    assert.ok(servers.includes('kafka'));
    for (const server of servers) assert.equal(documentedTest(server)[1], server);
  });

  for (const system of servers) {
    it(`pass it twice with one hash, within the work budget: ${system} @nightly`, async function () {
      const { works, details } = await diagnoseTest(buildSpec({ system, schedule: [] }, 1));
      if (!works) skip(this, details.join('; '));
      const { exitCode, stdout, stderr } = await simulateServer(system);
      assert.equal(exitCode, 0, stdout + stderr);
    });
  }
});
