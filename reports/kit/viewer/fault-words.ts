/**
 * The names and textures of faults. Each kind has a texture, so that colour is not the only
 * distinction.
 */

import type { FaultFigures } from '#packages/core/metrics/types';
import type { ReportData } from '../../run/types.ts';
import type { Frame } from './charts/chart.ts';
import type { Texture } from './charts/textures.ts';

/** A fault with its number, the same in the chart and in the table. */
export interface NumberedFault {
  readonly number: number;
  readonly fault: FaultFigures;
  /** The state of an affected node. */
  readonly state: string;
  readonly texture: Texture;
  /** `the leader (n2) is killed` */
  readonly words: string;
  /** The same with its number, if it has one. */
  readonly title: string;
}

/** In order of time. Faults that never took effect are numbered, but not drawn. */
export const numbered = (
  faults: readonly FaultFigures[],
  { faultLooks: looks, faultWords }: Pick<ReportData, 'faultLooks' | 'faultWords'>,
): NumberedFault[] =>
  faults
    .map((fault, at) => ({ fault, words: faultWords[at] ?? fault.kind }))
    .sort((a, b) => a.fault.startMs - b.fault.startMs)
    .map(({ fault, words }, at) => {
      const look = Object.hasOwn(looks, fault.kind) ? looks[fault.kind] : undefined;
      const { state = fault.kind, texture = 'dots' } = look ?? {};
      return { number: at + 1, fault, state, texture, words, title: `${at + 1}: ${words}` };
    });

interface Span {
  readonly startMs: number;
  readonly endMs: number;
  /** The state of the node in that interval. */
  readonly state: string;
}

/**
 * When a fault affected this node. A rolling kill hits one node after another, and a partition
 * isolates only the nodes without a majority.
 */
export function spansOn({ fault, state }: NumberedFault, node: string): readonly Span[] {
  const spans = fault.strikes ?? fault.resolved.map((one) => ({ ...fault, node: one }));
  return spans
    .filter((span) => span.node === node)
    .map(({ kind, startMs, endMs }) => ({
      startMs,
      endMs,
      state: kind === 'cut' ? 'isolated' : kind === 'stopping' ? kind : state,
    }));
}

export const tookEffect = ({ fault }: NumberedFault): boolean => fault.outcome.kind === 'installed';

/** Such as a membership change that the cluster did not confirm. It may have taken effect. */
export const isUnconfirmed = ({ fault }: NumberedFault): boolean =>
  fault.outcome.kind === 'aborted';

/** `n1, n4`; a dash for none. */
export const namesOf = (nodes: readonly string[]): string =>
  nodes.length === 0 ? '–' : nodes.join(', ');

/** Shades the times of faults behind a chart. */
export function drawBands(frame: Frame, faults: readonly NumberedFault[]): void {
  const { context, theme, top, bottom, left, right } = frame;
  for (const { fault } of faults.filter(tookEffect)) {
    const from = Math.max(left, frame.x(fault.startMs));
    const to = Math.min(right, frame.x(fault.endMs));
    if (to <= left || from >= right) continue;
    context.fillStyle = theme.band;
    context.fillRect(from, top, Math.max(1, to - from), bottom - top);
    context.fillStyle = theme['band-edge'];
    context.fillRect(Math.round(from), top, 1, bottom - top);
  }
}
