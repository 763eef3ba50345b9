/**
 * The live progress of a run or a comparison: one line that is redrawn on a terminal, and an
 * occasional line elsewhere.
 */

import { styleText } from 'node:util';
import { duration, grouped, plain, shorten } from './text.ts';

export interface RunProgress {
  readonly elapsedMs: number;
  /** The duration of the workload. Undefined if it is not known beforehand. */
  readonly totalMs: number | undefined;
  /** Responses so far, including failed preconditions. */
  readonly answered: number;
  readonly fail: number;
  readonly info: number;
  /** Faults in effect. */
  readonly active: readonly string[];
  readonly leader?: string;
}

export interface StatusLine {
  /** Announces a new phase. */
  phase(name: string): void;
  /** May be called at any rate; it redraws at most ten times a second. */
  progress(progress: RunProgress): void;
  /** Shows the progress of a batch of runs. Without a terminal, most calls write nothing. */
  update(text: string): void;
  /** Removes the line. Idempotent; later calls of the other methods are ignored. */
  end(): void;
}

/** The part of a terminal that is needed here. */
export interface StatusStream {
  write(text: string): unknown;
  readonly isTTY?: boolean;
  readonly columns?: number;
}

export interface StatusOptions {
  /** A monotonic clock, ms. */
  readonly nowMs?: () => number;
}

/** How often the line is drawn on a terminal, ms. */
const drawEveryMs = 100;

/** How often a line is written where it cannot be redrawn, ms. */
const plainEveryMs = 10_000;

/** The window of the displayed rate: long enough to be steady, short enough to show an outage. */
const rateWindowMs = 1000;

const barWidth = 12;

const clearLine = '\r\u001b[2K';

/** Completions per second over the last second or so. */
class Rate {
  #marks: { readonly ms: number; readonly done: number }[] = [];

  /**
   * The rate after `done` completions. `ms` must not decrease. Undefined until there are two
   * samples.
   */
  at(ms: number, done: number): number | undefined {
    this.#marks.push({ ms, done });
    while (this.#marks.length > 2 && ms - (this.#marks[1]?.ms ?? ms) >= rateWindowMs) {
      this.#marks.shift();
    }
    const first = this.#marks[0];
    if (first === undefined || ms <= first.ms) return undefined;
    return ((done - first.done) * 1000) / (ms - first.ms);
  }
}

function bar(share: number): string {
  const full = Math.round(Math.max(0, Math.min(1, share)) * barWidth);
  return `${'━'.repeat(full)}${'╌'.repeat(barWidth - full)}`;
}

/**
 * The line without styles. It is truncated to the terminal's width, so it must not contain escape
 * sequences.
 */
function describe(progress: RunProgress, rate: number | undefined): string {
  const { elapsedMs, totalMs, answered, fail, info, active, leader } = progress;
  const leftMs = (totalMs ?? 0) - elapsedMs;
  const left = leftMs > 0 ? `${duration(Math.ceil(leftMs / 1000) * 1000)} left` : 'finishing';
  return [
    totalMs === undefined
      ? `${Math.floor(elapsedMs / 1000)} s`
      : `${bar(elapsedMs / totalMs)} ${left}`,
    ...(rate === undefined ? [] : [`${grouped(rate)} ops/s`]),
    `${grouped(answered)} completed ${grouped(fail)} fail ${grouped(info)} info`,
    ...(leader === undefined ? [] : [`leader ${leader}`]),
    active.length === 0 ? 'no fault' : active.join(' + '),
  ]
    .map(plain)
    .join(' · ');
}

const silent: StatusLine = { phase: () => {}, progress: () => {}, update: () => {}, end: () => {} };

/** Redraws the last line of a terminal. */
function redrawn(stream: StatusStream, nowMs: () => number): StatusLine {
  const rate = new Rate();
  let drawnMs = -Infinity;
  let ended = false;
  const draw = (text: string): void => {
    const line = shorten(text, Math.max(10, (stream.columns ?? 80) - 1));
    stream.write(`${clearLine}${styleText('dim', line, { validateStream: false })}`);
  };
  return {
    phase(name) {
      if (!ended) draw(plain(name));
    },
    progress(progress) {
      const now = nowMs();
      if (ended || now - drawnMs < drawEveryMs) return;
      drawnMs = now;
      const done = progress.answered + progress.fail + progress.info;
      draw(describe(progress, rate.at(now, done)));
    },
    update(text) {
      if (!ended) draw(plain(text));
    },
    end() {
      if (!ended) stream.write(clearLine);
      ended = true;
    },
  };
}

/** Appends an occasional line. */
function appended(stream: StatusStream, nowMs: () => number): StatusLine {
  const rate = new Rate();
  let writtenMs = nowMs();
  let ended = false;
  rate.at(writtenMs, 0);
  return {
    phase(name) {
      if (!ended) stream.write(`${plain(name)}\n`);
    },
    progress(progress) {
      const now = nowMs();
      if (ended || now - writtenMs < plainEveryMs) return;
      writtenMs = now;
      const done = progress.answered + progress.fail + progress.info;
      stream.write(`${describe(progress, rate.at(now, done))}\n`);
    },
    update(text) {
      if (ended || nowMs() - writtenMs < plainEveryMs) return;
      writtenMs = nowMs();
      stream.write(`${plain(text)}\n`);
    },
    end() {
      ended = true;
    },
  };
}

/** Silent without a stream. It has no timers, and writes only when it is called. */
export function statusLine(stream?: StatusStream, options: StatusOptions = {}): StatusLine {
  if (stream === undefined) return silent;
  const nowMs = options.nowMs ?? (() => performance.now());
  return stream.isTTY === true ? redrawn(stream, nowMs) : appended(stream, nowMs);
}
