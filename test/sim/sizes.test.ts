import assert from 'node:assert/strict';
import { simulate } from '#src/run/execute/simulate';
import { buildSpec } from '#src/run/spec/build-spec';

const specOf = (sim, valueSize, systemOptions = {}) =>
  buildSpec(
    {
      system: 'raft',
      systemOptions,
      workload: 'register',
      workloadOptions: { valueSize },
      nodes: 3,
      clients: 3,
      rate: 10,
      time: 2,
      world: 'sim',
      sim,
      schedule: [],
    },
    1,
  );

/** The median latency of successful writes, in ms. */
async function medianLatency(spec) {
  const { history } = await simulate(spec);
  const invoked = new Map();
  const latencies = history.flatMap(({ type, f, process, time }) => {
    if (type === 'invoke') invoked.set(process, time);
    return type === 'ok' && f === 'write' ? [(time - invoked.get(process)) / 1e6] : [];
  });
  return latencies.toSorted((a, b) => a - b)[latencies.length >> 1];
}

async function eventsOf(spec) {
  const events = [];
  await simulate(spec, { witness: (event) => events.push(event) });
  return events;
}

describe('sizes in the simulator', () => {
  for (const part of ['disk', 'network']) {
    it(`makes a large write slower than a small one on a ${part} with limited bandwidth`, async () => {
      const sim = { [part]: { bytesPerSecond: 1e6 } };
      assert.ok((await medianLatency(specOf(sim, 32))) < 10);
      assert.ok((await medianLatency(specOf(sim, 20_000))) > 20);
      assert.ok((await medianLatency(specOf({}, 20_000))) < 10);
    });
  }

  it('delays the rename of a snapshot by snapshotMs', async () => {
    const firstRenameMs = async (disk) => {
      const events = await eventsOf(specOf({ disk }, 32, { compactBytes: 1000, compactRatio: 1 }));
      return events.find(({ kind }) => kind === 'rename').timeNs / 1e6;
    };
    assert.ok((await firstRenameMs({ snapshotMs: 300 })) - (await firstRenameMs({})) >= 295);
  });

  it('rejects a request above the size limit, as a real node does', async () => {
    const { history } = await simulate(specOf({ limits: { maxBatchBytes: 256 * 1000 } }, 2000));
    const writes = history.filter(({ type, f }) => type !== 'invoke' && f === 'write');
    assert.ok(writes.some(({ error }) => /too large/.test(error)));
    assert.ok(writes.every(({ type }) => type === 'fail'));
  });

  it('drops messages above the length limit, and those that find the send buffer full', async () => {
    for (const sim of [
      { limits: { maxMessageLength: 1500 } },
      { limits: { maxPeerBufferedBytes: 1000 }, network: { bytesPerSecond: 1e5 } },
    ]) {
      const events = await eventsOf({ ...specOf(sim, 2000), recoveryTimeoutMs: 500 });
      assert.ok(events.some(({ why }) => why === 'send limit exceeded'));
    }
  });

  it('passes limits to the algorithm', async () => {
    const spec = (limits) => ({ ...specOf({ limits }, 32), rate: 1000, clients: 30, time: 1 });
    const mostAtOnce = async (limits) => {
      let [most, run] = [0, 0];
      const observe = ({ ev }) => {
        run = ev === 'apply' ? run + 1 : ev === 'replied' ? run : 0;
        most = Math.max(most, run);
      };
      const witness = () => {
        run = 0;
      };
      await simulate(spec(limits), { observe, witness });
      return most;
    };
    assert.ok((await mostAtOnce({ maxCommitsPerStep: 1 })) < (await mostAtOnce({})));
  });
});
