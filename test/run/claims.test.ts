import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { gapsOfHunt, gapsOfRun, isMissed, sumOfClaims } from '#packages/core/claim';
import { missed } from '#packages/core/observation';
import { missingEvidence } from '#reports/hunt/coverage';
import { mutedRun } from '#src/batch/chaos/real-run';
import { coverageFields } from '#src/batch/formats/hunt-coverage';
import { evidenceOf, verdictFor } from '#src/batch/hunt/repro/evidence';
import { claimsOfTest } from '#src/batch/hunt/test-claims';
import { checkWarnings, exitCodeOfChecks } from '#src/batch/measured-run';
import { maelstromWorkloads } from '#src/maelstrom/workloads/index';
import { checkerClaims, faultClaims, whyUnchecked } from '#src/run/analyze/claims';
import { checkersOf, outcomeOf } from '#src/run/analyze/verdict';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { shippedWorkloads } from '#workloads/index';

const fault = (observation, more = {}) => ({
  kind: 'fault',
  name: 'power-loss',
  observation,
  tests: 1,
  ...more,
});
const seen = fault({ kind: 'observed', counts: { bytes: 3 } });
const elsewhere = fault(missed({ cause: 'no writes', remedy: 'use {dir}' }));
const inMemory = fault(missed({ cause: 'in memory', remedy: 'none', isOptional: true }));
const skipped = fault(missed({ cause: 'it was down', remedy: 'wait' }), { mayBeChance: true });
const small = { system: 'raft', world: 'sim', nodes: 3, clients: 4, rate: 40, time: 2 };

const exitCodeOfPass = (checkers, claims) =>
  outcomeOf({ verdict: { kind: 'passed' }, checkers, findings: [], claims }).exitCode;

describe('claims', () => {
  it('have the same sum in any order and grouping', async () => {
    const other = fault(missed({ cause: 'another cause', remedy: 'wait' }));
    const lists = fc.array(fc.constantFrom(seen, elsewhere, other, inMemory, skipped), {
      maxLength: 3,
    });
    await fc.assert(
      fc.property(lists, lists, (a, b) => {
        assert.deepEqual(
          sumOfClaims([...sumOfClaims(b), ...sumOfClaims(a)]),
          sumOfClaims([...a, ...b]),
        );
      }),
    );
  });

  it('make a hunt inconclusive unless a test observed them, or chance or design explains the miss', () => {
    const causes = (...claims) =>
      gapsOfHunt(sumOfClaims(claims)).map((one) => one.observation.cause);
    assert.deepEqual(causes(elsewhere, skipped, inMemory), ['no writes']);
    assert.deepEqual(causes(elsewhere, seen), []);
    assert.deepEqual(causes(skipped, skipped), []);
    assert.deepEqual(causes(skipped, skipped, skipped), ['it was down']);
    assert.deepEqual(causes(skipped, skipped, skipped, inMemory), []);
    const tested = { faults: { 'power-loss': 0 } };
    assert.deepEqual(missingEvidence({ tested, claims: [inMemory] }), []);
    assert.match(missingEvidence({ tested, claims: [skipped] }).join(), /no fault took effect/);
  });

  it('make a run inconclusive unless they are optional', () => {
    const codes = [seen, inMemory, skipped, elsewhere].map((one) => exitCodeOfPass({}, [one]));
    assert.deepEqual(codes, [0, 0, 2, 2]);
  });

  it('keep a bypass in stored results, where it outweighs the evidence of other shards', () => {
    const stored = coverageFields.claims.parse([
      fault({ ...elsewhere.observation, isBypassed: true }),
    ]);
    assert.equal(gapsOfHunt(sumOfClaims([...stored, seen])).length, 1);
  });

  it('make a sweep or a failover inconclusive', () => {
    const runs = [{ claims: [elsewhere] }];
    assert.deepEqual([runs, [...runs, { claims: [seen] }]].map(exitCodeOfChecks), [2, 0]);
    assert.match(checkWarnings(runs, [{ claims: [seen] }]).join(), /no writes; use \{dir\}/);
  });

  it('need one injection with effect of each planned kind', () => {
    const spec = { schedule: [{ fault: { kind: 'kill' } }] };
    const gapsOf = (...outcomes) =>
      gapsOfRun(
        faultClaims(
          spec,
          outcomes.map((outcome) => ({ kind: 'kill', outcome })),
        ),
      ).length;
    const skip = { kind: 'skipped', reason: 'nobody leads' };
    assert.deepEqual([gapsOf(), gapsOf(skip), gapsOf(skip, { kind: 'installed' })], [1, 1, 0]);
  });

  it('list a drift that missed on real processes, although a jump took effect', () => {
    const fired = (mode, { observation }) => {
      const parameters = { kind: 'clock', mode };
      return { kind: 'clock', parameters, outcome: { kind: 'installed' }, observation };
    };
    const claimsOf = (...windows) =>
      faultClaims({ schedule: [{ fault: { kind: 'clock' } }], world: 'real' }, windows);
    const untested = (claims) => claims.filter(isMissed).map(({ name }) => name);
    for (const mode of ['jump', 'strobe'])
      assert.deepEqual(untested(claimsOf(fired(mode, seen), fired('drift', elsewhere))), [
        'clock drift',
      ]);
    assert.deepEqual(untested(claimsOf(fired('drift', elsewhere), fired('drift', seen))), []);
    assert.equal(gapsOfRun(claimsOf(fired('drift', elsewhere))).length, 1);
  });

  it("need no observation from a user's checker, but respect one", () => {
    const exitCodeWith = (observation) => {
      const own = { valid: true, observation };
      return exitCodeOfPass({ own }, checkerClaims({ name: 'own' }, own, []));
    };
    assert.deepEqual([undefined, 'a remark', elsewhere.observation].map(exitCodeWith), [0, 0, 2]);
  });

  it('tell whether a run could have shown a failure', async () => {
    const failure = { by: 'invariant', name: 'I1 election-safety' };
    const invariant = (claim) => [{ ...claim, kind: 'invariant', name: 'election-safety' }];
    assert.equal(whyUnchecked(failure, invariant(seen)), undefined);
    assert.match(whyUnchecked(failure, invariant(inMemory)), /never checked/);
    assert.match(whyUnchecked(failure, []), /no longer declared/);
    const { claims } = await runInMemory(buildSpec({ ...small, schedule: [] }, 1));
    assert.equal(whyUnchecked(failure, claims), undefined);
  });

  it('count a fault in a test with a known crash only if its node served again', async () => {
    const schedule = [{ at: 500, for: 200, target: 'n2', fault: { kind: 'kill' } }];
    const spec = buildSpec({ ...small, schedule }, 1);
    const { claims, ...run } = await runInMemory(spec);
    const verdict = { kind: 'failed', symptoms: [{ by: 'crash', signature: 'x', known: 'k:1' }] };
    const crashOf = (node: string) => {
      const exit = { type: 'info', process: 'nemesis', f: 'node-exit', node, time: 8e8 };
      const left = run.history.filter((op) => op.node !== node || op.time < 5e8);
      return { spec, outcome: { verdict, claims, history: [...left, exit] } };
    };
    assert.deepEqual(gapsOfRun(claimsOfTest(crashOf('n3')).claims), []);
    assert.equal(mutedRun(crashOf('n3')).known, true);
    const { exitCode, missed: names } = mutedRun(crashOf('n2'));
    assert.deepEqual([exitCode, names], [2, ['kill']]);
    const repro = { spec, failure: { by: 'checker', name: 'linearizable' } };
    assert.match(evidenceOf(repro, crashOf('n2').outcome).gap, /a known failure/);
  });

  it('are stated by every checker of a shipped workload', () => {
    for (const kind of [...shippedWorkloads.values(), ...maelstromWorkloads.values()]) {
      const workload = kind.create(kind.options.parse({}), { concurrency: 4, nodes: ['n1'] });
      for (const one of checkersOf(workload))
        assert.ok(one.observationIn, `${kind.name}: ${one.name}`);
    }
  });

  it('have evidence in a healthy run of each workload', async () => {
    const models = ['sequential', 'eventual'].map((model) => ({
      workload: 'register',
      consistencyModels: [model],
    }));
    const needNativeClients = ['watch', 'predicate', 'ack-queue'];
    const names = [...shippedWorkloads.keys()].filter((name) => !needNativeClients.includes(name));
    for (const request of [...names.map((workload) => ({ workload })), ...models]) {
      const { claims } = await runInMemory(buildSpec({ ...small, ...request, schedule: [] }, 1));
      const without = claims
        .filter(isMissed)
        .filter(({ name }) => !['log-pattern', 'refusals'].includes(name));
      assert.deepEqual(without, [], request.workload);
    }
  });
});

describe('a replay in which no write of the workload succeeded', () => {
  const kindOf = (by, outcome, step = 'healed') => {
    const probes = [{ kind: 'request', step, isRead: false, outcome }];
    return verdictFor({ failure: { by } }, { verdict: { kind: 'idle' }, probes }).kind;
  };

  it('counts if the system was writable after the heal, unless a checker found the failure', () => {
    assert.equal(kindOf('invariant', 'served'), 'passed');
    assert.equal(kindOf('invariant', 'served', 'first'), 'passed');
    assert.equal(kindOf('invariant', 'failed'), 'idle');
    assert.equal(kindOf('checker', 'served'), 'idle');
  });
});
