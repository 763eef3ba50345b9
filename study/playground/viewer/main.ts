/**
 * Entry point of the playground: real algorithms in a simulated cluster, to be stepped through and
 * disturbed.
 */

import { loadJson } from '../../../reports/kit/viewer/load.ts';
import { showPage } from '../../../reports/kit/viewer/show-page.ts';
import type { PlaygroundData } from '../data.ts';
import { Live } from './live.ts';
import { recorded } from './recorded.ts';
import { showScene } from './show-scene.ts';

showPage(async (main) => {
  const data = await loadJson<PlaygroundData>();
  if (data.recording !== undefined) return showScene(main, recorded(data, data.recording));
  const live = new Live();
  await live.begin();
  showScene(main, live);
});
