/** The probe behind `calls-return`, on a scripted client. */

import assert from 'node:assert/strict';
import { probeCalls } from '#src/run/recovery/calls';

/** Returns the second at which the wait ended, and whether the call had returned. */
async function awaited(switchesAt: (seconds: number) => number, returnsAt = Infinity) {
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  let seconds = 0;
  const call = { client: 'c1', f: 'read', key: 'k', sinceNs: 0 };
  const openCalls = () =>
    seconds < returnsAt ? [{ ...call, switches: 1000 + Math.floor(switchesAt(seconds)) }] : [];
  const clock = { nowNs: () => seconds * 1e9, sleepUntil: async (ns) => (seconds = ns / 1e9) };
  const hasReturned = await probeCalls(
    Object({
      core: { nodes, clock, signal: new AbortController().signal },
      run: { stage: { system: { world: { nodes }, openCalls } } },
      patience: { recoveryTimeoutMs: 60_000 },
      electionTimeoutMs: 1000,
      plan: { requests: [] },
      own: { lastAcknowledged: () => undefined },
      record: () => undefined,
    }),
  );
  return [Math.floor(seconds), hasReturned];
}

describe("a program's own client", () => {
  it('is awaited while it backs off between other nodes', async () => {
    assert.deepEqual(await awaited((s) => s / 30, 150), [150, true]);
    assert.deepEqual(await awaited((s) => s / 55, 1100), [1100, true]);
    assert.deepEqual(await awaited((s) => Math.log2(1 + s), 63), [63, true]);
  });

  it('fails if it stays with one node, stops trying, or goes round the nodes for ever', async () => {
    assert.deepEqual(await awaited(() => 0), [60, false]);
    assert.deepEqual(await awaited((s) => Math.min(s / 30, 2)), [120, false]);
    assert.deepEqual(await awaited((s) => s), [110, false]);
  });
});
