/** The outbox enforces the storage contract for every algorithm. */

import assert from 'node:assert/strict';
import { Outbox } from '#src/builtin/consensus/outbox';

describe('an outbox', () => {
  it('refuses a new record beside a compacted log, which a crash could lose', () => {
    const out = new Outbox();
    out.supersede('compacted', ['snapshot']);
    assert.throws(() => out.persist('vote'), /together with a compacted log/);
    out.take();
    assert.equal(out.persist('vote'), 2);
  });

  it('takes new records beside an installed snapshot, which is durable as a whole', () => {
    const out = new Outbox();
    out.supersede('installed', ['snapshot']);
    out.persist('vote');
    assert.deepEqual(out.take()[0].records, ['snapshot', 'vote']);
  });
});
