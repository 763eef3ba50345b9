/** What the adapter of a Maelstrom node does besides the uses of the matrix. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { failover } from '#src/batch/failover/failover';
import { hunt } from '#src/batch/hunt/hunt';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';
import { useProjects } from '../sim-stepped/support.ts';

describe('a Maelstrom node with an adapter', () => {
  useWarmWorker();
  const create = useProjects();

  it('gets a mapping that is proven on a change of leader', async () => {
    const { dissent, edit } = create('../maelstrom');
    edit('dissent.yaml', / {2}messages:.*/s, '');
    const output = await dissent('adapter --save-mapping');
    assert.match(output, /events.leader matches.*checked for [^\n]*up-to-date-vote.*Saved/s);
    assert.match(await dissent('adapter'), /these rules catch a violation/);
  });

  it('gets a repro for a crash in the run from which its mapping is proposed', async () => {
    const { dissent, edit } = create('../maelstrom');
    edit('dissent.yaml', / {2}messages:.*/s, '');
    // Only an isolated node campaigns three times in a row.
    edit('dissent.yaml', 'electionTimeoutMs: 300', 'electionTimeoutMs: 500');
    edit(
      'raft.js',
      'role = name;',
      "node.tries = name === 'candidate' ? (node.tries ?? 0) + 1 : 0; if (node.tries > 2) throw new Error('lost'); $&",
    );
    const output = await dissent('adapter', 1);
    assert.match(output, /✗ n\d crashed in the run with faults.*look like Raft.*\.repro\.json/s);
    assert.doesNotMatch(output, /checks its client/);
  });

  it('gets its options, and exits with 2 for a limit that it reports before it ends', async () => {
    const { dissent, edit } = create('../maelstrom');
    edit('dissent.yaml', 'tolerates', 'options: { reason: a socket }\n$&');
    const report = "console.log(JSON.stringify({ type: 'unsupported', text: options.reason }))";
    edit('raft.js', 'setInterval', `on('init', ({ options }) => process.exit(${report})); $&`);
    assert.match(await dissent('test', 2), /cannot be tested this way: a socket/);
  });

  it('is hunted and fails over from code, in another folder', async () => {
    const { cwd } = create('../maelstrom');
    const system = await loadSystemFile(join(cwd, 'dissent.yaml'));
    const size = { world: 'sim', nodes: 3, seed: 1 } as const;
    const hunted = await hunt({
      system,
      ...size,
      runs: 1,
      workers: 1,
      time: 2,
      rate: 10,
      out: cwd,
    });
    assert.deepEqual([hunted.runs, hunted.failures], [1, []]);
    const request = { systems: [system], ...size, times: 1, rate: 60, ways: ['kill'] };
    assert.equal((await failover(request, { store: cwd })).exitCode, 0);
  });
});
