/** Extracts from a history which nodes were upgraded, when, and to which build or options. */

import { fieldOf } from '#packages/core/fields';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';
import { plain, shorten } from '../kit/text.ts';
import type { UpgradedNode } from './types.ts';

/** Lists the options that differ from the run's settings. */
function changesIn(options: unknown, controls: Readonly<Record<string, unknown>>): string {
  if (typeof options !== 'object' || options === null) return String(options);
  const changed = Object.entries(options).filter(([name, value]) => controls[name] !== value);
  return changed.map(([name, value]) => `${name}: ${String(value)}`).join(', ');
}

/** When the node was running again, if the nemesis recorded it. */
function restartedAt(healing: Operation | undefined, node: string): number | undefined {
  const strikes = fieldOf(healing?.value, 'strikes');
  if (!Array.isArray(strikes)) return undefined;
  const endNs = fieldOf(
    strikes.find((strike) => fieldOf(strike, 'node') === node),
    'endNs',
  );
  return typeof endNs === 'number' ? endNs : undefined;
}

/**
 * In time order. The history records an upgrade's first node at the injection, and the others at
 * the heal.
 */
export function upgradesIn(
  history: History,
  controls: Readonly<Record<string, unknown>>,
): readonly UpgradedNode[] {
  const entries = remarksIn(history).filter(
    ({ type, f }) => type === 'info' && /^(?:heal-)?upgrade$/.test(f),
  );
  return entries
    .flatMap((line) => {
      const place = fieldOf(line.value, 'index');
      const healing = entries.find(
        (one) => one.f === 'heal-upgrade' && fieldOf(one.value, 'index') === place,
      );
      const restarted = fieldOf(fieldOf(line.value, 'detail'), 'restarted') ?? {};
      return Object.entries(restarted).map(([node, options]) => ({
        node: plain(node),
        fromMs: (restartedAt(healing, node) ?? line.time) / 1e6,
        runs: shorten(plain(changesIn(options, controls)), 300),
      }));
    })
    .toSorted((a, b) => a.fromMs - b.fromMs);
}
