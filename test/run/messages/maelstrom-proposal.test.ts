/** The mapping that is proposed after a test of Maelstrom nodes. */

import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { eventSourcesIn } from '#src/maelstrom/events';
import { Journal } from '#src/maelstrom/journal';
import { sampleFile } from '#src/maelstrom/run-files';
import { proposeEvents } from '#src/run/doctor/maelstrom-proposal';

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
