import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { documentText } from '#packages/core/format';
import { storeEntries } from '#src/store/entries';
import { StoreIndex } from '#src/store/store-index';

describe('isolation tables in a store', () => {
  let store = '';
  beforeEach(() => {
    store = mkdtempSync(join(tmpdir(), 'dissent-isolation-'));
  });
  afterEach(() => rmSync(store, { recursive: true }));

  function write(text: string) {
    const folder = join(store, 'postgres-isolation/2026-12-01T01-00-00.000');
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'isolation.json'), text);
    writeFileSync(join(folder, 'report.html'), '');
  }

  // The long witness pushes the second verdict past the prefix that is read of other result files.
  const cells = { G0: { status: 'observed', witness: { explanation: 'x'.repeat(100_000) } } };
  const level = (name, valid) => ({ level: name, valid, reasons: ['why'], committed: 5, cells });

  for (const [first, second, verdict, reason] of [
    [true, true, 'valid', ''],
    ['unknown', true, 'unknown', 'read-committed: why'],
    ['unknown', false, 'violation', 'serializable: why'],
  ]) {
    it(`are listed with the worst verdict of their levels: ${verdict}`, async () => {
      const levels = [level('read-committed', first), level('serializable', second)];
      write(documentText({ system: 'postgres', systemOptions: {}, seed: 1, levels }));
      assert.partialDeepStrictEqual(storeEntries(store), [
        { kind: 'isolation', system: 'postgres', verdict },
      ]);
      assert.partialDeepStrictEqual((await new StoreIndex(store).read()).entries, [
        {
          kind: 'isolation',
          systems: ['postgres'],
          verdict,
          reason,
          figures: '2 levels, 10 committed transactions',
          report: 'postgres-isolation/2026-12-01T01-00-00.000/report.html',
        },
      ]);
    });
  }

  it('are not called valid when truncated', async () => {
    write('{\n  "system": "postgres",\n  "levels": [');
    assert.equal(storeEntries(store)[0].verdict, 'unknown');
    assert.equal((await new StoreIndex(store).read()).entries[0].verdict, 'damaged');
  });
});
