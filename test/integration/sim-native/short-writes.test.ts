/** Short reads and writes between two simulated machines. */

import assert from 'node:assert/strict';
import { compile, needCompiler, sharedDirectory, simulate } from './support.ts';

describe('a native program on a non-blocking socket', () => {
  it('gets the short writes and reads that the seed chooses, and loses no byte', async function () {
    needCompiler(this);
    using directory = sharedDirectory();
    const words = [await compile('fixtures/short-writes.c', directory.path)];
    const cases = [{ seed: 1 }, { seed: 1 }, { seed: 2 }, { network: { segmentBytes: 65_536 } }];
    const results = await simulate(cases.map((one) => ({ words, hasEchoServer: true, ...one })));
    const [first, again, other, whole] = results.map(({ refusal, stdout }) => refusal ?? stdout);
    for (const counts of [first, other]) assert.match(counts, /^[1-9]\d* [1-9]\d*$/);
    assert.equal(again, first);
    assert.notEqual(other, first);
    assert.equal(whole, '0 0');
  });
});
