import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openGuide } from '../guide.ts';

describe('the guide', () => {
  it("validates the example's adapter of a server on real processes", async function () {
    this.timeout(900_000);
    const { folder, reader, follow } = await openGuide(this);
    await follow('If your Raft is a server');
    assert.match(reader.printed, /The adapter passed/);
    assert.equal(
      readFileSync(join(folder, 'tinyraft/dissent.yaml'), 'utf8'),
      readFileSync('examples/tinyraft/dissent.yaml', 'utf8'),
    );
  });
});
