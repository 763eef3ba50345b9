import assert from 'node:assert/strict';
import { messageReader } from '#reports/trace/message-events';
import { mappedNames } from '#src/run/analyze/mapped-names';
import { mappedIn } from '#src/system-kind/messages/mapping';

describe('a message in a report', () => {
  function labelOf(type: string, fields: object): string {
    const messages = { vote: { type, when: { kind: 2 }, term: 'term' } };
    const read = messageReader(mappedNames(mappedIn({ messages })));
    const decoded = [{ label: type, fields }];
    return read({ kind: 'message', timeNs: 0, node: 'n1', to: 'n2', text: '', decoded })[0].label;
  }

  it('is named by its mapping if it has no type, or only a code', () => {
    for (const type of ['message', 'W', '104'])
      assert.equal(labelOf(type, { kind: 2, term: 1 }), 'vote');
  });

  it('keeps a readable type, and one that no mapping matches', () => {
    assert.equal(labelOf('Granted', { kind: 2, term: 1 }), 'Granted');
    assert.equal(labelOf('message', { kind: 3, term: 1 }), 'message');
  });
});
