/**
 * A Maelstrom node on examples/maelstrom/labrpc.go, whose followers refuse and which has no cas.
 */

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { summarize } from '#checkers/stats';
import { operationCounts } from '#src/batch/hunt/operation-counts';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { built } from '#test/support/built';
import { skip } from '#test/support/skip';
import { useWarmWorker } from '#test/support/warm-worker';

describe('a node that is written against labrpc', () => {
  useWarmWorker();
  let bin: string;
  before(async function () {
    if (process.platform !== 'linux' || spawnSync('go', ['version']).error)
      skip(this, 'needs Go on Linux');
    const command =
      "go mod init lab && mkdir labrpc && mv labrpc.go labrpc && go build -ldflags='-s -w'";
    bin = join(
      await built(command, 'test/fixtures/labrpc/main.go', 'examples/maelstrom/labrpc.go'),
      'lab',
    );
  });

  const specOf = (
    mode,
    schedule = [{ at: 600, for: 100, target: 'n2', fault: { kind: 'power-loss' } }],
  ) =>
    buildSpec(
      {
        system: 'maelstrom',
        systemOptions: { bin, args: [mode], durable: true, duplicates: 0.2, reordered: 0 },
        workload: 'lin-kv',
        workloadOptions: { activeKeys: 2 },
        world: 'sim',
        nodes: 3,
        clients: 6,
        rate: 50,
        time: 1,
        recoveryTimeoutMs: 1000,
        schedule,
      },
      1,
    );

  it('passes without forwarding and without cas', async () => {
    const spec = specOf('correct');
    const { verdict, history } = await runInMemory(spec);
    assert.equal(verdict.kind, 'passed', JSON.stringify(verdict));
    assert.equal(history.filter(({ f, type }) => f === 'cas' && type === 'fail').length, 1);
    assert.equal(summarize(history).valid, true);
    assert.equal(operationCounts(spec, history)['cas of lin-kv'], undefined);
  });

  it('fails if it loses its data', async () => {
    const { verdict } = await runInMemory(specOf('forgets'));
    assert.match(verdict.signature, /lost-write|linearizable/);
  });
});
