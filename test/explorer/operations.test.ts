import assert from 'node:assert/strict';
import { Operations } from '#src/adapter/stepped/episode/operations';
import { scripted, send } from './set-up.ts';

/** n1 leads. The operations get the calls that a recording makes. */
function operating() {
  const witnesses = [];
  const script = scripted({ spares: ['n4'] }, witnesses);
  const operations = new Operations(script.world);
  witnesses.push({
    requested: (action) => operations.requested(action, 'n1'),
    refused: (action) => operations.refused(action),
    delivered: (message) => operations.delivered(message),
    effect(node, { type, role }) {
      if (role === 'leader') operations.elected(node);
      if (role === 'candidate') operations.campaigned(node);
      if (type === 'members') operations.reported(node);
    },
  });
  script.emit(leads('n1', 1), { type: 'role', node: 'n2', role: 'follower', term: 1 });
  /** n1 sends n2 a message. The result delivers it, and n2 responds with the effects. */
  function beat() {
    script.emit(send('n1', 'n2', {}));
    const { by, nth, shape } = script.world.outbox.at(-1);
    return (...effects) =>
      script.act({ do: 'deliver', from: 'n1', node: 'n2', by, nth, shape }, ...effects);
  }
  return {
    ...script,
    operations,
    beat,
    request: (f, subject) => script.act({ do: 'operate', node: 'n1', f, subject }),
    report: (members, ...nodes) =>
      script.emit(...nodes.map((node) => ({ type: 'members', node, members }))),
    outcomes: () => operations.all().map(({ outcome }) => outcome.kind),
  };
}

const leads = (node, term = 2) => ({ type: 'role', node, role: 'leader', term });

describe('a transfer in an episode', () => {
  function outcomeAfter(events) {
    const script = operating();
    script.beat()();
    const deliverEarlier = script.beat();
    script.request('transfer', 'n2');
    events({ ...script, deliverEarlier });
    return script.outcomes().join();
  }

  const campaigns = { type: 'role', node: 'n2', role: 'candidate', term: 2 };

  it('counts when its target is elected after a message of the leader', () => {
    for (const effects of [[leads('n2')], [campaigns, leads('n2')]]) {
      assert.equal(
        outcomeAfter(({ beat }) => beat()(...effects)),
        'installed',
      );
    }
  });

  for (const [cause, events] of Object.entries({
    'has not heard from the leader since': ({ emit }) => emit(leads('n2')),
    'got only a message from before the request': ({ deliverEarlier }) =>
      deliverEarlier(leads('n2')),
    'was a candidate already': ({ emit, beat }) => {
      emit(campaigns);
      beat()(leads('n2'));
    },
    'had its clock set ahead': ({ inject, beat }) => {
      inject({ kind: 'clock', offsetMs: 3000 }, 'n2');
      beat()(campaigns, leads('n2'));
    },
  })) {
    it(`does not count if its target is elected at once, but ${cause}`, () =>
      assert.equal(outcomeAfter(events), 'aborted'));
  }

  it('does not count without an election', () => {
    assert.equal(
      outcomeAfter(({ emit }) => emit()),
      'aborted',
    );
  });

  it('does not count if its target is elected much later, or after another node', () => {
    assert.equal(
      outcomeAfter(({ act, beat }) => {
        beat()(campaigns);
        act({ do: 'time', ms: 5000 }, leads('n2'));
      }),
      'aborted',
    );
    assert.equal(
      outcomeAfter(({ beat }) => beat()(leads('n3'), leads('n2', 3))),
      'aborted',
    );
  });

  it('does not count if its target already led, and is elected again', () => {
    const { request, emit, outcomes } = operating();
    request('transfer', 'n1');
    emit(leads('n1'));
    assert.deepEqual(outcomes(), ['aborted']);
  });

  it('does not count after a refusal', () => {
    const refusal = { type: 'refuse', node: 'n1', id: 1 };
    assert.equal(
      outcomeAfter(({ emit }) => emit(refusal, leads('n2'))),
      'skipped',
    );
  });
});

describe('a membership change in an episode', () => {
  const all = ['n1', 'n2', 'n3', 'n4'];

  it('counts once a majority of the new voters reports it', () => {
    const { request, report, outcomes, operations } = operating();
    request('add-member', 'n4');
    report(all, 'n1', 'n4');
    assert.deepEqual([outcomes(), operations.members], [['aborted'], all.slice(0, 3)]);
    report(all.toReversed(), 'n2');
    assert.deepEqual([outcomes(), operations.members], [['installed'], all]);
  });

  it('is not confirmed by the node that leaves', () => {
    const { request, report, outcomes } = operating();
    request('remove-member', 'n3');
    report(['n1', 'n2'], 'n1', 'n3');
    assert.deepEqual(outcomes(), ['aborted']);
    report(['n1', 'n2'], 'n2');
    assert.deepEqual(outcomes(), ['installed']);
  });

  it('is not confirmed by the change of another node', () => {
    const { request, report, outcomes } = operating();
    request('remove-member', 'n3');
    request('add-member', 'n2');
    request('add-member', 'n4');
    report(all, ...all);
    assert.deepEqual(outcomes(), ['aborted', 'aborted', 'installed']);
  });
});
