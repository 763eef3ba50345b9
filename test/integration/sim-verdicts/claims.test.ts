/** Set-ups in which a check silently misses. None may pass. */

import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gapsOfRun } from '#packages/core/claim';
import { huntSummary } from '#reports/hunt/console';
import { huntExitCode, huntResultSchema, merge } from '#src/batch/formats/hunt-result';
import { hunt } from '#src/batch/hunt/hunt';
import { linesToAdd } from '#src/batch/hunt/situations/needs';
import { replaySuite } from '#src/batch/replay/suite';
import { analyze } from '#src/run/analyze/analyze';
import { runTest } from '#src/run/run-test';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadSystemFile } from '#src/run/spec/system-files';
import { customKinds, eventKinds } from '#src/system-kind/events/events';
import { huntReportText } from '#test/support/hunt-report';
import { useWarmWorker } from '#test/support/warm-worker';
import { fixture } from './support.ts';

const size = {
  workload: 'register',
  nodes: 1,
  clients: 3,
  rate: 20,
  time: 2,
  recoveryTimeoutMs: 2000,
};
const restart = [{ at: 1200, for: 100, target: 'all', fault: { kind: 'kill' } }];
/** The nodes replicate nothing, so they agree only as long as clients do not write. */
const cluster = { nodes: 2, workloadOptions: { readShare: 1 } };

describe('the claims of a program', () => {
  useWarmWorker();
  const store = mkdtempSync(join(tmpdir(), 'dissent-claims-'));
  after(() => rmSync(store, { recursive: true, force: true }));

  function adapter(name: string, events: object, lines: readonly string[] = []) {
    const fields = {
      name,
      options: { defects: 'none', say: 'up' },
      command: ['node', fixture('journal.mjs'), '{dir}', '{client.host}', '{client.port}'],
      env: { DEFECTS: '{defects}', SAY: '{say}', NUMBER: '{number}' },
      client: { read: { GET: '/{key}', missing: 404 }, write: { PUT: '/{key}', body: '{value}' } },
      electionTimeoutMs: 100,
      events,
    };
    const own = Object.entries(fields).map(([key, value]) => `${key}: ${JSON.stringify(value)}`);
    writeFileSync(join(store, `${name}.yaml`), [...own, ...lines].join('\n'));
    return loadSystemFile(join(store, `${name}.yaml`));
  }

  const test = (system: string, systemOptions: object, request = {}) =>
    runTest(
      buildSpec({ system, systemOptions, world: 'sim', ...size, schedule: restart, ...request }, 1),
      { store },
    );

  const hunted = (system: string, systemOptions: object, options = {}) =>
    hunt({
      system,
      systemOptions,
      ...size,
      nemesis: ['kill'],
      runs: 2,
      workers: 1,
      shrinkBudgetMs: 0,
      out: store,
      ...options,
    });

  describe('that logs what it applies', () => {
    const hidden = { defects: 'renumbers+silent' };
    before(() => adapter('journal', { apply: eventKinds.apply.example }));

    it('make a run inconclusive whose log hides a violation, in every report', async () => {
      assert.equal((await test('journal', {})).results.exitCode, 0);
      assert.equal((await test('journal', { defects: 'renumbers' })).results.exitCode, 1);
      const { folder, results } = await test('journal', hidden);
      assert.deepEqual([results.exitCode, results.valid], [2, 'unknown']);
      assert.match(
        results.reasons.join(),
        /state-machine-safety was never checked: no line matched events.apply; \w+/,
      );
      const read = (file: string) => readFileSync(join(folder, file), 'utf8');
      assert.match(read('junit.xml'), /name="invariant state-machine-safety"><error/);
      assert.match(read('summary.md'), /invariant state-machine-safety \| NOT tested/);
    });

    it('leave the verdict of a run from an earlier release', async () => {
      const { folder } = await test('journal', hidden);
      assert.equal((await analyze(folder)).results.exitCode, 2);
      const stored = JSON.parse(readFileSync(join(folder, 'test.json'), 'utf8'));
      stored.formatVersion = 1;
      writeFileSync(join(folder, 'test.json'), JSON.stringify(stored));
      assert.equal((await analyze(folder)).results.exitCode, 0);
    });

    it('make a hunt inconclusive, also when it is resumed or merged', async () => {
      const shard = (index: number) =>
        hunted('journal', hidden, {
          shard: { index, of: 2 },
          folder: join(store, `shard-${index}`),
        });
      const [first, resumed, second] = [await shard(1), await shard(1), await shard(2)];
      assert.deepEqual(resumed.claims, first.claims);
      const { merged } = merge(
        [resumed, second].map((one) => ({ file: '', result: huntResultSchema.parse(one) })),
      );
      assert.deepEqual([first, resumed, merged].map(huntExitCode), [2, 2, 2]);
      assert.match(huntSummary(merged).join(), /never checked: no line matched events.apply/);
    });

    it('make a replay inconclusive that cannot check the invariant of its repro', async () => {
      const { failures } = await hunted('journal', { defects: 'renumbers' }, { runs: 20 });
      const repro = JSON.parse(readFileSync(failures[0].repro, 'utf8'));
      Object.assign(repro.spec.systemOptions, hidden);
      writeFileSync(failures[0].repro, JSON.stringify(repro));
      const { exitCode, result } = await replaySuite([failures[0].repro], {
        store,
        variations: 2,
        workers: 1,
      });
      assert.equal(exitCode, 2);
      assert.match(JSON.stringify(result.repros), /state-machine-safety was never checked/);
    });

    it('get no evidence from tests that a known crash cuts short', async () => {
      const known = join(store, 'known.txt');
      writeFileSync(known, 'crash: *the index is not loaded*');
      const options = { nemesis: ['power-loss', 'pause'], runs: 6, known };
      const result = await hunted(
        await adapter('plain', {}),
        { defects: 'no-sync+crash' },
        options,
      );
      assert.deepEqual([huntExitCode(result), result.tested.faults['power-loss']], [2, 0]);
      assert.match(huntSummary(result).join(), /power-loss was never tested: a known failure/);
    });
  });

  describe('that declares every invariant', () => {
    const events = {
      ...Object.fromEntries(Object.entries(eventKinds).map(([key, { example }]) => [key, example])),
      preset: 'hashicorp-raft',
      leader: undefined,
      unique: { entry: customKinds.unique.example },
      monotonic: { epoch: customKinds.monotonic.example },
    };
    const log = {
      leader: 'election won: term=#',
      vote: 'voted for n1 in term 1',
      apply: 'applied 1 x',
      promise: 'promised 1',
      accept: 'accepted 1 x in 1',
      decide: 'decided 1 x',
      entry: 'entry 1 is x',
      epoch: 'epoch 1',
    };
    const saying = (changes: object) => ({
      defects: 'silent',
      say: Object.values({ ...log, ...changes }).join(';'),
    });
    before(() => adapter('talker', events));

    for (const [title, changes, ...untested] of [
      ['only rare events are missing', {}],
      ["a preset's line lacks the term", { leader: 'election won' }, 'election-safety'],
      ['no vote or promise is logged', { vote: '', promise: '' }, 'monotone-term'],
      ['ballots have no order', { vote: '', promise: 'promised high' }, 'monotone-term'],
      [
        'no vote or acceptance is logged',
        { vote: '', accept: '' },
        'one-command-per-ballot',
        'promise-respected',
      ],
      ['a line is reworded', { apply: 'executed 1 x' }, 'state-machine-safety'],
      ['no index is applied twice', { apply: 'applied # x' }, 'state-machine-safety'],
      ['no decision is logged', { decide: '' }, 'slot-agreement'],
      ['custom patterns match nothing', { entry: '', epoch: '' }, 'entry', 'epoch'],
    ] as const) {
      it(`lack ${untested.join(' and ') || 'nothing'} if ${title}`, async () => {
        const { results } = await test('talker', saying(changes), { ...cluster, schedule: [] });
        assert.deepEqual(
          gapsOfRun(results.claims).map(({ name }) => name),
          untested,
        );
        assert.equal(results.exitCode, untested.length === 0 ? 0 : 2);
      });
    }

    it('name what a hunt cannot reach, with lines that an adapter accepts', async () => {
      const options = saying({ snapshot: 'installed snapshot 7' });
      const result = await hunted('talker', options, { ...cluster, nemesis: [], runs: 1 });
      assert.equal(huntExitCode(result), 0);
      const summary = huntReportText(result);
      assert.match(
        summary,
        /a membership change: add `members: .*a leadership transfer: add `transfer: /s,
      );
      // The nodes log their snapshots before any write, so no read depends on one.
      assert.match(summary, /an installed snapshot: run more tests/);
      await adapter('operated', events, Object.values(linesToAdd).flat());
    });
  });
});
