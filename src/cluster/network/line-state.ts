/**
 * Combines the faults on one route (a `line`) into the state of its proxy. A route is either a link
 * between two nodes, on which only the connecting node sends, or the route from clients to a node,
 * on which both sides do.
 *
 *     hold      bytes wait in the proxy and arrive on healing
 *     drop      timeout 0: bytes are discarded, and healing closes the connection
 *     refuse    the proxy is disabled: connections are closed, and new ones refused
 *     quality   latency, bandwidth and slicer; loss is a stall, which is a temporary hold
 */

import { isDeepStrictEqual } from 'node:util';
import type { CutStyle, LinkQuality } from '#nemesis/world/world';
import { sharedPrefix } from '#packages/toxiproxy-server/toxics/bandwidth';
import type { Direction, Toxic, ToxicState } from '../toxiproxy/toxic.ts';

export type LinkFault =
  | { readonly kind: 'cut'; readonly style: CutStyle }
  | { readonly kind: 'quality'; readonly quality: LinkQuality };

export interface LineState {
  readonly enabled: boolean;
  readonly toxics: readonly ToxicState[];
}

/** Of several partitions on one route, the most restrictive wins. */
const strength: readonly CutStyle[] = ['hold', 'drop', 'refuse'];

export const strongest = (styles: readonly CutStyle[]): CutStyle | undefined =>
  strength.findLast((style) => styles.includes(style));

const stylesOf = (faults: readonly LinkFault[]): readonly CutStyle[] =>
  faults.flatMap((fault) => (fault.kind === 'cut' ? [fault.style] : []));

const qualitiesOf = (faults: readonly LinkFault[]): readonly LinkQuality[] =>
  faults.flatMap((fault) => (fault.kind === 'quality' ? [fault.quality] : []));

const sum = (values: readonly (number | undefined)[]): number =>
  values.reduce<number>((total, value) => total + (value ?? 0), 0);

/** The minimum of the defined values. */
function least(values: readonly (number | undefined)[]): number | undefined {
  const given = values.filter((value) => value !== undefined);
  return given.length === 0 ? undefined : Math.min(...given);
}

/** A message arrives only if no fault loses it. */
export const lossOf = (faults: readonly LinkFault[]): number =>
  1 - qualitiesOf(faults).reduce((arrives, { loss = 0 }) => arrives * (1 - loss), 1);

/** A latency toxic varies around its latency, whereas a quality's jitter is added to it. */
function qualityToxics(
  faults: readonly LinkFault[],
  channel: string | undefined,
): readonly (readonly [string, Toxic])[] {
  const qualities = qualitiesOf(faults);
  const jitterMs = sum(qualities.map((quality) => quality.jitterMs)) / 2;
  const latencyMs = sum(qualities.map((quality) => quality.latencyMs)) + jitterMs;
  const bytesPerSecond = least(qualities.map((quality) => quality.bytesPerSecond));
  const sliceBytes = least(qualities.map((quality) => quality.sliceBytes));
  const toxics: (readonly [string, Toxic])[] = [];
  if (latencyMs > 0) {
    const rounded = { latencyMs: Math.round(latencyMs), jitterMs: Math.floor(jitterMs) };
    toxics.push(['latency', { kind: 'latency', ...rounded }]);
  }
  if (sliceBytes !== undefined) {
    const averageBytes = Math.max(1, Math.round(sliceBytes));
    // Without a delay, the slices would coalesce again in transit.
    toxics.push(['slicer', { kind: 'slicer', averageBytes, variationBytes: 0, delayUs: 200 }]);
  }
  if (bytesPerSecond !== undefined) {
    const rateKBps = Math.max(1, Math.round(bytesPerSecond / 1000));
    toxics.push([
      channel === undefined ? 'bandwidth' : `${sharedPrefix}${channel}`,
      { kind: 'bandwidth', rateKBps },
    ]);
  }
  return toxics;
}

/**
 * The state of the route's proxy under these faults. `isStalled`: a loss is currently stalling it.
 * `channel`: for a one-way route, the name under which all its connections share the bandwidth,
 * even across proxies.
 */
export function desiredState(
  faults: readonly LinkFault[],
  isStalled: boolean,
  directions: readonly Direction[],
  channel?: string,
): LineState {
  const style = strongest(stylesOf(faults));
  if (style === 'refuse') return { enabled: false, toxics: [] };
  const toxics: (readonly [string, Toxic])[] = [
    ...(style === 'hold' ? [['hold', { kind: 'hold' }] as const] : []),
    ...(style === 'drop' ? [['drop', { kind: 'timeout', timeoutMs: 0 }] as const] : []),
    ...(isStalled ? [['stall', { kind: 'hold' }] as const] : []),
    ...qualityToxics(faults, channel),
  ];
  return {
    enabled: true,
    toxics: directions.flatMap((direction) =>
      toxics.map(([name, toxic]) => ({
        // Names must be unique across both directions of a proxy.
        name: direction === 'upstream' || name.startsWith(sharedPrefix) ? name : `${name}-back`,
        direction,
        toxicity: 1,
        toxic,
      })),
    ),
  };
}

export const sameToxic = (a: ToxicState, b: ToxicState): boolean => isDeepStrictEqual(a, b);

/** The order in which toxics were added does not matter. */
export const sameState = (a: LineState, b: LineState): boolean =>
  a.enabled === b.enabled &&
  a.toxics.length === b.toxics.length &&
  a.toxics.every((toxic) => b.toxics.some((other) => sameToxic(toxic, other)));

/**
 * `disabled`, `open`, or the toxics as they were read back:
 * `latency upstream latencyMs 80 jitterMs 20`.
 */
export function stateText({ enabled, toxics }: LineState): string {
  if (!enabled) return 'disabled';
  const texts = toxics.map(({ direction, toxic: { kind, ...attributes } }) =>
    [kind, direction, ...Object.entries(attributes).flat()].join(' '),
  );
  return texts.join(' + ') || 'open';
}
