import assert from 'node:assert/strict';
import { loadSystemFile } from 'dissent';
import { excuse, excused } from '#packages/core/excuse';
import { eventOfferOf } from '#src/adapter/events';
import { claimsOfSystem } from '#src/run/analyze/claims';
import { eventKinds } from '#src/system-kind/events/events';

const missed = (kind, name, isOptional = true) =>
  Object({
    kind,
    name,
    observation: { kind: 'missed', cause: 'any', remedy: 'usual', isOptional },
  });

describe('advice', () => {
  it('tells a stepped node about its effects, and not about its logs', async () => {
    const stepped = await loadSystemFile('examples/libraries/typescript/dissent.yaml');
    const remedies = (system, eventCounts, isOptional = true) =>
      claimsOfSystem(
        [missed('invariant', 'state-machine-safety', isOptional), missed('checker', 'log-pattern')],
        Object({ system, systemOptions: {}, world: 'sim' }),
        { valid: true, eventCounts },
      )
        .map(({ observation }) => Object(observation).remedy)
        .join('|');
    assert.match(remedies(stepped, {}), /^return an `apply` effect[^|]*\|test your server/);
    assert.match(remedies(stepped, { [eventKinds.apply.ev]: 1 }), /^usual\|test your server/);
    assert.match(remedies(stepped, {}, false), /^usual\|/);
    assert.equal(remedies('raft', {}), 'usual|usual');
  });

  it("keeps an excuse in a stepped node's log visible", async () => {
    const system = await loadSystemFile('examples/libraries/typescript/dissent.yaml');
    const observation = excused([excuse('disconnected-task', 'n1')]);
    const claim = { ...missed('checker', 'log-pattern'), observation };
    const spec = Object({ system, systemOptions: {}, world: 'sim' });
    assert.ok(claimsOfSystem([claim], spec, undefined).includes(claim));
  });

  it('asks for the lines of elections only if the system has a leader', () => {
    const keys = (leaderless) => eventOfferOf(Object({ leaderless })).missing.map(({ key }) => key);
    assert.ok(keys(false).includes('leader'));
    assert.deepEqual(keys(true), ['apply']);
  });
});
