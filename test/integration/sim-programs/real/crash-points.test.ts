import assert from 'node:assert/strict';
import { runReal } from '#src/batch/hunt/run-real';
import { temporaryFolder } from '../../../safety/support/counting-cluster.ts';
import { needsMounts } from '../../../safety/support/disk-user.ts';
import { at, hitsIn, inRecovery, loadCompacting, recoveryPoint, testOf } from '../compacting.ts';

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

  it('a kill follows the removal of any file', async function () {
    needsMounts(this);
    await using store = await temporaryFolder();
    const schedule = [at({ after: 'remove', before: 'any' }, { kind: 'kill' }, { at: 1000 })];
    const spec = { ...testOf('window', schedule, 'real'), time: 3 };
    const outcome = await runReal(spec, { store: store.path, toxiproxy: 'embedded' });
    assert.equal(outcome.verdict.by, 'checker');
  });
});
