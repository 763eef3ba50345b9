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

describe('a single-decree Paxos as a Maelstrom node', () => {
  useWarmWorker();
  const create = useProjects();
  const failover =
    'test --seed 1 --nodes 3 --time 1 --rate 15 --nemesis none --final-checks failover';
  function project() {
    const made = create('../maelstrom');
    made.edit(
      'dissent.yaml',
      /maelstrom:.*/s,
      'maelstrom: { command: node consensus.js, workload: consensus }\ntolerates: minority\n',
    );
    return made;
  }

  it('passes its final checks, and fails if it ignores accepted values', async () => {
    const { dissent, edit } = project();
    await dissent(failover);
    edit('consensus.js', 'one.accepted ?? []', '[]');
    assert.match(await dissent(failover, 1), /agreement/);
  });

  it('must decide new keys during an outage, and not only repeat decisions', async () => {
    const { dissent, edit } = project();
    edit('consensus.js', /2 \* (responses.push.*) > nodes/, '$1 === nodes');
    edit(
      'consensus.js',
      /on\('decide'.*/,
      `const chosen = new Map(); $& if (chosen.has(key)) return chosen.get(key);`,
    );
    edit(
      'consensus.js',
      /return (\{ type: 'decide_ok', value \})/,
      'return chosen.set(key, $1).get(key)',
    );
    assert.match(await dissent(failover, 3), /outage that it should tolerate/);
  });
});
