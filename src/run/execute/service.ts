/** Watches throughput during a run, for faults that wait until it has returned to its baseline. */

import type { Service } from '#nemesis/schedule/turns';
import type { History, Operation } from '#packages/core/history/operation';
import { isRefusal } from '#packages/core/history/refusal';
import { binWidthMs, isAtBaseline } from '#packages/core/metrics/failover';
import { faultWindowsOf } from '#packages/core/metrics/fault-windows';
import { measuredAttempts } from '#packages/core/metrics/outage-threshold';
import { isReadOnly } from '#packages/core/metrics/read-only';

const isAnswer = (op: Operation): boolean => op.type === 'ok' || isRefusal(op);

/**
 * The bin width for the latency so far. It is derived again whenever the history has doubled, which
 * takes linear time in total.
 */
function watchBinWidth(history: History): () => number {
  let [lines, ms] = [0, binWidthMs()];
  return () => {
    if (history.length > 2 * lines) {
      lines = history.length;
      const run = { history, faults: faultWindowsOf(history), workloadEndNs: Infinity };
      ms = binWidthMs(measuredAttempts(run).outageThresholdMs);
    }
    return ms;
  };
}

/**
 * Whether reads, or writes, have had no response since a request between the two times. The other
 * kind alone may reach the baseline.
 */
function isInOutage(
  history: History,
  isCounted: (op: Operation) => boolean,
  sinceNs: number,
  untilNs: number,
): boolean {
  const answered = new Set<boolean>();
  for (let at = history.length - 1; at >= 0 && answered.size < 2; at -= 1) {
    const op = history[at] as Operation;
    if (op.time < sinceNs) break;
    if (!isCounted(op)) continue;
    if (isAnswer(op)) answered.add(isReadOnly(op));
    else if (op.type === 'invoke' && op.time < untilNs && !answered.has(isReadOnly(op)))
      return true;
  }
  return false;
}

/**
 * Returns an observer that tells whether clients are currently served at their usual rate.
 * `history` grows during the run. `rate` is the offered load in requests per second over all nodes.
 */
export function watchService(
  history: History,
  clock: { nowNs(): number },
  { rate, nodes }: { readonly rate: number; readonly nodes: readonly string[] },
): Service {
  const widthMs = watchBinWidth(history);
  // A completion names the node that responded, which may not be the client's own.
  const homes = new Map<Operation['process'], string | undefined>();
  let indexed = 0;
  return {
    isUsual(sinceNs, except) {
      const spanMs = widthMs();
      const fromNs = clock.nowNs() - 2 * spanMs * 1e6;
      if (fromNs < sinceNs) return false;
      const recent: { readonly time: number; readonly node: string }[] = [];
      for (; indexed < history.length; indexed += 1) {
        const { type, process, node } = history[indexed] as Operation;
        if (type === 'invoke') homes.set(process, node);
      }
      for (let at = history.length - 1; at >= 0; at -= 1) {
        const op = history[at] as Operation;
        if (op.time < fromNs) break;
        const node = homes.get(op.process) ?? op.node;
        if (node !== undefined && !except.includes(node) && isAnswer(op)) {
          recent.push({ time: op.time, node });
        }
      }
      const others = nodes.filter((node) => !except.includes(node));
      const answered = (startNs: number, endNs: number): number =>
        recent.filter(({ time }) => time >= startNs && time < endNs).length;
      const isCounted = (op: Operation): boolean => others.includes(homes.get(op.process) ?? '');
      return (
        others.every((node) => recent.some((op) => op.node === node)) &&
        isAtBaseline(answered, fromNs, (rate * others.length) / nodes.length, spanMs) &&
        !isInOutage(history, isCounted, sinceNs, fromNs + spanMs * 1e6)
      );
    },
  };
}
