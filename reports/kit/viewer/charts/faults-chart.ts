/**
 * The strip of fault labels above the charts. Each fault's shaded band continues through the charts
 * below.
 */

import { downtimeText } from '../../availability-text.ts';
import { duration, shorten } from '../../text.ts';
import { drawBands, type NumberedFault, namesOf, tookEffect } from '../fault-words.ts';
import { font } from '../theme.ts';
import { type Chart, type ChartOptions, chart, type Frame, type Hover } from './chart.ts';

const rowHeight = 25;
const barHeight = 5;

/** More rows than this push the charts off the screen: labels get shorter instead. */
const rowsMax = 6;

interface Placed {
  readonly fault: NumberedFault;
  readonly label: string;
  readonly labelX: number;
  readonly row: number;
  readonly from: number;
  readonly to: number;
}

/** Truncates text to the available width. */
function fitting(context: CanvasRenderingContext2D, text: string, room: number): string {
  const { width } = context.measureText(text);
  return width <= room ? text : shorten(text, Math.floor((text.length * room) / width) - 1);
}

/**
 * Places each fault in the first row where it overlaps no other. If its title does not fit, falls
 * back to its number, and then to an unlabelled bar.
 */
function place(frame: Frame, faults: readonly NumberedFault[]): Placed[] {
  const { context, left, right } = frame;
  const rowEnds: number[] = [];
  context.font = font(12, 500);
  const placeAs = (fault: NumberedFault, text: string): Placed | undefined => {
    const label = fitting(context, text, right - left);
    const from = Math.max(left, frame.x(fault.fault.startMs));
    const to = Math.max(from + 3, Math.min(right, frame.x(fault.fault.endMs)));
    const width = label === '' ? 0 : context.measureText(label).width;
    // Shift the label left if it would overflow the chart.
    const labelX = Math.max(left, Math.min(from + 4, right - width));
    const rows = Math.min(rowsMax, rowEnds.length + 1);
    for (let row = 0; row < rows; row += 1) {
      const free = (rowEnds[row] ?? 0) <= Math.min(from, labelX);
      if (!free && !(label === '' && row === rowsMax - 1)) continue;
      rowEnds[row] = Math.max(rowEnds[row] ?? 0, to, labelX + width) + 6;
      return { fault, label, labelX, row, from, to };
    }
    return undefined;
  };
  return faults.flatMap((fault) => {
    if (frame.x(fault.fault.endMs) < left || frame.x(fault.fault.startMs) > right) return [];
    return (
      placeAs(fault, fault.title) ??
      placeAs(fault, String(fault.number)) ??
      placeAs(fault, '') ??
      []
    );
  });
}

/** The label, and below it a bar from start to healing. */
function drawOne(frame: Frame, { label, labelX, row, from, to }: Placed): void {
  const { context, theme, top } = frame;
  const y = top + row * rowHeight;
  context.fillStyle = theme['fault-ink'];
  context.fillText(label, labelX, y + 8);
  context.fillStyle = theme.fault;
  context.fillRect(from, y + 17, to - from, barHeight);
}

export function hoverOf(numbered: NumberedFault): Hover {
  const { fault } = numbered;
  const lines = [
    numbered.title,
    `${duration(fault.startMs)} to ${duration(fault.endMs)}, for ${duration(fault.endMs - fault.startMs)}`,
    `first success after ${duration(fault.timeToFirstOkMs)}`,
    `longest outage: ${downtimeText(fault.unavailableMs, fault.availability)}`,
    fault.recoveryMs === null
      ? 'not every node recovered'
      : `every node ${fault.givenUp === undefined ? '' : `but ${namesOf(fault.givenUp)}, which was given up, `}recovered ${duration(fault.recoveryMs)} after healing`,
  ];
  return { lines };
}

export function faultsChart(
  faults: readonly NumberedFault[],
  options: Pick<ChartOptions, 'view' | 'tooltip'>,
  describe: (fault: NumberedFault) => Hover = hoverOf,
): Chart {
  const shown = faults.filter(tookEffect);
  let placed: Placed[] = [];
  return chart({
    ...options,
    name: 'Faults',
    label: `Faults over time: ${shown.map(({ title }) => title).join('; ') || 'none'}`,
    height(frame) {
      placed = place(frame, shown);
      return Math.max(1, ...placed.map(({ row }) => row + 1)) * rowHeight;
    },
    draw(frame) {
      const { context, theme, left } = frame;
      drawBands(frame, shown);
      context.font = font(12);
      context.textAlign = 'right';
      context.textBaseline = 'middle';
      context.fillStyle = theme.muted;
      context.fillText('faults', left - 10, frame.top + 8);
      context.textAlign = 'left';
      context.font = font(12, 500);
      for (const one of placed) drawOne(frame, one);
    },
    hover(frame, x, y) {
      const row = Math.floor((y - frame.top) / rowHeight);
      const under = placed.find((one) => one.row === row && x >= one.from - 2 && x <= one.to + 2);
      return under === undefined ? null : describe(under.fault);
    },
  });
}
