/**
 * The replay of a calibrated repro passes a fix, but not an edit that puts its bug out of reach.
 */

import assert from 'node:assert/strict';
import { isolate } from '#src/batch/hunt/generate/faults';
import { partsOf } from '#src/batch/hunt/repro/calibration';
import { replayAfter } from '#src/batch/hunt/repro/replay';
import { originOf, type Repro, reproOf, reproSchema } from '#src/batch/hunt/repro/repro';
import { passesNeeded } from '#src/batch/hunt/repro/reproduction-rate';
import { runSimulated } from '#src/batch/hunt/run-simulated';
import { calibrations } from '#src/batch/hunt/shrink/calibrate';
import { ReproRuns } from '#src/batch/replay/repro-runs';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { useWarmWorker } from '#test/support/warm-worker';

const simulate = (spec) => runSimulated(spec, { findsPoints: true });

/** With the fewest failures that give preconditions. */
async function calibrated(edits: string, request: object, adapter = 'raft'): Promise<Repro> {
  const system = await loadSystemFile(`test/fixtures/verdicts/${adapter}.yaml`);
  // As in a hunt.
  const sim = { statusMs: 1000, shortFinalPhase: true };
  const fixed = {
    system,
    world: 'sim',
    sim,
    systemOptions: { edits },
    opTimeoutMs: 200,
    ...request,
  };
  for (let seed = 1; seed < 30; seed += 1) {
    const spec = buildSpec(fixed, seed);
    const run = { spec, outcome: await simulate(spec) };
    if (run.outcome.verdict.kind !== 'failed') continue;
    const repro = reproOf(run, originOf(run));
    const start = { runs: 0, failed: 0, amplified: partsOf(spec) };
    for await (const calibration of calibrations(repro, start, simulate, simulate)) {
      if (calibration.failed === 3) {
        return reproSchema.parse({ ...repro, calibration });
      }
    }
  }
  assert.fail('the bug never showed');
}

/** With just enough variations for a pass, if all of them count. */
async function replayed(stored: Repro, edits: string, spare = 0) {
  const repro = { ...stored, spec: { ...stored.spec, systemOptions: { edits } } };
  const runs = ReproRuns.single('', repro, passesNeeded(stored.calibration) + spare);
  let elections = 0;
  const onRun = (_, outcome) => {
    elections += outcome.elections;
  };
  const { verdict } = await replayAfter({ outcome: await simulate(repro.spec) }, runs, { onRun });
  const { exitCode, detail } = runs.conclude();
  return { text: `${exitCode} ${verdict?.kind}: ${detail}`, elections };
}

describe('the preconditions of a repro', () => {
  useWarmWorker();
  it('include a snapshot', async () => {
    const repro = await calibrated('no-op skips-restore snapshot=5', {
      // With many keys, the writes that a node has missed are seldom overwritten.
      time: 3.5,
      workloadOptions: { activeKeys: 20 },
      schedule: [0, 1, 2].map((i) => ({
        at: 1200 * i,
        for: 1000,
        fault: { kind: 'kill' },
        target: 'leader',
      })),
    });
    const hidden = await replayed(repro, 'no-op skips-restore snapshot=1000');
    assert.match(hidden.text, /^2 undecided: .* had an installed snapshot, but (\d+) of \1 /);
    assert.match((await replayed(repro, 'no-op snapshot=5', 2)).text, /^0 passed/);
  });

  it("include the node's own compaction, which one in a shutdown does not replace", async () => {
    const schedule = [{ at: 700, for: 100, fault: { kind: 'kill', graceMs: 50 }, target: 'all' }];
    const killed = { ...schedule[0], at: 400, fault: { kind: 'kill' } };
    const load = { time: 1.2, rate: 40, clients: 2, workloadOptions: { readShare: 0.1 } };
    const request = { ...load, schedule: [killed, ...schedule] };
    const repro = await calibrated('bad-compact compact=5', request, 'compactor');
    const hidden = await replayed(repro, 'bad-compact compact=1000');
    assert.match(
      hidden.text,
      /^2 undecided: .* the log line "compacted the log", but (\d+) of \1 /,
    );
    assert.match((await replayed(repro, 'compact=5')).text, /^0 passed/);
  });

  it('include an election timeout, but not the election that the bug causes', async () => {
    const repro = await calibrated('no-op any-log', {
      time: 2,
      rate: 5,
      schedule: [{ at: 0, for: 1000, fault: isolate, target: 'follower' }],
    });
    const hidden = await replayed(repro, 'no-op any-log timeout=5000');
    assert.match(hidden.text, /^2 undecided: .* outlasted the election timeout, but (\d+) of \1 /);
    const fixed = await replayed(repro, 'no-op pre-vote');
    assert.match(fixed.text, /^0 passed/);
    assert.equal(fixed.elections, 0);
  });
});
