/** Where the goroutines of a shrunk Go failure stall. That is usually the window of the race. */

import type { NodeLog } from '#checkers/checker';
import { stallMarker } from '#checkers/log-pattern';
import { programFrames } from '../../../sim/runtime/go/traces.ts';

const sitesShown = 3;
const framesShown = 5;

/** Without the import path, which the frame's file name already has. */
const shortName = (name: string): string => name.slice(name.lastIndexOf('/') + 1);

/** Innermost frames first. Nodes log their sites only if few are left. */
export async function stallSitesIn(logs: Iterable<NodeLog>): Promise<readonly string[]> {
  const sites = new Set<string>();
  for (const log of logs) {
    await log((line) => {
      const [, words] = line.split(stallMarker);
      const frames = [...(words ?? '').matchAll(/ (\S+) (\S+:\d+)/g)].map(
        ([, name = '', place = '']) => ({ name, place }),
      );
      const shown = programFrames(frames).slice(0, framesShown);
      if (shown.length > 0) {
        sites.add(shown.map(({ name, place }) => `${shortName(name)} (${place})`).join(' ← '));
      }
      return true;
    });
  }
  return [...sites].slice(0, sitesShown);
}
