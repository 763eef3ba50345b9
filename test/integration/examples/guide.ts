/** The reader of the guide, whose builds share their compiled dependencies. */

import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { Reader } from './reader.ts';
import { unpacked } from './unpacked.ts';

/** Cargo locks it, so both pools can use it. */
const builds = resolve('.cache', `tinyraft-${process.getuid?.()}`);

/** Follows the guide's introduction. `follow` then takes the sections, by their headings. */
export async function openGuide(test: Mocha.Context) {
  const { folder, home } = unpacked(test, ['cargo', 'gdb']);
  const reader = new Reader(
    folder,
    // Optimizing the node after each fix would cost more than all its tests.
    {
      CARGO_TARGET_DIR: undefined,
      CARGO_BUILD_BUILD_DIR: builds,
      CARGO_PROFILE_DEV_OPT_LEVEL: '0',
    },
    { msPerRun: 500 },
  );
  test.test.parent.afterAll(() => reader.stop());
  const follow = (heading: string, adapt = (markdown: string) => markdown) =>
    reader.follow('docs/guide-raft.md', (page) => {
      const section = page.split(/^##? (?=[A-Z])/m).find((one) => one.startsWith(`${heading}\n`));
      assert.ok(section, heading);
      const withoutOtherTabs = section.replace(/^### Go\n.*?<!-- end of tabs -->/ms, '');
      return adapt(withoutOtherTabs).replaceAll('$HOME/dissent', home);
    });
  await follow('Test your Raft');
  return { folder, reader, follow };
}
