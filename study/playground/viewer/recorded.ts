/** A read-only scene that replays a recorded run. */

import { getHashParam, setHashParam } from '../../../reports/kit/viewer/address.ts';
import type { PlaygroundData } from '../data.ts';
import type { Recording } from '../recording.ts';
import type { Scene } from './show-scene.ts';

export function recorded(data: PlaygroundData, recording: Recording): Scene {
  const time = { ms: Number(getHashParam('at')) || data.atMs, speed: 0.05, isPlaying: false };
  const isNow = ({ fromMs, toMs }: PlaygroundData['cuts'][number]): boolean =>
    fromMs <= time.ms && time.ms < toMs;
  return {
    title: data.title,
    intro:
      'A recording of a run that a hunt found. Step through it or play it. For an interactive cluster, run dissent playground without a file.',
    nodes: recording.nodes,
    time,
    choices: [],
    recording: () => recording,
    reachedMs: () => data.endMs,
    reach: () => Promise.resolve(),
    cuts: () => new Set(data.cuts.filter(isNow).map(({ link }) => link)),
    keep: () => setHashParam('at', String(Number(time.ms.toFixed(3)))),
  };
}
