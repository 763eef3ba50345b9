/** Series, and their conversion to uPlot's format. */

import UPlot from 'uplot';

type Look =
  | { readonly kind: 'line'; readonly dash: readonly number[] }
  /** Each bar extends to the next point. */
  | { readonly kind: 'bars' };

export interface Series {
  /** x and y. */
  readonly points: readonly (readonly [number, number])[];
  readonly look: Look;
  /** Called for every drawing, because it depends on the theme. */
  readonly color: () => string;
}

/** uPlot's format: a row per point in order of x, with gaps in the columns of other series. */
export function rowsOf(series: readonly Series[]): UPlot.AlignedData {
  const rows = series
    .flatMap(({ points }, at) => points.map(([x, y]) => ({ x, y, at })))
    .toSorted((a, b) => a.x - b.x);
  return [
    rows.map(({ x }) => x),
    ...series.map((_, column) => rows.map(({ y, at }) => (at === column ? y : undefined))),
  ];
}

const { bars } = UPlot.paths as Required<UPlot.Series.PathBuilderFactories>;

export function drawnAs({ look, color }: Series): UPlot.Series {
  const plain = { stroke: color, width: 2, spanGaps: true, points: { show: false } };
  switch (look.kind) {
    case 'line':
      return { ...plain, dash: look.dash.map((px) => px * UPlot.pxRatio) };
    case 'bars':
      // Whole pixels would make some wider than others.
      return {
        ...plain,
        width: 0,
        fill: color,
        pxAlign: 0,
        paths: bars({ size: [1, Infinity], align: 1, gap: 1 }),
      };
  }
}
