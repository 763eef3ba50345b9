import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attemptsSince } from '#nemesis/scenario/cluster-watch';
import { scenariosIn } from '#nemesis/scenario/record';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { writeLatenciesIn } from '#packages/core/metrics/service';
import { measureScenario } from '#src/batch/scorecard/measure';
import { readRecorded } from '#src/run/folder/recorded';
import { dissentInProcess } from '#test/support/command';

describe('a scorecard on real processes', () => {
  it('shows a cluster without a quorum as down until healed, and names what it ran', async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'scorecard-'));
    const cwd = folder.path;
    const schedule = [{ target: 'n1,n2', fault: 'kill' }];
    writeFileSync(join(cwd, 'no-quorum.json'), JSON.stringify({ schedule }));
    // The long threshold keeps a busy host from delaying the start of the scenario.
    const line =
      'compare raft --seed 1 --scenario no-quorum.json --nodes 3 --time 3 --rate 30 --outage-threshold 1000 --toxiproxy embedded --json';
    const { stdout, all } = await dissentInProcess(line.split(' '), { cwd });
    const { scorecard, setup, columns } = JSON.parse(stdout);
    assert.deepEqual([setup.world, setup.rate, columns[0].nodes], ['real', 30, 3]);
    assert.match(setup.proxy, /embedded/);
    const [cell] = scorecard;
    assert.equal(cell.failure, undefined, all);
    assert.match(readFileSync(join(cwd, 'store/latest/summary.md'), 'utf8'), /\| no-quorum \|/);
    const { history, spec, circumstances } = await readRecorded(
      join(cwd, 'store/latest', cell.folder),
    );
    const [played] = scenariosIn(history);
    const faults = faultWindowsOf(history);
    if ('unmet' in played) {
      // The host gave the cluster no two calm seconds in thirty.
      assert.match(played.unmet, /did not serve steadily/);
      assert.deepEqual([cell.outcome, faults], ['not-tested', []]);
      return;
    }
    // No load lets one of three nodes serve. It can only make the scorecard withhold that outcome.
    const held = { fromNs: faults[0].startNs, toNs: played.healNs };
    assert.deepEqual(writeLatenciesIn(attemptsSince(history, held.fromNs), held), []);
    const { outcome, reason } = measureScenario({ history }, played, spec);
    assert.match(`${outcome}: ${reason}`, /^down-until-healed: No node could reach a quorum/);
    const { harnessLag } = circumstances;
    const shown = measureScenario({ history, harnessLag }, played, spec);
    assert.deepEqual([cell.outcome, cell.reason], [shown.outcome, shown.reason]);
  });
});
