/** The timeline of a simulated program. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { readReport } from '#src/run/analyze/render';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

describe('the timeline of a program', () => {
  useWarmWorker();
  async function eventsOf(request, fault) {
    const schedule = [{ at: 300, for: 400, fault, target: 'n2' }];
    const small = { world: 'sim', nodes: 3, clients: 3, rate: 10, time: 1, schedule };
    const store = mkdtempSync(join(tmpdir(), 'dissent-timeline-'));
    try {
      const { folder } = await runTest(buildSpec({ ...small, ...request }, 1), { store });
      const { list, hasEveryMessage } = (await readReport(folder)).events;
      assert.equal(hasEveryMessage, true);
      return {
        list,
        messages: list.filter(({ kind, isRoutine }) => kind === 'message' && !isRoutine),
      };
    } finally {
      rmSync(store, { recursive: true });
    }
  }

  it('shows when messages arrive over TCP, and when a node is killed', async () => {
    const system = await loadSystemFile('examples/systems/kv.yaml');
    const { list, messages } = await eventsOf({ system }, { kind: 'kill' });
    const delivered = messages.filter(({ endMs }) => endMs !== undefined);
    assert.ok(delivered.length > messages.length / 2);
    assert.ok(delivered.every(({ timeMs, endMs }) => endMs > timeMs));
    assert.ok(delivered.some(({ label }) => label === 'HTTP 200'));
    const killed = list.filter(({ text, timeMs }) => text === 'killed' && timeMs < 1000);
    assert.deepEqual(
      killed.map(({ node, timeMs }) => [node, timeMs >= 300 && timeMs < 700]),
      [['n2', true]],
    );
  });

  it('shows the Maelstrom messages that a partition drops', async () => {
    const systemOptions = { bin: 'examples/maelstrom/broadcast.js' };
    const request = { system: 'maelstrom', systemOptions, workload: 'broadcast' };
    const { messages } = await eventsOf(request, {
      kind: 'partition',
      shape: 'isolate',
      style: 'drop',
    });
    const during = messages.filter(({ timeMs }) => timeMs > 310 && timeMs < 690);
    const isCut = ({ node, to }) => node === 'n2' || to === 'n2';
    assert.ok(during.some(isCut) && messages.some(({ endMs }) => endMs !== undefined));
    assert.ok(during.every((one) => isCut(one) === (one.endMs === undefined)));
  });
});
