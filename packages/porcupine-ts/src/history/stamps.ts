/** Timestamps under other names than `time`, which matter only if they contradict the lines. */

import type { RawOperation } from './collector.ts';
import type { Draft } from './ticks.ts';
import { timeOf } from './times.ts';

/** Matched case-insensitively. */
const names = ['timestamp', 'ts', 'at', 'datetime', 'timestamp_ns', 'time_ns', 'time_ms'];

export const stampNameIn = (raw: RawOperation): string | undefined =>
  Object.keys(raw).find((name) => names.includes(name.toLowerCase()));

export class Stamps {
  readonly #times: (number | bigint)[] = [];
  #name: string | undefined;
  #wentBack = false;

  /** Records the next operation's timestamp. */
  add(raw: RawOperation, index: number): void {
    if (index === 0) this.#name = stampNameIn(raw);
    if (this.#name === undefined) return;
    const time = timeOf(Reflect.get(raw, this.#name));
    if (time === undefined) {
      this.#name = undefined;
      return;
    }
    if (time < (this.#times.at(-1) ?? 0)) this.#wentBack = true;
    this.#times.push(time);
  }

  /** The field and each operation's time since the earliest, unless they are in time order. */
  ifUnordered(): { readonly name: string; readonly times: readonly number[] } | undefined {
    if (this.#name === undefined || !this.#wentBack) return undefined;
    // biome-ignore lint/complexity/useMathMinMax: `Math.min` throws on a bigint
    const earliest = this.#times.reduce((a, b) => (b < a ? b : a));
    return { name: this.#name, times: this.#times.map((time) => since(earliest, time)) };
  }
}

const whole = (time: number | bigint): bigint =>
  typeof time === 'bigint' ? time : BigInt(Math.round(time));

const since = (start: number | bigint, time: number | bigint): number =>
  typeof start === 'number' && typeof time === 'number'
    ? time - start
    : Number(whole(time) - whole(start));

/** Whether each process's lines are contiguous, as in concatenated client logs. */
export function isByProcess(history: readonly Draft[]): boolean {
  const seen = new Set<number | string>();
  for (const [i, { process }] of history.entries()) {
    if (process === history[i - 1]?.process) continue;
    if (seen.has(process)) return false;
    seen.add(process);
  }
  return true;
}
