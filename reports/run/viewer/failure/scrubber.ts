/** The run, or the part of it with the evidence, in a few rows. Dragging in it moves the cursor. */

import { multiples } from 'porcupine-ts/ticks';
import { onsetMs } from '../../../kit/fault-name.ts';
import { seconds } from '../../../kit/text.ts';
import { leaderSpans } from '../../../kit/viewer/charts/lanes.ts';
import { moment, timeStep } from '../../../kit/viewer/charts/ticks.ts';
import { h } from '../../../kit/viewer/dom.ts';
import { isUnconfirmed, tookEffect } from '../../../kit/viewer/fault-words.ts';
import { type OperationColumns, outcomeNames } from '../../types.ts';
import { type Failure, troublesOf } from './failure.ts';

const clientBins = 240;

/** More would take the room of the evidence. The timeline shows every fault. */
const faultRowsMax = 3;

interface Bar {
  readonly fromMs: number;
  readonly toMs: number;
  readonly look: string;
  readonly text?: string | undefined;
}

/** When responses arrived, and when operations failed or timed out. */
function clientBars(operations: OperationColumns, widthMs: number): Bar[] {
  const { count, invokeNs, latencyNs, outcome } = operations;
  const binMs = widthMs / clientBins;
  const bins = { served: new Set<number>(), unserved: new Set<number>() };
  const firstFailure = outcomeNames.indexOf('fail');
  for (let at = 0; at < count; at += 1) {
    const bin = Math.floor(((invokeNs[at] ?? 0) + (latencyNs[at] ?? 0)) / 1e6 / binMs);
    ((outcome[at] ?? 0) < firstFailure ? bins.served : bins.unserved).add(bin);
  }
  return Object.entries(bins).flatMap(([look, own]) =>
    [...own].map((bin) => ({ look, fromMs: bin * binMs, toMs: (bin + 1) * binMs })),
  );
}

function nodeBars({ data, faults, outages }: Failure): (Bar & { readonly node: string })[] {
  const { leaderships, era = 'term', test } = data;
  const affected = test.nodes.flatMap((node) =>
    troublesOf(faults, node).map(({ startMs: fromMs, endMs: toMs, state: text }) => ({
      node,
      fromMs,
      toMs,
      text,
      look: 'affected',
    })),
  );
  return [
    ...leaderSpans(leaderships, era).map((span) => ({ ...span, text: span.labels[0] })),
    ...affected,
    ...outages.map((one) => ({
      ...one,
      look: one.state === 'isolated' ? 'affected' : one.state,
      text: one.state,
    })),
  ];
}

/** Each fault is in the first row in which it overlaps no other, or else in the last. */
function faultRows({ faults, outages }: Failure): Bar[][] {
  const injected = faults
    .filter(tookEffect)
    .map(({ fault, words }) => ({ fromMs: fault.startMs, toMs: fault.endMs, text: words }));
  const attempted = faults.filter(isUnconfirmed).map(({ fault, words }) => ({
    fromMs: onsetMs(fault),
    toMs: fault.endMs,
    text: `${words} (unconfirmed)`,
  }));
  const checks = outages
    .filter(({ isOfCheck }) => isOfCheck)
    .map((one) => ({ ...one, text: `${one.node} is ${one.state} (final check)` }));
  const rows = Array.from({ length: faultRowsMax }, (): Bar[] => []);
  for (const one of [...injected, ...attempted, ...checks].sort((a, b) => a.fromMs - b.fromMs)) {
    const free = rows.find((row) => (row.at(-1)?.toMs ?? -Infinity) <= one.fromMs);
    (free ?? rows.at(-1))?.push({ ...one, look: 'fault' });
  }
  return rows.filter((row, i) => i === 0 || row.length > 0);
}

function wholeRun({ data, events, evidence }: Failure): Scale {
  const toMs = Math.max(
    data.durationMs,
    evidence.steps.at(-1)?.timeMs ?? 0,
    evidence.liveness?.toMs ?? 0,
  );
  // A cluster may take longer to start than to fail.
  const startMs = Math.max(events[0]?.timeMs ?? 0, -toMs / 10);
  return new Scale(Math.min(0, startMs, evidence.steps[0]?.timeMs ?? 0), toMs);
}

const marginMs = 1000;

/** Undefined if the whole run shows the evidence about as well. */
function aroundEvidence({ evidence, cursor }: Failure, whole: Scale): Scale | undefined {
  const times = [
    cursor.timeMs,
    ...(evidence.harm.betweenMs ?? []),
    ...evidence.steps.map(({ timeMs }) => timeMs),
  ];
  const fromMs = Math.max(whole.fromMs, Math.min(...times) - marginMs);
  const toMs = Math.min(whole.toMs, Math.max(...times) + marginMs);
  return toMs - fromMs < (whole.toMs - whole.fromMs) / 3 ? new Scale(fromMs, toMs) : undefined;
}

class Scale {
  readonly fromMs: number;
  readonly toMs: number;

  constructor(fromMs: number, toMs: number) {
    this.fromMs = fromMs;
    this.toMs = toMs;
  }

  shows(fromMs: number, toMs = fromMs): boolean {
    return toMs >= this.fromMs && fromMs <= this.toMs;
  }

  timeAt(share: number): number {
    return this.fromMs + Math.max(0, Math.min(1, share)) * (this.toMs - this.fromMs);
  }

  place(element: HTMLElement, fromMs: number, toMs?: number): HTMLElement {
    const percentOf = (ms: number): number =>
      100 * Math.max(0, Math.min(1, (ms - this.fromMs) / (this.toMs - this.fromMs)));
    element.hidden = toMs !== undefined && !this.shows(fromMs, toMs);
    element.style.left = `${percentOf(fromMs)}%`;
    if (toMs !== undefined) element.style.width = `${percentOf(toMs) - percentOf(fromMs)}%`;
    return element;
  }
}

function rowsOf(failure: Failure, scale: Scale): [name: string, content: HTMLElement[]][] {
  const { data, evidence } = failure;
  const bar = ({ look, text = '', fromMs, toMs }: Bar): HTMLElement =>
    scale.place(h('i', { class: `scrub-${look}`, title: text }, h('span', {}, text)), fromMs, toMs);
  const step = timeStep(scale.toMs - scale.fromMs, Math.max(0.08, 70 / innerWidth));
  const ticks = multiples(scale.fromMs, scale.timeAt(0.96), step).map((ms) =>
    scale.place(h('i', { class: 'scrub-tick' }, moment(ms, step)), ms),
  );
  const marks = evidence.steps.map(({ timeMs, text }) =>
    scale.place(h('i', { class: 'scrub-mark', title: text }), timeMs),
  );
  const stall = evidence.liveness ? [bar({ ...evidence.liveness, look: 'stall' })] : [];
  const bars = nodeBars(failure);
  return [
    ['', ticks],
    ['evidence', [...stall, ...marks]],
    ...faultRows(failure).map((row, i): [string, HTMLElement[]] => [
      i === 0 ? 'faults' : '',
      row.map(bar),
    ]),
    [
      'clients',
      clientBars(data.operations, scale.toMs - scale.fromMs)
        .filter(({ fromMs }) => scale.shows(fromMs))
        .map(bar),
    ],
    ...data.test.nodes.map((name): [string, HTMLElement[]] => [
      name,
      bars.filter(({ node }) => node === name).map(bar),
    ]),
  ];
}

export function scrubber(failure: Failure): HTMLElement {
  const { cursor } = failure;
  const whole = wholeRun(failure);
  const near = aroundEvidence(failure, whole);
  let scale = near ?? whole;
  const line = h('i', { class: 'scrub-cursor' });
  const track = h('div', { role: 'slider', tabindex: '0', 'aria-label': 'Time' });
  const [names, zoom] = [h('div'), h('button', { type: 'button', class: 'scrub-zoom' })];
  const draw = (next: Scale): void => {
    scale = next;
    const rows = rowsOf(failure, scale);
    zoom.textContent = scale === whole ? 'zoom in' : 'zoom out';
    track.setAttribute('aria-valuemin', String(scale.fromMs));
    track.setAttribute('aria-valuemax', String(scale.toMs));
    track.replaceChildren(
      ...rows.map(([, content]) => h('div', {}, ...content)),
      scale.place(line, cursor.timeMs),
    );
    if (!names.hasChildNodes())
      names.append(...rows.map(([name], i) => h('div', {}, near && i === 0 ? zoom : name)));
  };
  draw(scale);
  zoom.addEventListener('click', () => draw(scale === whole ? (near ?? whole) : whole));
  const drag = ({ clientX, pointerId }: PointerEvent): void => {
    if (!track.hasPointerCapture(pointerId)) return;
    const { left, width } = track.getBoundingClientRect();
    cursor.move(Number(scale.timeAt((clientX - left) / width).toFixed(3)));
  };
  track.addEventListener('pointerdown', (event) => {
    if (event.button === 0) track.setPointerCapture(event.pointerId);
    drag(event);
  });
  track.addEventListener('pointermove', drag);
  cursor.onMove(() => {
    // Dragging rounds the time.
    if (scale !== whole && !scale.shows(cursor.timeMs - 1, cursor.timeMs + 1)) draw(whole);
    scale.place(line, cursor.timeMs);
    track.setAttribute('aria-valuenow', String(cursor.timeMs));
    track.setAttribute('aria-valuetext', seconds(cursor.timeMs));
  });
  return h('div', { class: 'scrubber' }, names, track);
}
