/** Node keys and signatures. */

import assert from 'node:assert/strict';
import { createKeys, signaturesWith } from '#src/builtin/node/keys';

describe('keys', () => {
  const keys = createKeys(1, ['n1', 'n2']);
  const signerOf = (signer: string, from = keys) => {
    const own = from.get(signer);
    assert.ok(own);
    return signaturesWith(own);
  };

  it('a signature verifies only for its signer and message', () => {
    const signature = signerOf('n1').sign('x');
    const other = signerOf('n2');
    assert.equal(other.isBy('n1', 'x', signature), true);
    assert.equal(other.isBy('n1', 'x', signature), true, 'also the second time');
    assert.equal(other.isBy('n2', 'x', signature), false);
    assert.equal(other.isBy('n1', 'y', signature), false);
    assert.equal(other.isBy('n3', 'x', signature), false);
    assert.equal(other.isBy('n1', 'x', 'no signature'), false);
  });

  it('a signature has one canonical encoding', () => {
    const signature = signerOf('n1').sign('x');
    const other = signerOf('n2');
    assert.equal(other.isBy('n1', 'x', `${signature} `), false);
    assert.equal(other.isBy('n1', 'x', signature.replaceAll('=', '')), false);
  });

  it('a signature distinguishes long messages of equal length', () => {
    const [text, another] = ['a'.repeat(5000), 'b'.repeat(5000)];
    const signature = signerOf('n1').sign(text);
    const other = signerOf('n2');
    for (const _ of [1, 2]) assert.equal(other.isBy('n1', text, signature), true);
    assert.equal(other.isBy('n1', another, signature), false);
  });

  it('keys are determined by the seed', () => {
    const signature = signerOf('n1').sign('x');
    assert.equal(signerOf('n1', createKeys(1, ['n1', 'n2'])).sign('x'), signature);
    assert.notEqual(signerOf('n1', createKeys(2, ['n1', 'n2'])).sign('x'), signature);
  });
});
