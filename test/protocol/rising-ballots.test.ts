import assert from 'node:assert/strict';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { risingBallotSteps } from '#reports/verdict/elections/rising-ballots';
import { eventLine } from '#src/adapter/stepped/events';
import { readBallots } from '#src/run/states/ballots';
import { EventList } from '#src/system-kind/events/event-list';

/** n1 has one event in each of the seconds 1 to 8. */
function stepsOf(eventAt: (second: number) => object, toMs = 9000) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-ballots-'));
  let second = 0;
  const list = new EventList({
    nowNs: () => second * 1e9,
    lateNs: () => 0,
    onEvent: () => undefined,
  });
  const trace = list.openTrace('n1', 1);
  while (++second <= 8) trace.event(Object(eventAt(second)));
  list.write(folder.path, 0);
  const run = Object({ folder: folder.path, spec: { system: '' }, circumstances: { originNs: 0 } });
  const stall = { fromMs: 1500, toMs, isHealed: false };
  return risingBallotSteps(readBallots(run, stall), stall);
}

const promise = (round: number) => ({
  ev: 'promised',
  ballot: `${round}`,
  index: '4',
  message: { to: `n${2 + (round % 2)}` },
});

describe('the ballots of a stall', () => {
  it('name duelling proposers', () => {
    const [{ text, isDecisive }] = stepsOf(promise);
    assert.equal(
      text,
      'The ballot of slot 4 rose 6 times in 6 s: 2 by n2, …, 5 by n3, 6 by n2, 7 by n3, 8 by n2.',
    );
    assert.ok(isDecisive);
  });

  it('come from roles too, and are not decisive for a lone candidate under faults', () => {
    const [{ text, isDecisive }] = stepsOf((term) => ({
      ev: 'becomeCandidate',
      isEffect: true,
      line: eventLine({ type: 'role', node: 'n1', role: 'candidate', term }),
    }));
    assert.match(text, /^The term rose 6 times .* 8 by n1\.$/);
    assert.ok(!isDecisive);
  });

  it('are omitted if they repeat, belong to different slots, or stop rising early', () => {
    assert.deepEqual(
      stepsOf(() => promise(3)),
      [],
    );
    assert.deepEqual(
      stepsOf((round) => ({ ...promise(round), index: `${round}` })),
      [],
    );
    assert.deepEqual(stepsOf(promise, 60_000), []);
  });
});
