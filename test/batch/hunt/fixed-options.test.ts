import assert from 'node:assert/strict';
import { buildTest } from '#src/batch/hunt/generate/build';

const generated = {
  network: { transport: 'datagram', duplicates: 0.1, lateDuplicates: 0.8 },
  disk: { fsyncMs: { min: 3, mean: 7 } },
  clients: { retryPauseMs: 9 },
};

const optionsWith = (sim: object) =>
  buildTest({ system: 'raft', sim }, 1, { world: 'sim', sim: generated }).sim;

describe("a hunt's fixed simulator options", () => {
  for (const [group, fixed] of Object.entries({
    network: { loss: 0.01 },
    disk: { snapshotMs: 5 },
    clients: { attemptTimeoutMs: 70 },
  })) {
    it(`keep the generated ones of ${group}`, () =>
      assert.partialDeepStrictEqual(optionsWith({ [group]: fixed })[group], {
        ...generated[group],
        ...fixed,
      }));
  }

  it('give a stream no late duplicates', () =>
    assert.equal(
      optionsWith({ network: { transport: 'stream' } }).network.lateDuplicates,
      undefined,
    ));
});
