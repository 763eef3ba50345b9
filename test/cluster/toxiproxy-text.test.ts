import assert from 'node:assert/strict';
import { toxiproxyText } from '#src/cluster/toxiproxy/server';

describe('the name of a Toxiproxy server', () => {
  it('has a version only if the server states a release', () => {
    const text = (kind, version) => toxiproxyText({ kind, version });
    assert.equal(text('real', 'git'), "real (Shopify's, version unknown)");
    assert.equal(text('real', '2.12.0'), "real (Shopify's, version 2.12.0)");
    assert.equal(text('embedded', '2.12.0+dissent.embedded'), 'embedded (version 2.12.0)');
  });
});
