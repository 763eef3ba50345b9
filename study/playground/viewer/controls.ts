/** Buttons, drop-downs and playback controls. */

import { h } from '../../../reports/kit/viewer/dom.ts';

/** Simulated seconds per real second. */
const speeds = [
  ['1/100', 0.01],
  ['1/20', 0.05],
  ['1/5', 0.2],
  ['full', 1],
] as const;

export interface Time {
  ms: number;
  speed: number;
  isPlaying: boolean;
}

export const button = (label: string, title: string, press: () => void): HTMLButtonElement => {
  const element = h('button', { type: 'button', title }, label);
  element.addEventListener('click', press);
  return element;
};

export function choice(
  label: string,
  values: readonly string[],
  value: string,
  use: (value: string) => void,
): HTMLElement {
  const select = h('select', {}, ...values.map((one) => h('option', { value: one }, one)));
  select.value = value;
  select.addEventListener('change', () => use(select.value));
  return h('label', {}, `${label} `, select);
}

/** The playback buttons and clock. `next` steps to the next or previous event. */
export function timeControls(time: Time, next: (step: 1 | -1) => void) {
  const play = button('Play', 'Play or pause (space)', () => toggle());
  const clock = h('output', { class: 'clock' });
  const toggle = (): void => {
    time.isPlaying = !time.isPlaying;
  };
  document.addEventListener('keydown', (event) => {
    if (event.target instanceof HTMLInputElement || event.target instanceof HTMLSelectElement)
      return;
    if (event.key === 'ArrowRight') next(1);
    else if (event.key === 'ArrowLeft') next(-1);
    else if (event.key === ' ' && !(event.target instanceof HTMLButtonElement)) toggle();
    else return;
    event.preventDefault();
  });
  const speed = choice(
    'speed',
    speeds.map(([name]) => name),
    '1/20',
    (name) => {
      time.speed = speeds.find(([one]) => one === name)?.[1] ?? time.speed;
    },
  );
  return {
    elements: [
      play,
      button('‹ Back', 'Previous event (left arrow)', () => next(-1)),
      button('Step ›', 'Next event (right arrow)', () => next(1)),
      speed,
      clock,
    ],
    show: () => {
      const label = time.isPlaying ? 'Pause' : 'Play';
      if (play.textContent !== label) play.textContent = label;
      clock.textContent = `${time.ms.toFixed(1)} ms`;
    },
  };
}
