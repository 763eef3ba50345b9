/**
 * The histories of earlier releases gave some facts only in the `error` of an entry. The patterns
 * are those of these releases, so they stay as they are when today's texts are reworded.
 */

import { type ExitLines, isFaultExit } from '#checkers/logs/excuses';
import { remarksIn } from '#packages/core/history/long';
import type { History, Operation } from '#packages/core/history/operation';

/** Returns the fields of today's `value` that the entry's message implies. */
function fieldsInText(entry: Operation): object | undefined {
  const { f, error = '' } = entry;
  if (isFaultExit(entry)) {
    const [, from, to] = /\(lines (\d+) to (\d+) of its log\)$/.exec(error) ?? [];
    if (to !== undefined) return { logLines: [Number(from), Number(to)] } satisfies ExitLines;
  }
  const [, signal] = /^it ended by (SIG[A-Z]+)\b/.exec(error) ?? [];
  if (f === 'node-exit' && signal !== undefined) return { signal };
  const isProxyFailure = /\bToxiproxy (?:did not|refused|at |server)/.test(error);
  return f.startsWith('heal-') && isProxyFailure ? { isHarnessFailure: true } : undefined;
}

/** Adds those fields to the entries that lack them, in place. */
export function migrateHistory(history: History): void {
  for (const entry of remarksIn(history)) {
    const fields = fieldsInText(entry);
    if (fields) Object.assign(entry, { value: { ...fields, ...Object(entry.value) } });
  }
}
