/** The examples of public libraries still build with today's glue, and serve requests. */

import assert from 'node:assert/strict';
import { existsSync, globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { executableIn } from '#packages/core/executable';
import { skip } from '#test/support/skip';
import { useProjects } from '../../sim-stepped/support.ts';

const adapters = Map.groupBy(globSync('examples/libraries/*/*.yaml').sort(), (file) =>
  dirname(file),
);

describe('the example of a library', () => {
  const create = useProjects();
  assert.ok(adapters.size > 0);

  for (const [folder, files] of adapters) {
    it(`builds and passes \`dissent adapter\` in ${folder} @nightly`, async function () {
      for (const [tool, manifest] of Object.entries({ go: 'go.mod', cargo: 'Cargo.toml' })) {
        if (existsSync(join(folder, manifest)) && !executableIn(process.env['PATH'] ?? '', tool))
          skip(this, `${tool} is not installed`);
      }
      const { dissent } = create(basename(folder));
      for (const file of files)
        assert.match(await dissent(`adapter ${basename(file)}`), /✓ the cluster serves requests/);
    });
  }
});
