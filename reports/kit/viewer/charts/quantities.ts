/**
 * Charts of numeric series. uPlot draws the axes, grid and series, in the style that is set here
 * for every page.
 */

import UPlot from 'uplot';
import { h } from '../dom.ts';
import { font, readTheme } from '../theme.ts';
import { drawnAs, rowsOf, type Series } from './series.ts';

export interface Quantities {
  /** Later ones are drawn over earlier ones. */
  readonly series: readonly Series[];
  /** The upper end of the scale, which begins at 0. */
  readonly most: number;
  readonly words: (value: number) => string;
  /** The range of x. Called for every drawing. */
  readonly range: () => readonly [number, number];
  /** The labels of an x axis. If omitted, x is time, with the same axis as the lanes. */
  readonly xWords?: (x: number) => string;
}

/** Where the plot area is, px. */
export interface PlotArea {
  readonly width: number;
  readonly height: number;
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

export interface Plot {
  readonly element: HTMLElement;
  /** In the next microtask. `behind` draws first, in px. */
  draw(room: PlotArea, behind?: (context: CanvasRenderingContext2D) => void): void;
}

const axis: UPlot.Axis = {
  // The page fixes the plot area, so the labels go outside it and uPlot reserves no space for them.
  size: 0,
  gap: 8,
  space: 32,
  font: font(12),
  stroke: () => readTheme().muted,
  grid: { stroke: () => readTheme().grid, width: 1 },
  ticks: { show: false },
};

const labelled = (words: (value: number) => string): Pick<UPlot.Axis, 'values'> => ({
  values: (_plot, values) => values.map(words),
});

type Look = Pick<UPlot.Options, 'series' | 'scales' | 'axes' | 'legend' | 'cursor'>;

function lookOf({ series, most, words, range, xWords }: Quantities): Look {
  return {
    series: [{}, ...series.map(drawnAs)],
    scales: {
      x: { time: false, range: () => [...range()] },
      y: { range: [0, most] },
    },
    axes: [
      xWords === undefined ? { show: false } : { ...axis, ...labelled(xWords) },
      { ...axis, ...labelled(words) },
    ],
    legend: { show: false },
    cursor: { show: false },
  };
}

export function plotOf(quantities: Quantities): Plot {
  const element = h('div');
  let plot: UPlot | undefined;
  let room: PlotArea;
  let drawBehind: Parameters<Plot['draw']>[1];
  const clear = ({ ctx }: UPlot): void => {
    ctx.save();
    ctx.scale(UPlot.pxRatio, UPlot.pxRatio);
    drawBehind?.(ctx);
    ctx.restore();
  };
  const start = (): UPlot => {
    const padding: UPlot.Padding = [
      () => room.top,
      () => room.width - room.right,
      () => room.height - room.bottom,
      () => room.left,
    ];
    const options = { ...lookOf(quantities), ...room, padding, hooks: { drawClear: [clear] } };
    return new UPlot(options, rowsOf(quantities.series), element);
  };
  return {
    element,
    draw(newRoom, behind) {
      room = newRoom;
      drawBehind = behind;
      if (plot === undefined) {
        plot = start();
        return;
      }
      const [min, max] = quantities.range();
      plot.setSize(room);
      plot.setScale('x', { min, max });
    },
  };
}
