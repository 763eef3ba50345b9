/** The test of each situation finds its kind of bug, and shows the situation without that bug. */

import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { stream } from '#packages/core/random/random';
import { huntSummary } from '#reports/hunt/console';
import { compose, place } from '#src/batch/hunt/generate/compose';
import { huntPlanOf } from '#src/batch/hunt/generate/plan';
import { programStrategy } from '#src/batch/hunt/generate/program';
import { upTo } from '#src/batch/hunt/generate/sampling';
import { episodesOf } from '#src/batch/hunt/generate/server-episodes';
import { hunt } from '#src/batch/hunt/hunt';
import { factsOf } from '#src/batch/hunt/search-coverage';
import { drawTest } from '#src/batch/hunt/strategies';
import { simulatedTrial } from '#src/run/programs/simulate-program';
import { runInMemory } from '#src/run/run-in-memory';
import { loadSystemFile } from '#src/run/spec/system-files';
import { buildInto } from '#test/support/built';
import { skip } from '#test/support/skip';
import { useWarmWorker } from '#test/support/warm-worker';

function seedOf(subject, situation, rounds = 0) {
  const { round, laterRound } = huntPlanOf(subject, 'sim');
  return 1 + (rounds > 0 ? laterRound : round).indexOf(situation) + rounds * round.length;
}

/** The verdict, or `shown` for a pass whose records show the situation. */
async function resultOf(subject, situation, test, options) {
  const spec = { ...test, systemOptions: { ...test.systemOptions, ...options } };
  const outcome = await runInMemory(spec);
  const { kind, explanation = '' } = outcome.verdict;
  if (kind !== 'passed') return `${kind}: ${explanation}`;
  const { claims } = factsOf({ spec, outcome }, subject);
  return claims.some(({ name }) => name === situation) ? 'shown' : kind;
}

describe('situations', () => {
  useWarmWorker();
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-situations-'));
    cpSync('test/fixtures/replica', folder, { recursive: true });
  });
  after(() => rmSync(folder, { recursive: true }));

  describe('of a replicated store', () => {
    let [subject, withMembers] = [{}, {}];
    before(async function () {
      if (process.platform !== 'linux' || !executableIn(process.env['PATH'] ?? '', 'g++'))
        skip(this, 'needs g++ on Linux');
      const source = join(folder, 'replica.cc');
      await buildInto(folder, 'g++ -std=c++23 -w -static replica.cc -o replica', source);
      const system = await loadSystemFile(join(folder, 'replica.yaml'));
      subject = { system, ...(await simulatedTrial(drawTest({ system }, 1))).supported };
      withMembers = { system: await loadSystemFile(join(folder, 'members.yaml')), isNative: true };
    });

    function itFinds(subjectOf, situation, bug, twin = 'none') {
      it(`${situation} finds ${bug}${situation === 'backlog' ? ' @nightly' : ''}`, async () => {
        const subject = subjectOf();
        for (let round = 0; round < 5; round += 1) {
          const test = drawTest(subject, seedOf(subject, situation, round));
          // A stall costs its whole recovery limit.
          const brief = { ...test, recoveryTimeoutMs: 5000 };
          if (!(await resultOf(subject, situation, brief, { bug })).startsWith('failed')) continue;
          return assert.equal(await resultOf(subject, situation, brief, { bug: twin }), 'shown');
        }
        assert.fail('no test found it');
      });
    }

    for (const [situation, bug] of [
      ['replacement', 'stale-ack'],
      ['rolling-upgrade', 'new-command'],
      ['scale-up', 'first-quorum'],
      ['scale-down', 'keeps-removed'],
    ])
      itFinds(() => withMembers, situation, bug);

    for (const [situation, bug, twin] of [
      ['deletes', 'merges'],
      ['increments', 'reapplies'],
      ['empty-values', 'drops-empty'],
      ['clock-back', 'wall-lease', 'lease'],
      ['full-disks', 'ignores-error'],
      ['full-follower', 'wedges'],
      ['even-cluster', 'half-elects'],
      ['backlog', 'big-batch'],
    ])
      itFinds(() => subject, situation, bug, twin);

    it("an election test's search finds concurrent-changes at a deposed leader", async () => {
      const isChange = ({ fault, sequence }) =>
        sequence === 'operation-rounds' && fault.kind === 'membership';
      const searched = { ...withMembers, workload: 'register' };
      const episodes = upTo(300)
        .flatMap((seed) => episodesOf(searched, seed + 1))
        .filter(({ schedule }) => schedule.some(isChange));
      const result = (test, bug) => resultOf(searched, '', test, { bug });
      for (const episode of episodes) {
        const test = { ...episode, recoveryTimeoutMs: 5000 };
        if (!(await result(test, 'concurrent-changes')).startsWith('failed')) continue;
        const schedule = test.schedule.filter((entry) => !isChange(entry));
        const healthy = /^(passed|idle)/;
        assert.match(await result({ ...test, schedule }, 'concurrent-changes'), healthy);
        return assert.match(await result(test, 'none'), healthy);
      }
      assert.fail(`none of ${episodes.length} episodes found it`);
    });

    for (const bug of ['late-sync', 'unlinks-first', 'unsynced-rename'])
      it(`a search's storage episodes find ${bug}`, async () => {
        const episodes = upTo(400)
          .flatMap((seed) => episodesOf(subject, seed + 1))
          .filter(({ schedule }) => schedule.some(({ sequence }) => sequence === 'storage'));
        for (const episode of episodes) {
          if (!(await resultOf(subject, '', episode, { bug })).startsWith('failed')) continue;
          return assert.equal(await resultOf(subject, '', episode, { bug: 'none' }), 'passed');
        }
        assert.fail(`none of ${episodes.length} episodes found it`);
      });

    it('every-replica exposes a crash point that peers would repair', async () => {
      const sized = { system: subject.system, nodes: 3, workload: 'register', rate: 20 };
      const brief = { time: 6, workloadOptions: { activeKeys: 5, operationsPerKey: 4 } };
      const { finalChecks: _, ...test } = drawTest(sized, 1);
      const space = programStrategy.faultSpace(sized, test);
      const anchor = { at: 2500, on: { before: 'rename journal' }, target: 'trigger' };
      const placement = { ...space, anchor, fault: { kind: 'kill' } };
      const all = compose(place('every-replica', stream(1, 'test'), placement), space, 6000);
      const result = (seed, schedule, bug = 'unlinks-first') =>
        resultOf(sized, '', { ...test, ...brief, seed, schedule }, { bug, snapshotEvery: 30 });
      for (let seed = 1; seed < 12; seed += 1) {
        if (!(await result(seed, all)).startsWith('failed')) continue;
        assert.equal(await result(seed, all.slice(0, 1)), 'passed');
        return assert.equal(await result(seed, all, 'none'), 'passed');
      }
      assert.fail('no test found it');
    });
  });

  describe('of a second recovery', () => {
    async function subjectWithout(name, code) {
      const read = (file) => readFileSync(`examples/systems/${file}`, 'utf8');
      writeFileSync(join(folder, `${name}.mjs`), read('kv-server.js').replace(code, ''));
      const yaml = read('kv.yaml').replaceAll('kv-server.js', `${name}.mjs`);
      writeFileSync(join(folder, `${name}.yaml`), yaml.replace('name: kv', `name: ${name}`));
      const system = await loadSystemFile(join(folder, `${name}.yaml`));
      return { system, nemesis: ['power-loss'], rate: 10 };
    }

    for (const [situation, code, withoutBug] of [
      ['torn-writes', /^await rename.*/m, 'shown'],
      ['directory-sync', 'await directory.sync();', 'passed'],
    ]) {
      it(`${situation} finds a store that omits its step`, async () => {
        const [broken, intact] = [
          await subjectWithout(situation, code),
          await subjectWithout('intact', ''),
        ];
        const result = (subject, round) =>
          resultOf(subject, situation, drawTest(subject, seedOf(subject, situation, round)));
        for (let round = 0; round < 5; round += 1) {
          if ((await result(broken, round)).startsWith('failed'))
            return assert.equal(await result(intact, round), withoutBug);
        }
        assert.fail('no test found it');
      });
    }
  });

  it('failed-sync finds a store that retries or ignores a failed fsync', async () => {
    const subject = { system: await loadSystemFile(join(folder, 'journal.yaml')) };
    const test = drawTest(subject, seedOf(subject, 'failed-sync'));
    const result = (mode) => resultOf(subject, 'failed-sync', test, { mode });
    assert.match(await result('retries-fsync'), /^failed/);
    assert.match(await result('ignores-fsync'), /^failed/);
    assert.equal(await result('correct'), 'shown');
  });

  describe('of starts and stops', () => {
    const single = { system: 'lifecycle', workload: 'register', nodes: 1, rate: 10 };
    before(() => loadSystemFile(join(folder, 'lifecycle.yaml')));

    it('include a slow shutdown, which counts only if it ends', async () => {
      const test = drawTest(single, seedOf(single, 'shutdown'));
      const result = (mode) => resultOf(single, 'shutdown', test, { mode });
      assert.match(await result('bad-close'), /^failed/);
      assert.deepEqual([await result('correct'), await result('hangs')], ['shown', 'passed']);
    });

    it('include a crash in a first start, whose own command may refuse to run twice', async () => {
      const result = (subject, mode) => {
        const test = { ...drawTest({ ...subject, time: 1 }, 1), schedule: [], startCrash: 2 };
        return resultOf(subject, 'start-crash', test, { mode });
      };
      assert.match(await result(single, 'bad-init'), /^failed.*first start, before "write meta"/s);
      assert.equal(await result(single, 'correct'), 'shown');
      const yaml = readFileSync(join(folder, 'lifecycle.yaml'), 'utf8');
      const file = join(folder, 'once.yaml');
      writeFileSync(file, `${yaml.replace('lifecycle', 'once')}firstStart: init\n`);
      const once = { ...single, system: await loadSystemFile(file) };
      assert.equal(await result(once, 'correct'), 'passed');
    });

    it('include an even size, whose refusal is reported but not blamed', async () => {
      const subject = { system: 'lifecycle', workload: 'register', nemesis: ['partition'] };
      const limits = { seed: seedOf(subject, 'even-cluster'), runs: 1, workers: 1, out: folder };
      const result = await hunt({ ...subject, ...limits, systemOptions: { mode: 'odd-only' } });
      assert.deepEqual([result.idle, result.undecided, result.failures], [1, 0, []]);
      assert.match(
        huntSummary(result).join(),
        /even-cluster: refused-size in seed \d+: .*refuses four nodes/,
      );
    });
  });
});
