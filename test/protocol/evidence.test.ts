/** A violation cites its decisive step, and a run without one has evidence of its own. */

import assert from 'node:assert/strict';
import { parseSignature } from '#packages/core/failure-identity';
import { withKnown } from '#src/batch/hunt/known/match';
import { withLoggedWitness } from '#src/run/analyze/evidence';
import { withSymptoms } from '#src/run/analyze/signature';
import { isSameFailure, symptomsIn } from '#src/run/analyze/verdict';
import { scriptedCluster } from './support/scripted-cluster.ts';
import { raft } from './support/scripted-raft.ts';

describe('the evidence of a rule', () => {
  for (const isDuplicate of [false, true]) {
    it(`lists a ${isDuplicate ? 'duplicated' : 'delayed'} append at its arrival, and no later heartbeat`, () => {
      const { n1, post, result } = raft();
      const stale = post('n1', 'n2', 'append', {
        term: 1,
        prev: 1,
        prevTerm: 1,
        entries: [{ term: 1 }],
        commit: 0,
      });
      if (isDuplicate) stale.arrive('now');
      n1('n2', '111', 1)();
      n1('n3', '111', 1);
      stale.arrive('now');
      n1('n2', '1', 1);
      n1('n2', '111', 3)(false);
      const [{ explanation, events }] = result().anomalies;
      const { list } = withLoggedWitness(Object({ list: [] }), events);
      assert.match(
        `${list[1].node} ${list[1].text}`,
        /^n2 received from n1, 3 ms after it was sent/,
      );
      assert.match(
        explanation,
        /appended term=1 index=3\n +0.011 s {2}n2 received from n1: .*prevIndex=1 .*entries=1 .*\(sent at 0.008 s\)\n.*prevIndex=3/,
      );
    });
  }

  it('has the acknowledgement that did not count for a commit', () => {
    const { n1, elect, result } = raft();
    const respond = n1('n2', '111', 1);
    const again = elect('n1', 2, '11', ['n3']);
    again('n3', '112', 1);
    respond();
    again('n3', '112', 3, 3);
    assert.match(
      result().anomalies[0].explanation,
      /the acknowledgement of n2 was for term 1.*n1 received from n2: appended term=1 index=3/s,
    );
  });

  it('shows that acknowledged entries were kept, if a rejection would have been seen', () => {
    const kinds = [{}, { rejected: undefined }].map((messages) => {
      const { n1, result } = raft({ messages });
      n1('n2', '11', 1)();
      return result().observations['acknowledged-durable'].kind;
    });
    assert.deepEqual(kinds, ['observed', 'missed']);
  });

  it('takes no refusal that states a higher ballot for an acceptance to report', () => {
    const [ballot, slot] = ['n', 'slot'];
    const verdicts = ['n1', 'n2'].map((receiver) => {
      const { send, result } = scriptedCluster({
        messages: {
          prepare: { type: '1a', ballot, slot },
          promise: { type: '1b', ballot, slot, acceptedBallot: 'last' },
          accept: { type: '2a', ballot, slot },
          accepted: { type: '2b', ballot, slot },
        },
      });
      for (const n of [1, 2]) send(`n${n}`, 'n3', '2a', { n, slot: 1 });
      send('n1', 'n3', '1a', { n: 3, slot: 1 });
      send('n3', receiver, '2b', { n: 2, slot: 1 });
      send('n3', 'n1', '1b', { n: 3, slot: 1, last: 0 });
      return result().anomalies?.[0]?.name;
    });
    assert.deepEqual(verdicts, [undefined, 'complete-promise']);
  });
});

describe('a second vote', () => {
  const name = 'I26 promise-respected';
  const [usual, harmless] = [`invariant: ${name}`, `invariant: ${name} (defeated candidate)`];
  const run = Object({ history: [], logs: new Map() });

  function votesOfCandidate(hasWon: boolean, rivals = ['n1']) {
    const { elect, ask, result } = raft();
    const n2 = elect('n2', 2, '1', hasWon ? ['n3'] : []);
    if (hasWon) n2('n3', '1', 1);
    for (const rival of rivals) ask(rival, 'n2', 2, '1')({ granted: true });
    const verdict = { kind: 'failed', by: 'invariant', name, explanation: '' } as const;
    return withSymptoms(verdict, run, { invariants: result() }, []);
  }

  it("cites a leader's election", async () => {
    const [{ signature, explanation }] = symptomsIn(await votesOfCandidate(true));
    assert.equal(signature, usual);
    assert.match(
      explanation,
      /although it had won that term\.\n.*ask.*\n.*append term=2.*\n.*granted/,
    );
  });

  it('of a defeated candidate has its own signature, which hides no third vote', async () => {
    const [second, third] = symptomsIn(await votesOfCandidate(false, ['n1', 'n3']));
    assert.deepEqual([second.signature, third.signature], [harmless, usual]);
    assert.match(third.explanation, /^n2 voted for both n1 and n3 in term 2\./);
    assert.deepEqual(parseSignature(harmless), second.identity);
  });

  it('of a defeated candidate matches repros and known failures without the variant', async () => {
    const isMuted = async (hasWon: boolean, signature: string) => {
      const known = [Object({ signature, conditions: [], source: 'known.txt:1' })];
      return Boolean(
        symptomsIn(await withKnown(await votesOfCandidate(hasWon), run, known))[0].known,
      );
    };
    assert.deepEqual(
      [await isMuted(false, usual), await isMuted(false, harmless), await isMuted(true, harmless)],
      [true, true, false],
    );
    assert.ok(
      isSameFailure(await votesOfCandidate(false), { by: 'invariant', name, signature: usual }),
    );
  });
});
