import assert from 'node:assert/strict';
import { needGo } from '../../sim-go/support.ts';
import { useProjects } from '../support.ts';

describe('real stepped nodes', () => {
  const project = useProjects();

  for (const language of ['typescript', 'go']) {
    it(`recover from their log behind proxies, in ${language}`, async function () {
      if (language === 'go') needGo(this);
      const { dissent, schedule } = project(language);
      schedule({ at: 2000, for: 100, target: 'all', fault: { kind: 'kill' } });
      const output = await dissent(
        'test --world real --nodes 3 --workload counter --time 3 --rate 20 --schedule s.json',
      );
      assert.match(output, /fault kill +tested/);
      assert.match(output, /invariant state-machine-safety +tested/);
    });
  }

  it('are not blamed for a socket of their own', async () => {
    const { dissent, edit } = project('typescript');
    edit('raft.ts', 'export default', 'const step =');
    edit(
      'raft.ts',
      /$/,
      `let requests = 0;
      export default (inputs) => inputs.some(({ type }) => type === 'request') && ++requests > 8
        ? [{ node: 'n1', type: 'unsupported', what: 'socket', text: ':80' }]
        : step(inputs);`,
    );
    const line =
      'test --world real --nodes 1 --nemesis none --time 3 --rate 20 --recovery-timeout 2';
    assert.match(await dissent(line, 2), /opened its own socket/);
  });
});
