import assert from 'node:assert/strict';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LogCapture } from '#src/cluster/log-capture';

describe('log capture', () => {
  it('reads each line of a file once, across restarts, rotation and truncation', () => {
    const folder = fs.mkdtempSync(join(tmpdir(), 'dissent-capture-'));
    const [log, file] = [join(folder, 'log'), join(folder, 'app')];
    const seen: string[] = [];
    fs.writeFileSync(file, 'of the last process\n');
    const capture = new LogCapture(log, { files: [`${file}*`], onLine: (line) => seen.push(line) });
    fs.appendFileSync(file, 'one\n');
    fs.renameSync(file, `${file}.1`);
    fs.writeFileSync(file, 'two\n');
    capture.flush();
    fs.writeFileSync(file, 'three, which is longer\ncut sh');
    capture.close();
    assert.deepEqual(seen, ['one', 'two', 'three, which is longer']);
    assert.match(fs.readFileSync(log, 'utf8'), /longer\ncut sh\n$/);
    assert.deepEqual(fs.readdirSync(folder).sort(), ['app', 'app.1', 'log']);
    fs.rmSync(folder, { recursive: true });
  });
});
