/** A stored repro keeps finding its bug when its execution changes. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { reproSize } from '#reports/hunt/failure-lines';
import { failureTitle } from '#reports/verdict/failure-title';
import { describeReplay, replayRepro } from '#src/batch/hunt/repro/replay';
import { type Repro, replayCommand } from '#src/batch/hunt/repro/repro';
import { sameCrash } from '#src/run/analyze/verdict';
import { buildSpec } from '#src/run/spec/build-spec';

/** A stale read as shrunk by the first release. Its exact execution no longer fails. */
const stored = (reads: string): Repro => ({
  kind: 'dissent-repro',
  spec: {
    ...buildSpec(
      {
        system: 'raft',
        systemOptions: { reads, checkQuorum: false },
        world: 'sim',
        workload: 'counter',
        nodes: 3,
        clients: 6,
        rate: 150,
        time: 0.33,
        opTimeoutMs: 150,
      },
      9,
    ),
    schedule: [
      { at: 329, for: 20, fault: { kind: 'power-loss', unsynced: 'lost' }, target: 'all' },
    ],
    operations: [{ at: 322, thread: 5, f: 'add', key: 'c1', value: 820 }],
  },
  failure: { by: 'invariant', name: 'I17 read-fence', explanation: 'a stale read' },
  traceHash: 'of another version',
  operations: 7,
  origin: { seed: 6, faults: 4, operations: 500, tried: 90 },
});

describe('replaying a repro whose execution has changed', function () {
  this.timeout(60_000);

  it('finds the bug in a variation, the same one every time', async () => {
    const repro = stored('local-leader');
    assert.equal((await replayRepro(repro, { variations: 0 })).kind, 'other');
    const replayed = await replayRepro(repro);
    assert.equal(replayed.kind, 'same-failure');
    assert.match(describeReplay(replayed, repro), /in variation \d+: .*The fix is incomplete/);
    assert.deepEqual(await replayRepro(repro), replayed);
  });

  it('passes once the bug is fixed, and says how many variations it tried', async () => {
    const repro = stored('read-index');
    const replayed = await replayRepro(repro, { variations: 6 });
    assert.match(describeReplay(replayed, repro), /now nothing fails, .* 6 variations/);
    const unchanged = await replayRepro({ ...repro, traceHash: replayed.traceHash });
    assert.equal(unchanged.variations, undefined);
  });
});

describe('the printed summary of a repro', () => {
  it('shows a crash message without masking its numbers', () => {
    const explanation = 'n2 ended with exit code 1\nits last words';
    const title = failureTitle({ by: 'crash', name: sameCrash(explanation), explanation });
    assert.equal(title, 'crash: n2 ended with exit code 1');
  });

  it('does not say "shrunk" if nothing was removed', () => {
    const failure = {
      seed: 1,
      by: 'crash',
      invariant: '',
      explanation: '',
      faults: 2,
      operations: 9,
      repro: 'x',
      shrinkSeconds: 0,
    };
    assert.equal(reproSize(failure), 'shrunk to 2 faults and 9 operations');
    assert.match(reproSize({ ...failure, faults: 0 }), /0 injected faults/);
    assert.doesNotMatch(reproSize({ ...failure, unshrunk: true }), /shrunk/);
  });

  it('quotes its path for the shell', () => {
    const path = "my runs/Jo's $HOME.json";
    const script = `set -- ${replayCommand(path)}; printf %s "$#:$4"`;
    assert.equal(execFileSync('sh', ['-c', script], { encoding: 'utf8' }), `4:${path}`);
  });
});
