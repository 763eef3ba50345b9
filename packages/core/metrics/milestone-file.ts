/** Reads the campaigns and commits from the trace files in a run folder. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { forEachLine } from '../history/index.ts';
import type { Campaigned, Milestones } from './phases.ts';

/** Quotes within a string are escaped, so a node's text cannot match. Parsing would be slower. */
const fields = {
  ev: /"ev":"(becomeCandidate|becomePreCandidate|commit|apply|chosen)"/,
  timeNs: /"timeNs":(-?\d+)/,
  index: /"index":"?(\d+)[",}]/,
};

interface Commit {
  readonly timeNs: number;
  readonly ev: string;
  readonly index: number;
}

const byTime = (a: { timeNs: number }, b: { timeNs: number }): number => a.timeNs - b.timeNs;

/** Each kind of event has its own maximum, because a log and a message may count differently. */
function advances(commits: readonly Commit[]): Commit[] {
  const highest = new Map<string, number>();
  return commits.toSorted(byTime).filter(({ ev, index }) => {
    if (index <= (highest.get(ev) ?? 0)) return false;
    highest.set(ev, index);
    return true;
  });
}

/** Times count from `originNs`. Campaigns include those that only a message shows. */
export async function readMilestones(
  folder: string,
  nodes: readonly string[],
  originNs: number,
): Promise<Pick<Milestones, 'campaigns' | 'commitsNs' | 'commitIndices'>> {
  const campaigns: Campaigned[] = [];
  const commits: Commit[] = [];
  for (const node of nodes) {
    const file = join(folder, 'nodes', node, 'trace.jsonl');
    if (!existsSync(file)) continue;
    await forEachLine(file, ({ text }) => {
      const ev = fields.ev.exec(text)?.[1];
      if (ev === undefined) return;
      const timeNs = Number(fields.timeNs.exec(text)?.[1]) - originNs;
      const index = Number(fields.index.exec(text)?.[1]);
      if (Number.isNaN(timeNs)) return;
      if (ev.startsWith('become')) campaigns.push({ timeNs, node });
      else if (!Number.isNaN(index)) commits.push({ timeNs, ev, index });
    });
  }
  const firsts = advances(commits);
  return {
    campaigns: campaigns.sort(byTime),
    commitsNs: firsts.map(({ timeNs }) => timeNs),
    commitIndices: firsts.map(({ index }) => index),
  };
}
