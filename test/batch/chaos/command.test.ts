import assert from 'node:assert/strict';
import { commandOf } from '#src/batch/chaos/api';
import { loadSystemFile } from '#src/run/spec/system-files';

describe('the command that repeats a campaign', () => {
  it('has the options of its real runs, workers and shrinking', () => {
    const input = { systems: ['raft'], keep: 'failures', workers: 3, shrinkBudgetSeconds: 0 };
    assert.equal(
      commandOf(input, { toxiproxy: 'real', ports: { from: 2000, to: 3000 } }, ['raft']),
      'npx dissent chaos raft --minutes 15 --seed 1 --toxiproxy real --ports 2000-3000 --workers 3 --keep failures --shrink-budget 0',
    );
  });

  it('names the default world if the adapter declares another', async () => {
    const systems = [await loadSystemFile('examples/libraries/typescript/dissent.yaml')];
    assert.match(commandOf({ systems }, { toxiproxy: 'auto' }, systems), / --world both$/);
  });
});
