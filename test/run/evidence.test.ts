/** Downtime, headlines and liveness evidence of a simulated program under written schedules. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { huntSummary } from '#reports/hunt/console';
import { compare } from '#src/batch/compare/compare';
import { concludeAgain } from '#src/batch/compare/conclude-again';
import { pageFrom } from '#src/batch/hunt/repro/explain';
import { systemGiven } from '#src/batch/system-argument';
import { readReport } from '#src/run/analyze/render';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { useWarmWorker } from '#test/support/warm-worker';

describe('the report of a simulated relay', function () {
  this.timeout(120_000);
  useWarmWorker();
  const store = mkdtempSync(join(tmpdir(), 'dissent-evidence-'));
  after(() => rmSync(store, { recursive: true }));
  const adapter = (name) => join(import.meta.dirname, 'fixtures', 'relay', `${name}.yaml`);
  const small = { world: 'sim', nodes: 3, clients: 6, rate: 40, time: 3, recoveryTimeoutMs: 2000 };
  const kill = (target) => [{ at: 1000, for: 300, fault: { kind: 'kill' }, target }];
  const run = async (request) =>
    runTest(buildSpec({ ...small, system: await systemGiven(adapter('relay')), ...request }, 1), {
      store,
    });

  it('shows who served, the traffic and the repeating log lines of a liveness failure', async () => {
    const { folder, results } = await run({ schedule: kill('n3') });
    const { nodes, traffic } = results.evidence.liveness;
    assert.deepEqual(
      nodes.map(({ served }) => served > 0),
      [true, true, false],
    );
    assert.deepEqual(
      traffic.links.flatMap(({ from, to, sent }) => (sent > 0 ? `${from}->${to}` : [])),
      ['n1->n2', 'n2->n1'],
    );
    const failure = {
      ...pageFrom(await readReport(folder)),
      by: 'liveness',
      invariant: '',
      explanation: '',
      repro: '',
    };
    const text = huntSummary({
      failures: [failure],
      runs: 1,
      seconds: 1,
      seedsPerSecond: 1,
      coverage: {},
      neverReached: [],
    }).join('\n');
    assert.match(text, /n3 \(\d+ times\) kept logging: join attempt \d+ rejected/);
    assert.match(text, /n1 and n2 served \d+ of .*; n3 served none of \d+ reads \(.*500/);
    assert.match(text, /links of n3 since the heal: outgoing none; incoming none/);
  });

  it('headlines a write that was lost in a crash and overwritten later', async () => {
    const workloadOptions = { activeKeys: 5, operationsPerKey: 1000 };
    const { results } = await run({ nodes: 1, time: 5, workloadOptions, schedule: kill('n1') });
    assert.equal(results.checkers['lost-writes'].valid, true);
    assert.match(results.evidence.headline, /^Lost write: .* after a process kill$/);
  });

  it('shows no offered rate for a closed loop', async () => {
    const { folder } = await run({ nodes: 1, clients: 1, time: 0.1, closedLoop: true });
    assert.equal((await readReport(folder)).test.rate, undefined);
  });

  it('compares systems at the outage threshold of the slowest, with one mix of operations', async () => {
    const schedule = [{ at: 1500, for: 190, fault: { kind: 'pause' }, target: 'n1' }];
    const systems = ['relay', 'batching'].map(adapter);
    const { folder, result } = await compare(
      { ...small, nodes: 1, systems, schedule, rounds: 1, seed: 1 },
      { store },
    );
    const downtime = ({ table }) => table.find(({ metric }) => metric === 'lostMs').values;
    assert.deepEqual(result.outageThreshold, { ms: 400 });
    assert.deepEqual([downtime(result).relay.mean, downtime(result).batching.mean], [0, 0]);
    assert.match(
      readFileSync(join(folder, 'runs', 'latest', 'test.json'), 'utf8'),
      /"dedicatedReaders": false/,
    );
    await concludeAgain(folder, { checks: false, outageThresholdMs: 100 });
    const again = await concludeAgain(folder, { checks: false });
    assert.deepEqual(again.result.outageThreshold, { ms: 100, isSet: true });
    assert.ok(downtime(again.result).relay.mean >= 100);
  });
});
