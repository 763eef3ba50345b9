import assert from 'node:assert/strict';
import { useProjects } from './support.ts';

describe('a campaign after one that failed', () => {
  const create = useProjects();

  it('says whether the repro still fails, until it passes @nightly', async () => {
    const { dissent, edit } = create('typescript');
    let seed = 0;
    const night = (group: string, expected: number): Promise<string> =>
      dissent(
        `chaos --groups ${group} --seed ${++seed} --minutes 0.05 --workers 1 --shrink-budget 0`,
        expected,
        {
          msPerRun: 1000,
        },
      );
    // Only a node that restarts has records.
    edit('raft.ts', 'this.load(record);', "{ throw Error('bug'); $& }");
    await night('processes', 1);
    assert.match(
      await night('links', 0),
      /1 open bug still fails.*still fails: the recorded.*not\s+affect\s+the\s+exit/s,
    );
    const again = await night('processes', 1);
    assert.match(again, /Bugs: 1 open, 0 fixed.*Its earlier repro still fails/s);
    assert.doesNotMatch(again, /affect\s+the\s+exit/);
    edit('raft.ts', "throw Error('bug')", '');
    // Both failing campaigns have left a repro.
    assert.match(await night('links', 0), /No failure.*Bugs: 0 open, 1 fixed/s);
    assert.doesNotMatch(await night('links', 0), /Bugs:/);
  });
});
