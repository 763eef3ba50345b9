import assert from 'node:assert/strict';
import { isRevisionDue, revisedInference } from '#src/run/messages/infer/revise';

describe('a revision of an inferred mapping', () => {
  const spec = Object({ system: 'never-repeated', inferred: { messages: {} } });

  it('uses the messages of the first, third and ninth test, without repeating them', async () => {
    const [due, read] = [[], []];
    for (let test = 1; test <= 10; test += 1) {
      const capture = {
        get writes() {
          read.push(test);
          return [];
        },
      };
      const captured = isRevisionDue(spec) ? capture : undefined;
      if (captured) due.push(test);
      const invariants = { messages: { inferred: { outlines: [test] } } };
      await revisedInference(spec, Object({ invariants, verdict: { kind: 'passed' }, captured }));
    }
    assert.deepEqual(due, [1, 3, 9]);
    assert.deepEqual(read, due);
  });

  it('leaves the checkpoint of a shared start to its tests', () => {
    const other = { ...spec, system: 'shared-start' };
    assert.deepEqual([other, { ...other, startSeed: 0 }].map(isRevisionDue), [true, false]);
  });
});
