/**
 * Reads from the nodes' logs where the goroutines or threads of a shrunk failure were delayed
 * ("stalled"). That is usually the window of the race.
 */

import type { NodeLog } from '#checkers/checker';
import { stallMarker, threadStallMarker, timedStall } from '#packages/core/stall-marks';
import { type Frame, programFrames } from '../../../sim/runtime/go/traces.ts';

const sitesShown = 3;
const framesShown = 5;

/** Strips the import path from a function's name, since the frame's file name already has it. */
const shortName = (name: string): string => name.slice(name.lastIndexOf('/') + 1);

function framesAfter(marker: string, line: string): Frame[] {
  const [, words = ''] = line.split(marker);
  return [...words.matchAll(/ (\S+) (\S+(?::\d+|\+0x\w+))/g)].map(([, name = '', place = '']) => ({
    name,
    place,
  }));
}

/** Describes the goroutine delays that async nodes have logged, the latest first. */
export async function stallsIn(logs: ReadonlyMap<string, NodeLog>): Promise<readonly string[]> {
  const stalls: { readonly line: string; readonly text: string }[] = [];
  for (const [node, log] of logs) {
    await log((line) => {
      const [, site, ms] = timedStall.exec(line) ?? [];
      if (site !== undefined) stalls.push({ line, text: `${site} on ${node} for up to ${ms} ms` });
      return true;
    });
  }
  // Each line begins with its time.
  const latestFirst = stalls.toSorted((a, b) => (a.line < b.line ? 1 : -1));
  const texts = [...new Set(latestFirst.map(({ text }) => text))];
  const more = texts.length - sitesShown;
  return more > 0 ? [...texts.slice(0, sitesShown), `${more} more in the nodes' logs`] : texts;
}

/**
 * Returns the stack of each logged delay site, innermost frame first. Nodes log their sites only
 * once shrinking has left few of them.
 */
export async function stallSitesIn(logs: Iterable<NodeLog>): Promise<readonly string[]> {
  const sites = new Set<string>();
  for (const log of logs) {
    await log((line) => {
      const frames = [
        ...programFrames(framesAfter(stallMarker, line)),
        ...framesAfter(threadStallMarker, line),
      ];
      const shown = frames.slice(0, framesShown);
      if (shown.length > 0) {
        sites.add(shown.map(({ name, place }) => `${shortName(name)} (${place})`).join(' ← '));
      }
      return true;
    });
  }
  return [...sites].slice(0, sitesShown);
}
