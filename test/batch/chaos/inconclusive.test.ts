import assert from 'node:assert/strict';
import { HarnessFailure, Undecided } from '#packages/core/errors';
import { campaignMarkdown } from '#reports/campaign/markdown';
import { campaignConsole } from '#reports/campaign/text';
import { commandsOf } from '#src/batch/chaos/api';
import { failedHunt } from '#src/batch/chaos/hunt-cell';
import { summaryOf } from '#src/batch/chaos/summary/summary';
import { rebased } from '#src/batch/formats/merge-campaigns';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { campaign, huntOf, run } from './support.ts';

const commands = commandsOf({ systems: ['./my raft.yaml'], corpus: 'corpus' }, {}, ['raft']);
const command = commands.hunt('raft', { minSuccesses: 3 }, ['kill', 'pause']);
const inconclusive = (result) => ({ ...huntOf({ valid: 'unknown', ...result }), command });
const summary = (parts, earlier?) => summaryOf(rebased(campaign(parts), '.', '.'), 'out', earlier);
const printed = (parts, earlier?) => campaignConsole(summary(parts, earlier)).join('\n');

describe('an inconclusive campaign', () => {
  it('names each cause once, with its seed and a command', () => {
    const undecidedSeeds = [
      { seed: 4, reason: 'n1 did not start' },
      { seed: 5, reason: 'n2 did not start' },
      { seed: 6, reason: 'too hard', replay: 'npx dissent replay kept' },
    ];
    const hunts = [inconclusive({ undecided: 3, undecidedSeeds })];
    for (const text of [printed({ hunts }), campaignMarkdown(summary({ hunts }))]) {
      assert.match(text, /2 results are inconclusive, .*seed 4.*: n1 did not start/);
      assert.match(text, /also in everything, seed 5.*too hard.*npx dissent replay kept/s);
      assert.match(
        text,
        /hunt '.\/my raft.yaml' --world sim --nemesis kill,pause --min-successes 3 --seed 4 --runs 1/,
      );
    }
  });

  it('says what the tests of a hunt lack together', () => {
    const hunts = [inconclusive({ idle: 9, tested: { faults: { kill: 0 } } })];
    assert.match(
      printed({ hunts }),
      /only 1 of 10 tests.*no fault took effect.*--seed 1 --runs 10/s,
    );
  });

  it('blames neither the time nor the harness for a program that cannot be simulated', () => {
    const options = { seed: 1, shard: { index: 1, of: 1 }, commands };
    const ending = (error) => printed({ hunts: [failedHunt({ system: 'raft' }, options, error)] });
    assert.match(
      ending(new Undecided('not deterministic')),
      /Inconclusive: .*inconclusive: not determ/,
    );
    assert.match(ending(new HarnessFailure('no space')), /Harness failed: .*no space/);
  });

  it('has a command for a real run, with or without its folder, and for a lack of time', () => {
    const again = commands.realCell({ group: { name: 'storm' }, seed: 9 });
    const runs = [run({ exitCode: 255, command: again }), run({ exitCode: 2, folder: 'real/1' })];
    assert.match(printed({ runs }), /--seed 9 --world real --groups storm\n.*replay out\/real\/1/s);
    const late = { notRun: ['real raft storm'], longerCommand: commands.campaign(7) };
    assert.match(printed({ ...late, runs: [run({})] }), /With more time: .* --minutes 7 /);
    assert.doesNotMatch(printed({ ...late, runs }), /no time/);
  });

  it('prints the lines of a reason as lines', () => {
    const text = printed({ runs: [run({ exitCode: 2, reasons: ['stalled\nn1 is idle'] })] });
    assert.match(text, /: stalled\.\n.* {4}stalled\n {4}n1 is idle/s);
    assert.doesNotMatch(text, /u000a/);
  });
});

describe('a simulated campaign', () => {
  it('says that only its failures are compared with earlier ones', () => {
    const night = { hunts: [huntOf({})] };
    assert.match(printed(night, [campaign(night)]), /Only failures are compared with the previous/);
  });
});

describe('the retry of an unconfirmed membership change', () => {
  for (const change of ['add', 'replace']) {
    it(`has a spare node (${change})`, async () => {
      const schedule = [
        { at: 100, for: 4500, fault: { kind: 'kill' }, target: 'all' },
        { at: 200, for: 100, fault: { kind: 'membership', change }, target: 'one' },
      ];
      const spec = buildSpec(
        { system: 'paxos', world: 'sim', nodes: 3, rate: 5, time: 5, schedule },
        1,
      );
      const { faults } = await runInMemory({ ...spec, nemesis: ['kill', 'membership'] });
      assert.deepEqual(
        faults.map(({ outcome }) => outcome.kind),
        ['installed', 'aborted', 'installed'],
      );
    });
  }
});
