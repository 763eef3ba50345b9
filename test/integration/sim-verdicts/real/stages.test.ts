import assert from 'node:assert/strict';
import { type Edit, useUnfinishedRaft } from '../unfinished-raft.ts';

describe('a Raft that only elects', () => {
  const run = useUnfinishedRaft();

  it('gets no request on real processes', async () => {
    const edit: Edit = ['src/raft.js', "throw new Error('not implemented')", 'process.exit(1)'];
    const proxied: Edit = ['dissent.yaml', /network: namespaces.*/, ''];
    const test = 'test --world real --nodes 3 --time 1';
    assert.match(await run('elections', test, 0, edit, proxied), /election-safety +tested/);
  });
});
