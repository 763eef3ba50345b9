/** etcd's Raft as a durable Maelstrom node without an adapter, with and without its fsync. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { programStrategy } from '#src/batch/hunt/generate/program';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { built } from '#test/support/built';
import { useWarmWorker } from '#test/support/warm-worker';
import { needGo } from '../sim-go/support.ts';
import { needCompiler } from './support.ts';

describe('a Raft library as a durable Maelstrom node', () => {
  useWarmWorker();
  let cwd = '';
  const subject = (name: string) => ({
    system: 'maelstrom',
    systemOptions: { bin: join(cwd, name), durable: true, events: 'etcd' },
    workload: 'lin-kv',
  });

  async function verdictOf(name: string, fault: object) {
    const schedule = [{ at: 2000, for: 200, target: 'all', fault }];
    const request = { world: 'sim', nodes: 3, clients: 3, rate: 15, time: 4, schedule };
    return (await runInMemory(buildSpec({ ...subject(name), ...request }, 1))).verdict;
  }

  before(async function () {
    needGo(this);
    needCompiler(this);
    cwd = await built(
      "go build -o correct && sed -i '/Without this line/d' wal.go && go build -o unsynced",
      'test/integration/sim-native/systems/raft-library',
    );
  });

  it('needs its fsync to survive a power loss, but not a kill', async () => {
    const powerLoss = { kind: 'power-loss', unsynced: 'lost' };
    assert.equal((await verdictOf('correct', powerLoss)).kind, 'passed');
    assert.equal((await verdictOf('unsynced', { kind: 'kill' })).kind, 'passed');
    assert.equal((await verdictOf('unsynced', powerLoss)).kind, 'failed');
  });

  it('passes an election test of a hunt, with power losses and duplicates', async () => {
    const specs = Array.from({ length: 100 }, (_, i) =>
      programStrategy.generate(subject('correct'), i + 1),
    );
    const spec = specs.find(
      ({ focus, nodes, schedule, systemOptions }) =>
        focus === 'elections' &&
        nodes === 3 &&
        systemOptions.duplicates > 0 &&
        schedule.some(({ fault }) => fault.kind === 'power-loss'),
    );
    assert.equal((await runInMemory(spec)).verdict.kind, 'passed');
  });
});
