/** Names the settings of the harness on which the figures of a comparison depend. */

import { duration, listed } from '../kit/text.ts';
import type { HarnessEffect } from './types.ts';

const fractions = (effects: readonly HarnessEffect[]): string =>
  listed(effects.map(({ system, amount }) => `${Math.round(100 * amount)} % in ${system}`));

const sentences: Record<HarnessEffect['setting'], (own: readonly HarnessEffect[]) => string> = {
  clients: (own) =>
    `The figures depend on --clients: no client was free for part of the time (${fractions(own)}).`,
  opTimeoutMs: (own) =>
    `Latency, throughput and cost under faults depend on --op-timeout: requests timed out (${fractions(own)}).`,
  interval: (own) =>
    `Downtime depends on the length of the faults, which ended before a new leader took over (${fractions(own)}). Raise --interval and --time.`,
  tickMs: (own) =>
    `The figures depend on tickMs: timers fire only at ticks (${listed(own.map(({ system, amount }) => `every ${duration(amount)} in ${system}`))}).`,
};

/** One sentence for each setting. */
export const harnessSentences = (effects: readonly HarnessEffect[] = []): string[] =>
  [...Map.groupBy(effects, ({ setting }) => setting)].map(([setting, own]) =>
    sentences[setting](own),
  );
