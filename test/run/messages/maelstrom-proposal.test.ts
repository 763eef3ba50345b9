/** The mapping that is proposed or proven after a test of Maelstrom nodes. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventSourcesIn } from '#src/maelstrom/events';
import { Journal } from '#src/maelstrom/journal';
import { sampleFile } from '#src/maelstrom/run-files';
import { proposeEvents, proveEvents } from '#src/run/validate/maelstrom-proposal';

describe('a mapping in --events', () => {
  it('is proven by edited messages, or names the type that blinds it', () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-proof-'));
    const file = join(folder.path, 'events.yaml');
    const journal = new Journal();
    for (const step of ['n1 n2 ask', 'n1 n3 ask', 'n2 n1 grant', 'n2 n1 ping', 'n1 n2 append']) {
      const [src, dest, type] = step.split(' ');
      journal.onSend({ src, dest, body: { type, term: 2 } }, src, 0);
    }
    writeFileSync(join(folder.path, sampleFile), journal.sample);
    const of = (type) => ({ type, term: 'term' });
    const messages = { requestVote: of('ask'), vote: of('grant'), appendEntries: of('append') };
    const proofWith = (more) => {
      writeFileSync(file, JSON.stringify({ events: { messages, ...more } }));
      return proveEvents(folder.path, file).join('\n');
    };
    assert.match(proofWith({}), /^mapped, but not shown .*: election-quorum; .*\(ping\)$/);
    assert.match(proofWith({ stateless: ['ping'] }), /^these rules catch .*: election-quorum$/);
    assert.equal(proofWith({ skipRules: ['election-quorum'] }), '');
    assert.equal(eventSourcesIn(file, 'minority').toleratesMinority, true);
  });
});

describe('a proposal for Maelstrom nodes', () => {
  it('is a file that --events accepts, and ignores clients and other protocols', () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'dissent-proposal-'));
    const journal = new Journal();
    const adviceAfter = (src, dest, body) => {
      journal.onSend({ src, dest, body }, src, 0);
      writeFileSync(join(folder.path, sampleFile), journal.sample);
      return proposeEvents(folder.path).join('\n');
    };
    const request = { type: 'request_vote', term: 1, 'a\nb: [': 1 };
    assert.equal(adviceAfter('n1', 'n2', { type: 'gossip' }), '');
    assert.equal(adviceAfter('c1', 'n2', request), '');
    assert.match(adviceAfter('n1', 'n2', request), /like Raft.*--events .*proposed-events\.yaml/s);
    const { mapped } = eventSourcesIn(join(folder.path, 'proposed-events.yaml'));
    assert.deepEqual(mapped[0].mapping, { type: 'request_vote', term: 'term' });
  });
});
