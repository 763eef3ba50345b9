/** Distinguishes node exits caused by an injected fault from unexpected crashes. */

import assert from 'node:assert/strict';
import { classifyExit } from '#src/builtin/cluster/expected-end';

const injected = 'FATAL disk: /data/wal: EIO: i/o error, fdatasync (injected)';
const corrupt = 'FATAL wal corrupt: /data/wal at offset 52: record 1 of batch 2 is damaged';

describe('expected exits', () => {
  it('include injected I/O errors, and a corrupt log after injected corruption', () => {
    const stack = ['InjectedError: EIO', '    at somewhere'];
    assert.deepEqual(classifyExit(70, ['ready', injected, ...stack], false), {
      kind: 'stopped',
      line: injected,
    });
    assert.deepEqual(classifyExit(70, [corrupt], true), { kind: 'lost', line: corrupt });
  });

  it('exclude other errors, spontaneous corruption, other exit codes and earlier injected errors', () => {
    assert.equal(classifyExit(70, ['FATAL disk: /data/wal: EIO: i/o error'], true), undefined);
    assert.equal(classifyExit(70, ['FATAL invariant: two leaders in term 3'], true), undefined);
    assert.equal(classifyExit(70, [corrupt], false), undefined);
    assert.equal(classifyExit(1, [injected], true), undefined);
    assert.equal(classifyExit(null, [injected], true), undefined);
    assert.equal(classifyExit(70, [injected, 'FATAL invariant: a gap'], true), undefined);
    assert.equal(classifyExit(70, [], true), undefined);
  });
});
