import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { useProjects } from './support.ts';

describe('a comparison of stepped nodes', () => {
  const project = useProjects();

  async function compared(rest: string) {
    const { cwd, dissent, schedule } = project('typescript');
    schedule({ at: 1000, for: 3000, target: 'leader', fault: { kind: 'pause' } });
    await dissent(`compare dissent.yaml ${rest} --world sim --rate 30 --rounds 1 --seed 1`);
    return JSON.parse(readFileSync(join(cwd, 'store/latest/results.json'), 'utf8'));
  }

  it('sees the end of an outage before any timeout, and explains all bytes', async () => {
    const { table } = await compared('raft --nodes 3 --time 4 --op-timeout 4000 --schedule s.json');
    const partsOf = (name) =>
      table.find(({ metric }) => metric === name).values['small-raft'].parts;
    assert.ok(partsOf('lostMs').detection > 500 && partsOf('lostMs').return < 250);
    assert.ok(partsOf('bytesPerOp').Append > 0);
    assert.equal(partsOf('bytesPerOp').unexplained, undefined);
  });

  it('names tickMs only for a node without timers', async () => {
    const other = resolve('test/fixtures/outage/async.yaml');
    const { dependsOn } = await compared(`${other} --nodes 1 --time 1 --nemesis none`);
    assert.deepEqual(
      dependsOn.filter(({ setting }) => setting === 'tickMs'),
      [{ setting: 'tickMs', system: 'small-raft', amount: 100 }],
    );
  });
});
