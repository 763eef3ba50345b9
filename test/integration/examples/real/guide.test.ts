import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { openGuide } from '../guide.ts';

const onlyDiffs = (markdown: string) => markdown.match(/^```diff\n.*?^```$/gms).join('\n');

describe('the guide', () => {
  it("validates the example's adapter of a server on real processes", async function () {
    this.timeout(900_000);
    const { folder, reader, follow } = await openGuide(this);
    // Real timing can expose the example's two bugs, which a reader has fixed by this section.
    await follow('Verify the fix', onlyDiffs);
    await follow('Hunt with all faults', onlyDiffs);
    await follow('If your Raft is a server');
    assert.match(reader.printed, /The adapter passed/);
    assert.equal(
      readFileSync(join(folder, 'tinyraft/dissent.yaml'), 'utf8'),
      readFileSync('examples/tinyraft/dissent.yaml', 'utf8'),
    );
  });
});
