/** Lays out a scene and animates it. */

import { h } from '../../../reports/kit/viewer/dom.ts';
import type { Recording } from '../recording.ts';
import { type Time, timeControls } from './controls.ts';
import { createMoments, neighbour } from './moments.ts';
import { createPicture } from './picture.ts';
import { createRows, type Shown } from './rows.ts';

/** How far the simulation runs ahead of the display, so that message arrival times are known. */
const aheadMs = 300;

/** `onLink` is absent in a read-only scene. */
export interface Scene extends Shown {
  readonly title: string;
  readonly intro: string;
  readonly time: Time;
  readonly choices: readonly HTMLElement[];
  readonly onLink?: (a: string, b: string) => void;
  recording(): Recording;
  reachedMs(): number;
  reach(ms: number): Promise<void>;
  cuts(): ReadonlySet<string>;
  keep(): void;
}

export function showScene(main: HTMLElement, scene: Scene): void {
  const { time, nodes } = scene;
  const picture = createPicture(nodes, scene.onLink);
  const rows = createRows(scene);
  const moments = createMoments();
  const next = (step: 1 | -1): void => {
    time.isPlaying = false;
    time.ms = neighbour(scene.recording(), time.ms, step) ?? (step === 1 ? time.ms + 50 : 0);
    scene.keep();
  };
  const controls = timeControls(time, next);
  main.replaceChildren(
    h('header', {}, h('h1', {}, scene.title), h('p', {}, scene.intro)),
    h('nav', { class: 'controls' }, ...controls.elements, ...scene.choices),
    h(
      'div',
      { class: 'stage' },
      h('section', { class: 'picture' }, picture.element),
      h('section', { class: 'side' }, rows.element),
      h('section', { class: 'told' }, h('h2', {}, 'Events'), moments.element),
    ),
  );
  let beforeMs = performance.now();
  let keptMs = 0;
  const frame = (nowMs: number): void => {
    const passedMs = Math.min(100, nowMs - beforeMs) * time.speed;
    beforeMs = nowMs;
    if (scene.reachedMs() < time.ms + aheadMs) void scene.reach(time.ms + 2 * aheadMs);
    // What is not simulated yet cannot be shown.
    if (time.isPlaying && scene.reachedMs() >= time.ms + passedMs) time.ms += passedMs;
    const recording = scene.recording();
    picture.show(recording, time.ms, scene.cuts());
    rows.show(recording, time.ms);
    moments.show(recording, time.ms);
    controls.show();
    if (time.isPlaying && nowMs - keptMs > 1000) {
      keptMs = nowMs;
      scene.keep();
    }
    requestAnimationFrame(frame);
  };
  requestAnimationFrame(frame);
}
