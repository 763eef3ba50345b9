/** Campaigns, merges and prunings in one store, with scripted hunts and replays. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import * as fc from 'fast-check';
import { campaignConsole } from '#reports/campaign/text';
import { commandsOf } from '#src/batch/chaos/api';
import { runCampaign } from '#src/batch/chaos/chaos';
import { exitCodeOf } from '#src/batch/chaos/outcome';
import { summaryIn } from '#src/batch/chaos/summary/write';
import { mergeCampaigns, readCampaign, rebased } from '#src/batch/formats/merge-campaigns';
import { readRepro, serializeRepro } from '#src/batch/hunt/repro/repro';
import { concludeFromError } from '#src/batch/replay/repro-runs';
import { buildSpec } from '#src/run/spec/build-spec';
import { prune } from '#src/store/prune';
import { huntOf } from './support.ts';

class Killed extends Error {}

const spec = buildSpec({ system: 'raft', world: 'sim' }, 1);

/** A program whose bugs have numbers, with its store. Every second bug has the same signature. */
class Project implements Disposable {
  readonly root = fs.mkdtempSync(join(tmpdir(), 'dissent-nights-'));
  readonly store = join(this.root, 'store');
  readonly #program = join(this.root, 'program.js');
  readonly bugs = new Set<number>();
  /** The bugs of which a repro was saved. */
  readonly found = new Set<number>();
  #planted = 0;

  constructor() {
    fs.mkdirSync(this.store);
    this.plant();
  }

  [Symbol.dispose](): void {
    fs.rmSync(this.root, { recursive: true });
  }

  get version(): string {
    return [...this.bugs].join();
  }

  plant(): void {
    this.bugs.add(++this.#planted);
    fs.writeFileSync(this.#program, this.version);
  }

  fix(bug: number): void {
    this.bugs.delete(bug);
    fs.writeFileSync(this.#program, this.version);
  }

  files = (pattern: string): string[] => fs.globSync(join(this.store, 'chaos/2*', pattern)).sort();

  /** `finds` is the bug that its hunt finds. With `isKilled`, it ends once the repro is saved. */
  async run({ finds, isKilled, ...more }: Record<string, unknown> = {}) {
    let own = '';
    const hunt = async (_cell, folder: string) => {
      own = folder;
      const failures = finds === undefined ? [] : [this.#save(Number(finds), folder)];
      if (isKilled) throw new Killed();
      const { result } = huntOf({ valid: failures.length === 0, failures });
      return { group: 'cuts', result };
    };
    const replay = async (files: string[]) => files.map((file) => this.#replay(file));
    const options = {
      systems: ['raft'],
      worlds: ['sim'],
      groups: ['cuts'],
      check: `node ${this.#program}`,
      minutes: 10,
      seed: 1,
      shard: { index: 1, of: 1 },
      workers: 1,
      keep: 'all',
      commands: commandsOf({ systems: ['raft'] }, {}, ['raft']),
      store: this.store,
      ...more,
    };
    try {
      own = (await runCampaign(options, { hunt, replay })).folder;
      fs.writeFileSync(join(own, 'report.html'), '');
    } catch (error) {
      if (!(error instanceof Killed)) throw error;
    }
    const { campaign } = readCampaign(own);
    const text = () => campaignConsole(summaryIn(own, campaign)).join('\n');
    return { folder: own, campaign, exitCode: exitCodeOf(campaign), text };
  }

  /** Nothing is in progress, since the last write is long ago. */
  prune(keep: number) {
    for (const file of this.files('**')) fs.utimesSync(file, 1, 1);
    return prune(this.store, { keep });
  }

  #save(bug: number, folder: string) {
    const file = join(folder, `sim/cuts/raft-${bug}.repro.json`);
    const signature = `kind ${bug % 2}`;
    const failure = { by: 'invariant', name: 'x', explanation: 'y', signature };
    const origin = { seed: bug, faults: 0, operations: 0, tried: 0 };
    const repro = { kind: 'dissent-repro', spec, failure, traceHash: '', operations: 0, origin };
    fs.mkdirSync(join(file, '..'), { recursive: true });
    fs.writeFileSync(file, serializeRepro(repro));
    this.found.add(bug);
    const [usual] = huntOf({ valid: false }).result.failures;
    return { ...usual, repro: relative(folder, file), signatures: [signature] };
  }

  #replay(file: string) {
    try {
      return this.bugs.has(readRepro(file).origin.seed)
        ? { status: 'failed', exitCode: 1, detail: 'the recorded failure' }
        : { status: 'passed', exitCode: 0, detail: '' };
    } catch (error) {
      return concludeFromError(error);
    }
  }
}

const truncate = (file: string) => fs.truncateSync(file, 100);

const pick = <T>(all: Iterable<T>, at: number): T | undefined => {
  const list = [...all];
  return list[at % list.length];
};

describe('a bug that a campaign has found', () => {
  const accidents: Record<string, (project: Project) => unknown> = {
    'a pruning after a night that failed only by its replay': async (project) => {
      await project.run();
      assert.equal(project.prune(0).open.length, 1);
    },
    'a truncated campaign.json': (project) => project.files('campaign.json').forEach(truncate),
    'a deleted campaign.json and a pruning': (project) => {
      fs.rmSync(project.files('campaign.json')[0]);
      project.prune(0);
    },
    'eight killed campaigns': async (project) => {
      for (let night = 0; night < 8; night += 1) await project.run({ isKilled: true });
    },
    'the fix of a later bug with the same signature': async (project) => {
      project.plant();
      project.plant();
      await project.run({ finds: 3 });
      project.fix(3);
    },
    'a pass under other options': async (project) => {
      project.fix(1);
      await project.run({ systemOptions: { preVote: false } });
      project.bugs.add(1);
    },
  };

  for (const [title, accident] of Object.entries(accidents)) {
    it(`still fails a night after ${title}, until it is fixed`, async () => {
      using project = new Project();
      await project.run({ finds: 1 });
      await accident(project);
      assert.equal((await project.run()).exitCode, 1);
      project.bugs.clear();
      assert.equal((await project.run()).exitCode, 0);
      assert.deepEqual(project.prune(0).open, []);
    });
  }

  it('fails every shard that has its store, even if its own campaign was killed', async () => {
    using project = new Project();
    const shard = { index: 2, of: 2 };
    await project.run({ finds: 1, isKilled: true, shard });
    assert.equal((await project.run({ shard })).exitCode, 1);
  });

  it('is named when its files are damaged or deleted', async () => {
    using project = new Project();
    await project.run({ finds: 1 });
    const [repro] = project.files('sim/*/*');
    truncate(repro);
    const damaged = await project.run();
    assert.equal(damaged.exitCode, 2);
    assert.match(damaged.text(), /Inconclusive: .* 1 open bug may still fail.*cannot read/s);
    using other = new Project();
    await other.run({ finds: 1 });
    fs.rmSync(other.files('sim/*/*')[0]);
    assert.match((await other.run()).text(), /Valid: No new failure.*has been deleted/s);
    other.files('campaign.json').slice(0, 1).forEach(truncate);
    const later = (await other.run()).text();
    assert.match(later, /The campaign.json of \S+ is missing or unreadable/);
    assert.doesNotMatch(later, /deleted/);
  });

  const step = fc.oneof(
    {
      weight: 4,
      arbitrary: fc.record({
        kind: fc.constant('night'),
        shards: fc.constantFrom(1, 1, 2, 9),
        finder: fc.option(fc.nat(8), { freq: 2 }),
        killed: fc.option(fc.nat(8), { freq: 2 }),
        at: fc.nat(20),
      }),
    },
    {
      weight: 6,
      arbitrary: fc.record({
        kind: fc.constantFrom('plant', 'fix', 'resume', 'prune', 'prune', 'damage', 'damage repro'),
        at: fc.nat(20),
      }),
    },
  );

  async function play(steps) {
    using project = new Project();
    const killed = [];
    let hasDamagedRepro = false;
    const check = (exitCode: number, isComplete: boolean) => {
      const stillFails = !project.found.isDisjointFrom(project.bugs);
      if (stillFails || !isComplete) assert.notEqual(exitCode, 0);
      else if (!hasDamagedRepro) assert.equal(exitCode, 0);
    };
    const actions = {
      plant: () => project.plant(),
      fix: ({ at }) => project.fix(pick(project.bugs, at)),
      prune: ({ at }) => project.prune(at % 3),
      damage: ({ at }) => [pick(project.files('campaign.json'), at) ?? []].flat().forEach(truncate),
      'damage repro'({ at }) {
        const file = pick(project.files('sim/*/*'), at);
        if (file !== undefined) truncate(file);
        hasDamagedRepro ||= file !== undefined;
      },
      async night({ shards: of, finder, killed: victim, at }) {
        const parts = [];
        for (let index = 1; index <= of; index += 1) {
          const isChosen = (one) => one !== null && one % of === index - 1;
          const [shard, isKilled] = [{ index, of }, isChosen(victim)];
          const finds = isChosen(finder) ? pick(project.bugs, at) : undefined;
          const { folder, campaign, exitCode } = await project.run({ shard, finds, isKilled });
          check(exitCode, !isKilled);
          if (isKilled) killed.push({ folder, shard, finds, version: project.version });
          parts.push(rebased(campaign, folder, project.root));
        }
        check(exitCodeOf(mergeCampaigns(parts, '')), victim === null);
      },
      async resume() {
        const { version, ...options } = killed.pop() ?? {};
        if (version === undefined || !fs.existsSync(options.folder)) return;
        if (version === project.version) check((await project.run(options)).exitCode, true);
        else await assert.rejects(project.run(options), /another version/);
      },
    };
    for (const one of steps) await actions[one.kind](one);
    check((await project.run()).exitCode, true);
  }

  it('lets no step be valid while it fails, whatever happens to the store', async () => {
    const steps = fc.array(step, { minLength: 4, maxLength: 10 });
    await fc.assert(fc.property(steps, play), { numRuns: 25 });
  });
});
