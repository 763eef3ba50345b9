/** Files of events whose completions state their outcome in a field beside `type`. */

import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseFieldMap, readHistory } from 'dissent/history';

describe('outcome fields of events', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'dissent-events-'));
  });
  after(() => rmSync(folder, { recursive: true }));

  function read(text: string, map = '') {
    const file = join(folder, 'history');
    writeFileSync(file, text);
    return readHistory(file, map === '' ? {} : { map: parseFieldMap(map) });
  }

  async function last(f: string, completions: readonly object[], map = '') {
    const lines = completions.flatMap((fields, process) => [
      { process, type: 'invoke', f, value: 1 },
      { process, type: 'return', f, value: 1, ...fields },
    ]);
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    return (await read(text, `type:return=ok${map && `,${map}`}`)).history.at(-1);
  }

  for (const [f, completions, map, type] of [
    ['write', [{ success: true }, { success: false }], '', 'info'],
    ['write', [{ success: true }, {}], '', 'info'],
    ['write', [{ success: true }, {}], 'success:=fail', 'fail'],
    ['write', [{ success: false }], 'success:false=fail', 'fail'],
    ['write', [{ good: 0 }], 'good=success', 'info'],
    ['write', [{ lost: true }], 'lost=indeterminate', 'info'],
    ['write', [{ bad: true }], 'bad=failed', 'fail'],
    ['write', [{ status: 503 }], '', 'info'],
    ['write', [{ status: 200, error: '' }], '', 'ok'],
    ['write', [{ rc: 7 }], 'rc:0=ok,rc:*=fail', 'fail'],
    ['write', [{ error: 'timeout' }], '', 'info'],
    ['write', [{ type: 'fail', error: 'slow' }], 'error:slow=info', 'info'],
    ['write', [{ type: 'ok', error: 'retried' }], '', 'ok'],
    ['write', [{ type: 'ok', success: false }], '', 'ok'],
    ['write', [{ success: false }], 'success=ignore', 'ok'],
    ['write', [{ swapped: false, found: false }], '', 'ok'],
    ['cas', [{ type: 'ok', swapped: false }], '', 'fail'],
    ['cas', [{ success: false, error: 'timeout' }], '', 'info'],
  ] as const) {
    it(`reads a ${f} with ${JSON.stringify(completions)} ${map} as ${type}`, async () => {
      assert.equal((await last(f, completions, map))?.type, type);
    });
  }

  it('reads a key that was not found as nil', async () => {
    assert.partialDeepStrictEqual(await last('read', [{ found: false }]), {
      type: 'ok',
      value: null,
    });
  });

  it('applies the map to CSV, and to the arguments of a cas', async () => {
    const text = 'process,type,f,a,b,done\n0,invoke,cas,1,2,\n0,ok,cas,1,2,no\n';
    const { history } = await read(text, 'a=expected,b=new,done=swapped');
    assert.deepEqual([history[0]?.value, history[1]?.type], [[1, 2], 'fail']);
  });

  it('refuses what it cannot apply', async () => {
    await assert.rejects(last('write', [{ status: 7 }]), /--map status:7=ok/);
    await assert.rejects(last('write', [{ ok: false }]), /--map ok=success/);
    await assert.rejects(last('write', [{ at: 5 }], 'at=end'), /--map at=time/);
  });

  it('names the line of a syntax error in a list of sessions', async () => {
    const text =
      '[\n[{"events": [["w",0,1]], "committed": true}],\n[{"events": [["r",0,1],]}]\n]\n';
    await assert.rejects(read(text), /:3: not JSON: a comma before the closing \]/);
  });
});
