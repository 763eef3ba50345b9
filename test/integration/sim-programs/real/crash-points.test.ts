import assert from 'node:assert/strict';
import { runReal } from '#src/batch/hunt/run-real';
import { temporaryFolder } from '../../../safety/support/counting-cluster.ts';
import { needsMounts } from '../../../safety/support/disk-user.ts';
import { hitsIn, inRecovery, loadCompacting, recoveryPoint, testOf } from '../compacting.ts';

describe('crash points on real processes', () => {
  before(loadCompacting);

  it('a kill falls between two calls of a recovery', async function () {
    needsMounts(this);
    await using store = await temporaryFolder();
    const options = { store: store.path, toxiproxy: 'embedded', findsPoints: true };
    const outcome = await runReal(testOf('recovery', inRecovery, 'real'), options);
    assert.ok(hitsIn(outcome).includes(recoveryPoint));
    assert.equal(outcome.verdict.by, 'checker');
  });
});
