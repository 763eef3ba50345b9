/** Up to 0.5.0, a history gave the log lines of an expected exit only in its `error`. */

import { type ExitLines, isFaultExit } from '#checkers/logs/excuses';
import { remarksIn } from '#packages/core/history/long';
import type { History } from '#packages/core/history/operation';

/**
 * Gives the exits in a history of an earlier release their `logLines`, from their messages, in
 * place.
 */
export function upgradeExits(history: History): void {
  for (const exit of remarksIn(history).filter(isFaultExit)) {
    const [, from, to] = /\(lines (\d+) to (\d+) of its log\)$/.exec(exit.error ?? '') ?? [];
    if (to === undefined || exit.value) continue;
    Object.assign(exit, { value: { logLines: [Number(from), Number(to)] } satisfies ExitLines });
  }
}
