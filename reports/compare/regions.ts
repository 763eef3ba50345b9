/** A comparison's table of latency by region. */

import { duration, withMargin } from '../kit/text.ts';

export interface RegionLatency {
  /** Of the clients. */
  readonly region: string;
  readonly f: string;
  /** By system: the mean of the rounds, and half its 95 % confidence interval. */
  readonly p50Ms: Readonly<
    Record<string, { readonly mean: number; readonly margin?: number | undefined }>
  >;
}

export const regionHead = 'p50 latency by region';

/** A label and a cell per system. */
export const regionRows = (
  systems: readonly string[],
  rows: readonly RegionLatency[] = [],
): string[][] =>
  rows.map(({ region, f, p50Ms }) => [
    `${region}: ${f}`,
    ...systems.map((system) => {
      const own = p50Ms[system];
      return own === undefined ? duration(null) : withMargin(own.mean, own.margin, duration);
    }),
  ]);
