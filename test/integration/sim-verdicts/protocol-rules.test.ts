/** The protocol rules on running programs: correct ones pass, and each mutant violates its rule. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { protocolRules } from '#checkers/protocol/all';
import { pursueLead } from '#src/batch/hunt/pursue-lead';
import { drawTest } from '#src/batch/hunt/strategies';
import { symptomsIn } from '#src/run/analyze/verdict';
import { leadsIn } from '#src/run/leads';
import { runInMemory } from '#src/run/run-in-memory';
import { buildSpec } from '#src/run/spec/build-spec';
import { loadDesigns } from '../../fixtures/designs/adapter.ts';
import { checkBuiltinMessages } from '../../protocol/support/builtin-messages.ts';
import { dissentInProcess } from '../../support/command.ts';
import { useWarmWorker } from '../../support/warm-worker.ts';
import { temporaryStore } from './support.ts';

const fault = (at, length, target, kind, more = {}) => ({
  at,
  for: length,
  target,
  fault: { kind, ...more },
});
const isolate = (at, length, target, direction = 'both') =>
  fault(at, length, target, 'partition', { direction });

/** A follower falls behind, and returns as its leader fails. */
const lagging = [isolate(0, 900, 'follower'), fault(900, 1500, 'leader', 'kill')];
const restart = [fault(500, 100, 'all', 'kill')];
/** The leader's entries arrive, but their acknowledgements do not. */
const unacknowledged = [isolate(300, 2000, 'leader', 'in'), fault(700, 2000, 'leader', 'kill')];
/** A quorum has two nodes, and then no node has one. */
const dwindling = [fault(0, 2500, 'n3', 'kill'), isolate(1000, 1500, 'n1')];

const mutants = [
  ['election-quorum', 'raft', 'counts-refusals', lagging],
  ['up-to-date-vote', 'raft', 'votes-for-any-log', lagging],
  ['candidate-log', 'raft', 'overstates-log', restart],
  [
    'acknowledged-match',
    'raft+no-op',
    'skips-match-check',
    [fault(0, 900, 'follower', 'kill'), lagging[1]],
  ],
  ['acknowledged-durable', 'raft', 'loses-last-entry', restart],
  ['commit-quorum', 'raft', 'commits-whole-log', lagging],
  ['commit-own-term', 'raft', 'commits-old-terms', unacknowledged],
  ['complete-promise', 'paxos+multi+leader', 'hides-votes', unacknowledged],
  ['proposal-quorum', 'paxos', 'ignores-failed-prepare', dwindling],
  ['highest-value', 'paxos', 'own-value', dwindling],
  ['decision-quorum', 'paxos+multi', 'ignores-failed-accept', dwindling],
] as const;

describe('protocol rules', () => {
  useWarmWorker();
  const store = temporaryStore();
  const sim = { statusMs: 1000, shortFinalPhase: true, followsEvents: true };

  for (const [rule, design, bug, schedule] of mutants) {
    it(`only ${rule} catches the wrong step of ${bug}`, async () => {
      const correct = `${design}+messages`;
      const system = await loadDesigns([correct], join(store(), 'design'));
      const run = (switches, seed) => {
        const request = {
          system,
          systemOptions: { design: switches },
          schedule,
          time: 2.5,
          rate: 30,
          sim,
        };
        return runInMemory(buildSpec({ ...request, world: 'sim' }, seed));
      };
      for (let seed = 1; seed <= 10; seed += 1) {
        const { anomalies = [] } = (await run(`${correct}+bug:${bug}`, seed)).invariants;
        if (anomalies.length === 0) continue;
        // The nodes run on while the faults heal, so consequences may follow.
        const wrongStep = anomalies[0].events.at(-1).message.number;
        const catching = anomalies.filter(
          ({ events }) => events.at(-1).message.number === wrongStep,
        );
        assert.deepEqual(
          catching.map(({ name }) => name),
          [rule],
        );
        assert.equal((await run(correct, seed)).verdict.kind, 'passed');
        return;
      }
      assert.fail('no seed violated it');
    });
  }

  it('give a lead for a server, whose continuations reach harm', async () => {
    const design = 'raft+messages+bug:votes-for-any-log';
    const system = await loadDesigns([design], join(store(), 'design'), []);
    // n4 falls behind, and then reaches only n5, whose vote does not elect it.
    const schedule = [
      isolate(0, 900, 'n4'),
      isolate(800, 1200, 'n4,n5'),
      fault(1900, 1000, 'n4', 'kill'),
    ];
    const request = {
      system,
      systemOptions: { design },
      schedule,
      nodes: 5,
      time: 3,
      rate: 30,
      sim,
    };
    const run = async (spec) => ({ spec, outcome: await runInMemory(spec) });
    for (let seed = 1; seed <= 20; seed += 1) {
      const first = await run(buildSpec({ ...request, world: 'sim' }, seed));
      if (leadsIn(first.outcome.verdict).length === 0) continue;
      const { harmful } = await pursueLead(first, { kinds: ['partition'], effort: 'full', run });
      const [{ name, brief }] = symptomsIn(harmful.outcome.verdict);
      assert.notEqual(name, 'up-to-date-vote');
      return assert.match(brief[0], /^likely cause \(up-to-date-vote\)/);
    }
    assert.fail('no seed had a lead without harm');
  });

  it('get the order of ballots from a tie that `adapter` provokes', async () => {
    const adapter = join(import.meta.dirname, '../../fixtures/verdicts/low-wins.yaml');
    const { stdout } = await dissentInProcess(['adapter', adapter]);
    assert.match(stdout, /ballot: \[ ballot.0, ballot.1 desc \]/);
  });

  it('end a test, unless it continues past them', async () => {
    const design = 'raft+messages+bug:overstates-log';
    const system = await loadDesigns([design], join(store(), 'design'));
    const reachesItsEnd = async (continuesPast) => {
      const request = { system, systemOptions: { design }, schedule: restart, time: 3, rate: 10 };
      const spec = buildSpec({ ...request, sim: { ...sim, continuesPast }, world: 'sim' }, 1);
      const { verdict, history } = await runInMemory(spec);
      assert.equal(verdict.signature, 'invariant: candidate-log');
      return history.some(({ type, time }) => type === 'invoke' && time > 2.5e9);
    };
    assert.equal(await reachesItsEnd(['commit-quorum']), false);
    assert.equal(await reachesItsEnd(['candidate-log']), true);
  });

  it('all hold for the built-in Raft and Multi-Paxos', async () => {
    const unchecked = new Set(protocolRules.keys());
    // Their entries have no index of their own.
    unchecked.delete('contiguous-entries');
    for (let seed = 1; seed <= 20 && unchecked.size > 0; seed += 1) {
      for (const system of ['raft', 'paxos']) {
        const { valid, reason, invariants } = await checkBuiltinMessages(
          drawTest({ system }, seed),
        );
        assert.equal(valid, true, reason);
        for (const name of invariants as string[]) unchecked.delete(name);
      }
    }
    assert.deepEqual([...unchecked], []);
  });
});
