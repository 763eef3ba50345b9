import assert from 'node:assert/strict';
import { parse } from 'yaml';
import { saveMapping, withProposal } from '#src/run/validate/save-mapping';
import { eventProblems } from '#src/system-kind/events/schema';
import { mappedIn } from '#src/system-kind/messages/mapping';
import { checksOf, raft } from './streams.ts';

describe('saving a proposed mapping', () => {
  const messages = '  messages:\n    vote: { term: t }\n';
  const proposal = `events:\n${messages}`.trimEnd();
  const json = '"messages":{"vote":{"term":"t"}}';

  for (const [what, before, after] of [
    ['no events', 'a:   1 # one\n...\n', `a:   1 # one\nevents:\n${messages}...\n`],
    ['no final newline', 'a: 1\nb: 2', `a: 1\nb: 2\nevents:\n${messages}`],
    [
      'other events',
      'events:\n  leader: x # y\n\n# z\nb: 2\n',
      `events:\n  leader: x # y\n${messages}\n# z\nb: 2\n`,
    ],
    [
      'a deeper indent',
      'events:\n    leader: >-\n      x\nb: 2\n',
      'events:\n    leader: >-\n      x\n    messages:\n      vote: { term: t }\nb: 2\n',
    ],
    [
      'a preset',
      'events: etcd # logs\nb: 2\n',
      `events: # logs\n  preset: etcd\n${messages}b: 2\n`,
    ],
    ['events in braces', 'events: { leader: x }\n', `events: {${json}, leader: x }\n`],
    ['JSON', '{"events": "etcd"}\n', `{"events": {"preset":"etcd",${json}}}\n`],
  ]) {
    it(`keeps the rest of a file with ${what}`, () => {
      const ofWindows = (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`;
      assert.equal(withProposal(before, proposal), after);
      assert.equal(withProposal(ofWindows(before), proposal), ofWindows(after));
    });
  }

  it('saves a proposal as unconfirmed, and so as an inferred mapping', () => {
    const [{ proposal }] = checksOf(raft());
    for (const before of ['name: a\n', '{"name": "a"}', 'events:\n  unconfirmed: true\n']) {
      const { events } = parse(withProposal(before, proposal));
      assert.deepEqual(eventProblems(events), []);
      assert.ok(mappedIn(events).every(({ isInferred }) => isInferred));
    }
    const confirmed = withProposal('name: a\n', proposal).replace(/.*# delete this line.*\n/, '');
    assert.ok(!mappedIn(parse(confirmed).events).some(({ isInferred }) => isInferred));
  });

  it('refuses what it cannot do safely', () => {
    for (const text of [
      'a: &e {}\nevents: *e\n',
      'events: &e {}\na: *e\n',
      'events: {messages: etcd}',
    ])
      assert.equal(withProposal(text, proposal), undefined);
    assert.throws(() => saveMapping('kv.ts', [{ name: '', proposal }]), /kv.ts is not YAML/);
    assert.match(saveMapping('kv.yaml', []), /none was proposed/);
  });
});
