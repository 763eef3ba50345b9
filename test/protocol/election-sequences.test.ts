/** Single election sequences reach the state that they are meant for. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { independentStream } from '#packages/core/random/random';
import { compose, place } from '#src/batch/hunt/generate/compose';
import { electionSpace } from '#src/batch/hunt/generate/election-test';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

function testOf(sequence, mode, placement = {}) {
  const request = { system: 'elect', systemOptions: { mode }, world: 'sim', nodes: 3 };
  const spec = buildSpec({ ...request, rate: 1, time: 3, sim: { followsEvents: true } }, 1);
  const space = electionSpace(spec, request, ['partition', 'kill', 'client-cut']);
  const anchor = { at: 100, target: 'leader' };
  const slots = place(sequence, independentStream(1, 'test'), { ...space, anchor, ...placement });
  return { ...spec, schedule: compose(slots, space, 3000) };
}

describe('the election sequence', function () {
  this.timeout(120_000);
  useWarmWorker();
  before(() => loadSystemFile('test/protocol/fixtures/elect.yaml'));

  it('`second-vote` exposes a vote that is not persisted', async () => {
    const verdictOf = async (mode) =>
      (await runSimulated(testOf('second-vote', mode), { by: ['invariant'] })).verdict;
    assert.equal((await verdictOf('forgets')).by, 'invariant');
    assert.deepEqual(await verdictOf('correct'), { kind: 'passed' });
  });

  it('`late-votes` gives a candidate a stale vote, without any events', async () => {
    using store = mkdtempDisposableSync(`${tmpdir()}/dissent-sequence-`);
    const spec = testOf('late-votes', 'correct', { triggers: [], nodes: ['n2'] });
    const { folder } = await runTest(spec, { store: store.path });
    assert.match(readFileSync(`${folder}/nodes/n2/log`, 'utf8'), /candidate.*stale.*vote/);
  });
});
