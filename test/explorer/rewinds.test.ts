import assert from 'node:assert/strict';
import { Rewinds } from '#src/adapter/stepped/explorer/rewinds';
import { stepKindOf } from '#src/adapter/stepped/explorer/step-kind';
import { setupWith, worldOf, write } from './set-up.ts';

describe('a record that goes back', () => {
  /** Whether the step of the last record has another signature than the one before it. */
  function standsOut(...records: [node: string, record: object][]) {
    const [state, rewinds] = [worldOf(setupWith()), new Rewinds()];
    const signatures = records.map(([node, record]) =>
      stepKindOf(
        { do: 'step', id: 1, node },
        [write(node, record)],
        state.nodeOf(node),
        state,
        rewinds,
      ),
    );
    return signatures.at(-1) !== signatures.at(-2);
  }
  const append = (after, term = 1, node = 'n1') => [node, { term, after }] as [string, object];

  it('has a signature of its own', () => {
    assert.ok(standsOut(append(0), append(4), append(2, 2)));
    assert.ok(standsOut(append(0), append(4), append(4)));
  });

  it('is not one that grows, or that another node wrote', () => {
    assert.ok(!standsOut(append(0), append(4), append(4, 2)));
    assert.ok(!standsOut(append(0), append(4), append(1, 1, 'n2')));
  });
});
