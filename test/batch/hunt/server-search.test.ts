import assert from 'node:assert/strict';
import { validateSchedule } from '#nemesis/schedule/validate';
import { SeedFailure } from '#packages/core/errors';
import { isDiskError } from '#src/batch/hunt/generate/faults';
import { planOf } from '#src/batch/hunt/generate/plan';
import { episodesOf } from '#src/batch/hunt/generate/server-episodes';
import { realTestOf } from '#src/batch/hunt/repro/repro';
import { confirmed, searchEpisodes } from '#src/batch/hunt/server-search';
import { nodesOf } from '#src/run/spec/build-spec';
import { refuseUnobservable } from '#src/run/triggers/observable';
import { addSystem } from '#src/systems/index';

const system = 'searched-server';
const adapter = { name: system, command: () => ['kv'], connect: () => ({}), leads: () => true };
const subject = { system, workload: 'register' };
const seeds = Array.from({ length: 80 }, (_, i) => i + 1);

const has = (name) => (spec) => spec.schedule.some(({ sequence }) => sequence === name);
const ownKinds = [
  'storage',
  'io-faults',
  'catch-up',
  'conflict-rounds',
  'disk-error-rounds',
  'reorder',
  'quorum-rounds',
].map(has);
const [isStorage, isIo, isCatchUp, isConflict, hasDiskErrors, isReorder] = ownKinds;

describe("a server's search", () => {
  before(() => {
    addSystem(adapter, `${system}.ts`);
  });

  describe('has episodes', () => {
    it('only for election tests, each with a seed of its own', () => {
      const all = seeds.map((seed) => episodesOf(subject, seed));
      assert.deepEqual(
        all.map(({ length }) => length),
        seeds.map((seed) => (planOf(subject, 'sim', seed).name === 'elections' ? 5 : 0)),
      );
      const episodes = all.flat();
      assert.equal(new Set(episodes.map(({ seed }) => seed)).size, episodes.length);
      assert.deepEqual(new Set(episodes.map(({ nodes }) => nodes)), new Set([3, 4, 5]));
      assert.deepEqual(
        new Set(episodes.flatMap(({ finalChecks = [] }) => finalChecks)),
        new Set(['survivors']),
      );
      const reactions = episodes.flatMap(({ schedule }) =>
        schedule.filter(({ sequence }) => sequence === 'reactions'),
      );
      assert.ok(reactions.some(({ on, fault }) => on?.disk && fault.kind === 'power-loss'));
      assert.ok(reactions.some(({ on }) => on?.message));
    });

    it('of which most are small, and about half have only reactions', () => {
      const all = seeds.flatMap((seed) => episodesOf(subject, seed));
      const episodes = all.filter((spec) => spec.sentinel && !ownKinds.some((is) => is(spec)));
      const share = (holds) => episodes.filter(holds).length / episodes.length;
      assert.ok(share(({ nodes }) => nodes === 3) > 0.5);
      const reactive = share(({ schedule }) =>
        schedule.every(({ sequence = 'reactions' }) => sequence === 'reactions'),
      );
      assert.ok(reactive > 0.35 && reactive < 0.65, String(reactive));
    });

    it('of every kind in the searches of any five consecutive election tests', () => {
      for (const from of [0, 1000, 2 ** 40]) {
        const searches = seeds
          .map((seed) => episodesOf(subject, from + seed))
          .filter(({ length }) => length);
        for (let i = 5; i <= searches.length; i += 1) {
          const episodes = searches.slice(i - 5, i).flat();
          assert.ok(ownKinds.every((is) => episodes.some(is)));
          assert.ok(episodes.some(({ sentinel }) => !sentinel));
        }
      }
    });

    it('of which three in each cycle interrupt writes, and end with a crash of all nodes', () => {
      for (const fixed of [{}, { time: 1 }, { time: 30 }, { nemesis: ['partition', 'kill'] }]) {
        const all = seeds.flatMap((seed) => episodesOf({ ...subject, ...fixed }, seed));
        const episodes = all.slice(0, 4 * (fixed.nemesis ? 17 : 21)).filter(isStorage);
        assert.equal(episodes.length, 4 * 3);
        for (const { schedule, time } of episodes) {
          const { at, fault, target } = schedule.at(-1);
          assert.deepEqual([at + 1, target], [Math.round(1000 * (fixed.time ?? time)), 'all']);
          assert.equal(fault.kind, fixed.nemesis ? 'kill' : 'power-loss');
        }
      }
      const storage = seeds.flatMap((seed) => episodesOf(subject, seed)).filter(isStorage);
      for (const before of ['any', 'new'])
        assert.ok(storage.some(({ schedule }) => schedule.some(({ on }) => on?.before === before)));
    });

    it('of which some have stalls of I/O, split messages and full buffers', () => {
      const episodes = seeds.flatMap((seed) => episodesOf(subject, seed)).filter(isIo);
      assert.ok(episodes.length > 10);
      assert.ok(episodes.every(({ sim }) => sim.network.segmentBytes === 1));
      assert.ok(episodes.every(({ sim }) => sim.network.stalledBufferBytes > 0));
      const hangsAtEnd = ({ schedule, time }) =>
        schedule.some(({ at, for: ms, target }) => target === 'follower' && at + ms > 1000 * time);
      const hanging = episodes.filter(hangsAtEnd);
      assert.ok(hanging.length >= episodes.length / 5);
      assert.ok(hanging.every(({ finalChecks }) => finalChecks.includes('survivors')));
    });

    it('with disk errors on a single node, which later faults await', () => {
      const episodes = seeds.flatMap((seed) => episodesOf(subject, seed)).filter(hasDiskErrors);
      assert.ok(episodes.length > 5);
      for (const { schedule } of episodes) {
        const faults = schedule.filter(({ sequence }) => sequence !== undefined);
        const [node] = faults.filter(isDiskError).map(({ target }) => target);
        for (const entry of faults)
          assert.equal(isDiskError(entry) ? entry.target : entry.on.node, node);
      }
    });

    it('that await what a node applies, if it shows that, since a stuck one may write', () => {
      const logging = { ...subject, system: `${system}-with-events` };
      const events = { apply: 'applied (?<index>\\d+) (?<value>.+)' };
      addSystem({ ...adapter, events, name: logging.system }, `${logging.system}.ts`);
      const episodes = seeds.flatMap((seed) => episodesOf(logging, seed));
      for (const isKind of [hasDiskErrors, isCatchUp]) {
        const awaited = episodes
          .filter(isKind)
          .flatMap(({ schedule }) => schedule.filter(({ target }) => target === 'minority'))
          .flatMap(({ on }) => (on ? [on.event] : []));
        assert.deepEqual(new Set(awaited), new Set(['apply']));
      }
    });

    it('with a long preload, unless limits can be lowered or the load is fixed', () => {
      const limited = { ...subject, system: `${system}-with-limits` };
      const hunt = { options: { snapshotEvery: [4, 1000] } };
      const options = { snapshotEvery: 1000 };
      addSystem({ ...adapter, options, hunt, name: limited.system }, `${limited.system}.ts`);
      const preloaded = (of) =>
        seeds.flatMap((seed) => episodesOf(of, 30 + seed)).filter(({ preload }) => preload);
      for (const other of [
        { ...subject, rate: 5 },
        { ...subject, time: 9 },
      ])
        assert.deepEqual(preloaded(other), []);
      const longest = (of) => Math.max(...preloaded(of).map(({ preload }) => preload.operations));
      assert.ok(longest(limited) <= 32 && longest(subject) > 1024);
    });

    it('that write before a storage episode interrupts anything but a new disk call', () => {
      const storage = seeds.flatMap((seed) => episodesOf(subject, seed)).filter(isStorage);
      assert.ok(storage.length > 10);
      assert.ok(storage.every(({ sim }) => sim.disk.cutWrites > 0));
      for (const { schedule, preload } of storage)
        assert.ok(
          schedule.every(({ at, on }) => (on?.before === 'new' ? at > 0 : at >= preload.ms)),
        );
    });

    it('in which each deposed leader returns as its successor is deposed', () => {
      const episodes = seeds.flatMap((seed) => episodesOf(subject, seed)).filter(isConflict);
      assert.ok(episodes.length > 10);
      for (const { schedule } of episodes) {
        const [first, ...later] = schedule.filter(({ fault }) => fault.kind === 'partition');
        assert.deepEqual([first.target, later.length > 5], ['leader', true]);
        assert.deepEqual(
          later.map(({ on }) => on),
          [first, ...later.slice(0, -1)].map(({ until }, i) => ({ ...until, count: i + 1 })),
        );
      }
    });

    it('in which a node misses the preload, and is then needed by a bare quorum', () => {
      const episodes = seeds.flatMap((seed) => episodesOf(subject, seed)).filter(isCatchUp);
      assert.ok(episodes.length > 10);
      for (const { schedule, preload } of episodes) {
        const [lag] = schedule;
        assert.deepEqual([lag.at, lag.for], [0, preload.ms]);
        assert.equal(schedule.find(({ target }) => target === 'minority').except, lag.target);
      }
    });

    it("that reset a node's connections while they are held, if both faults are allowed", () => {
      const reordering = (of) => seeds.flatMap((seed) => episodesOf(of, seed)).filter(isReorder);
      const episodes = reordering(subject);
      assert.deepEqual(new Set(episodes.map(({ preload }) => !preload)), new Set([true, false]));
      const startOf = ({ at, on }) => at + (on?.delay ?? 0);
      for (const { schedule } of episodes) {
        const resets = schedule.filter(({ fault }) => fault.kind === 'reset');
        const holds = schedule.filter(({ fault }) => fault.connections);
        assert.ok(holds.length >= 3 && holds.length === resets.length);
        for (const [i, held] of holds.entries()) {
          const afterMs = startOf(resets[i]) - startOf(held);
          assert.ok(resets[i].target === held.target && afterMs > 0 && afterMs < held.for);
        }
      }
      assert.deepEqual(reordering({ ...subject, nemesis: ['partition', 'kill'] }), []);
    });

    it('with padded values, if the server stores strings', () => {
      const sizesOf = (stringWorkloads) =>
        seeds
          .flatMap((seed) => episodesOf({ ...subject, stringWorkloads }, seed))
          .flatMap(({ workloadOptions }) => workloadOptions.valueSize ?? []);
      assert.deepEqual(sizesOf([]), []);
      const sizes = sizesOf(['register']);
      assert.ok(sizes.some((size) => size > 8192) && sizes.every((size) => size <= 20_000));
    });

    it('of which one in each cycle has no request before its first fault', () => {
      const episodes = seeds.flatMap((seed) => episodesOf(subject, seed)).slice(0, 4 * 21);
      const empties = episodes.filter(({ sentinel }) => !sentinel);
      assert.equal(empties.length, 4);
      for (const empty of empties) {
        assert.equal(empty.sim.skipsLeftoverCheck, true);
        assert.ok(empty.schedule.some(({ at, target }) => at === 0 && target === 'leader'));
      }
    });

    it('with membership changes at a deposed leader, also in the searches of election tests', () => {
      const changing = { ...subject, system: `${system}-with-members` };
      const operations = { members: () => [], add: () => undefined, remove: () => undefined };
      addSystem({ ...adapter, ...operations, name: changing.system }, `${changing.system}.ts`);
      const searches = seeds
        .filter((seed) => planOf(changing, 'sim', seed).name === 'elections')
        .map((seed) => episodesOf(changing, seed));
      const cycles = seeds.flatMap((seed) => episodesOf(changing, seed)).slice(0, 4 * 24);
      assert.equal(cycles.filter(has('operation-rounds')).length, 4);
      const isRandom = ({ sequence = 'random-operations' }) => sequence === 'random-operations';
      const random = cycles.filter(has('random-operations'));
      assert.ok(random.filter(({ schedule }) => schedule.every(isRandom)).length >= 4 * 4);
      const changesOfDeposed = searches.flat().flatMap(({ schedule, focus }) => {
        const moves = schedule.filter(({ sequence }) => sequence === 'operation-rounds');
        const changes = moves.filter(({ fault }) => fault.kind === 'membership');
        assert.ok(changes.length === 0 || focus !== 'elections');
        const startOf = ({ at, on }) => at + (on?.delay ?? 0);
        return moves
          .filter(({ fault, target }) => fault.kind === 'partition' && target === 'leader')
          .map((cut) => changes.filter((one) => Math.abs(startOf(one) - startOf(cut)) < 20).length);
      });
      assert.ok(changesOfDeposed.includes(3));
    });

    for (const [source, refusal] of [
      ['message', /"message" is for simulated programs/],
      ['before', /"before": "new" is for simulated programs/],
    ] as const)
      it(`whose repros a real cluster can run without the trigger ${source}: new`, () => {
        const isNew = ({ on }) => on?.[source] === 'new';
        const specs = seeds
          .flatMap((seed) => episodesOf(subject, seed))
          .map((spec) => ({ ...spec, schedule: spec.schedule.filter(isNew) }))
          .filter(({ schedule }) => schedule.length > 0);
        assert.throws(() => refuseUnobservable({ ...specs[0], world: 'real' }), refusal);
        for (const spec of specs) {
          const real = realTestOf({ spec });
          assert.equal(real.schedule.length, spec.schedule.length);
          refuseUnobservable(real);
          validateSchedule(real.schedule, { nodes: nodesOf(real) });
        }
      });

    it("that keep the user's size, duration and faults", () => {
      const fixed = { ...subject, nodes: 3, time: 9, nemesis: ['partition'] };
      const episodes = seeds.flatMap((seed) => episodesOf(fixed, seed));
      const traits = episodes.flatMap(({ nodes, time, schedule }) =>
        schedule.map(({ fault }) => `${nodes} ${time} ${fault.kind}`),
      );
      assert.deepEqual(new Set(traits), new Set(['3 9 partition']));
    });

    it('unless the server is shipped, or costly to start', () => {
      const costly = [{ hasCostlyStart: true }, { hasCostlyClients: true }];
      for (const one of [{ system: 'etcd' }, ...costly.map((how) => ({ ...subject, ...how }))])
        assert.deepEqual(
          seeds.flatMap((seed) => episodesOf(one, seed)),
          [],
        );
    });
  });

  const verdicts = {
    passes: { kind: 'passed' },
    fails: { kind: 'failed', by: 'checker', symptoms: [{ by: 'checker', signature: 'stale' }] },
    stalls: { kind: 'failed', by: 'liveness', symptoms: [{ by: 'liveness', signature: 'stall' }] },
    leaves: { kind: 'failed', by: 'crash', symptoms: [{ by: 'crash', signature: 'exit' }] },
    exits: { kind: 'failed', by: 'crash', symptoms: [{ by: 'crash', signature: 'exit' }] },
    known: { kind: 'failed', by: 'checker', symptoms: [{ by: 'checker', known: {} }] },
    lead: { kind: 'undecided', leads: [{ signature: 'new' }] },
    fruitless: { kind: 'undecided', leads: [{ signature: 'old' }] },
  };

  for (const [results, suspect, episodes, suspects] of [
    ['passes known fruitless', undefined, 3, 0],
    ['passes fails fails', 1, 2, 1],
    ['lead lead passes', 0, 3, 0],
    ['lead fails passes', 1, 2, 1],
    ['passes stalls fails', 1, 2, 1],
    ['unstarted fails', 1, 1, 1],
    ['leaves', 0, 1, 1],
    ['exits', 0, 1, 1],
  ] as const) {
    it(`suspects episode ${suspect} of: ${results}`, async () => {
      const names = results.split(' ');
      const entry = { fault: { kind: 'membership', change: 'remove' } };
      const specs = names.map((_, seed) => Object({ system, seed, sim: {}, schedule: [entry] }));
      const found = await searchEpisodes(specs, {
        subject,
        wantsLead: (signature) => signature === 'new',
        async run({ seed, sim }) {
          assert.equal(sim?.minimalFinalPhase, true);
          const verdict = verdicts[names[seed]];
          if (verdict === undefined) throw new SeedFailure('the cluster did not start');
          return Object({
            verdict,
            history: [{ process: 'nemesis', type: 'info', f: 'node-exit', node: 'n1' }],
            faults: [{ entry, resolved: [names[seed] === 'leaves' ? 'n1' : 'n2'] }],
            counters: { delivered: 10, events: 1, messages: 1 },
          });
        },
      });
      // The whole final phase comes first. A safety violation counts without it too.
      const phases = {
        fails: [undefined, true],
        stalls: [undefined],
        leaves: [undefined],
        exits: [undefined, true],
        lead: [undefined],
      };
      assert.deepEqual(
        found.suspects.map(({ seed, sim }) => [seed, sim.minimalFinalPhase]),
        (phases[names[suspect]] ?? []).map((isMinimal) => [suspect, isMinimal]),
      );
      assert.deepEqual(found.explored, { episodes, inputs: 10 * episodes, suspects });
    });
  }

  /** Searches six episodes with a lead at `leadMs`. The episode `harmful` fails if continued. */
  async function searchWithLeads(leadMs: number, harmful?: number) {
    const episodes = seeds.flatMap((seed) => episodesOf(subject, seed)).slice(0, 6);
    const continued = [];
    const found = await searchEpisodes(episodes, {
      subject,
      wantsLead: () => true,
      async run({ seed, schedule }) {
        const index = episodes.findIndex((one) => one.seed === seed);
        const isContinuation = schedule !== episodes[index].schedule;
        if (isContinuation) continued.push(index);
        return Object({
          verdict: isContinuation && index === harmful ? verdicts.fails : verdicts.lead,
          history: [],
          invariants: { leads: [{ events: [{ node: 'n1', timeNs: leadMs * 1e6 }] }] },
          counters: { delivered: 10, events: 5000, messages: 1 },
        });
      },
    });
    return { ...found, episodes, continued };
  }

  it('continues a lead at once, and suspects the continuation that fails', async () => {
    const { suspects, episodes, explored } = await searchWithLeads(1000, 1);
    assert.deepEqual([explored.episodes, suspects[0].seed], [2, episodes[1].seed]);
    assert.notDeepEqual(suspects[0].schedule, episodes[1].schedule);
  });

  for (const [when, leadMs, expected] of [
    ['during the faults', 1000, [0, 0, 0, 0, 1, 1, 1, 1]],
    ['in the final phase', 99_000, [0, 1]],
  ] as const)
    it(`limits the continuations of harmless leads ${when}`, async () => {
      const { continued, continuations, suspects, episodes } = await searchWithLeads(leadMs);
      assert.deepEqual([continued, continuations], [expected, expected.length]);
      assert.deepEqual(suspects, [episodes[0]]);
    });

  /** Confirms a suspect with the whole final phase, and then with the minimal one. */
  function confirm(results: string, own = 'passes') {
    const names = results.split(' ');
    const suspects = names.map((_, seed) => ({
      system,
      seed,
      sim: { minimalFinalPhase: seed > 0 },
    }));
    const runOwn = async () => ({ seed: 'own', verdict: verdicts[own] ?? assert.fail('it ran') });
    return confirmed(runOwn, suspects, async ({ seed }) => ({
      seed,
      verdict: verdicts[names[seed]],
    }));
  }

  for (const [results, own, seed] of [
    ['fails fails', 'never runs', 0],
    ['passes fails', 'never runs', 1],
    ['passes', 'passes', 'own'],
    ['lead', 'passes', 0],
    ['lead', 'known', 'own'],
    ['lead', 'fails', 'own'],
    ['passes lead', 'known', 1],
    ['passes lead', 'fails', 'own'],
  ]) {
    it(`keeps result ${seed} after the suspects: ${results}; own test: ${own}`, async () => {
      assert.equal((await confirm(results, own)).seed, seed);
    });
  }

  it('is inconclusive if a safety violation does not repeat', () =>
    assert.rejects(confirm('passes passes'), /two simulations of seed 1 differ/));
});
