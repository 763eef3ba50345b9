/**
 * The progress of a hunt: one line that is redrawn on a terminal, and an occasional line elsewhere.
 */

import { styleText } from 'node:util';
import type { StatusStream } from '../kit/status-line.ts';
import { duration, plural, shorten } from '../kit/text.ts';
import { rateText } from './console.ts';

export interface HuntProgress {
  readonly runs: number;
  readonly seconds: number;
  /** Until the time budget ends or, at the rate so far, the seeds do. */
  readonly leftSeconds?: number | undefined;
  readonly virtualSeconds: number;
  readonly undecided: number;
  readonly failures: number;
  readonly shrinking: number;
  /** Candidate runs of the current shrink. Only real hunts report them. */
  readonly tried?: number;
  readonly reached: number;
  readonly counters: number;
  /** Covered out of known, such as `3 of 8 fault kinds`. */
  readonly covered?: readonly string[];
  /** The distinct signatures that were muted. */
  readonly known?: number;
}

export interface HuntStatus {
  /** Output is rate-limited. */
  progress(progress: HuntProgress): void;
  /** Makes room for other output. The next progress draws the line again. */
  clear(): void;
  /** Removes the line. May be called twice. */
  end(): void;
}

const drawEveryMs = 200;
/** How often a line is written where it cannot be redrawn, ms. */
const plainEveryMs = 15_000;
/** The first test is reported sooner. */
const plainFirstMs = 1000;
/** How often the line is repeated while no test ends. */
const repeatEveryMs = 20_000;
const clearLine = '\r\u001b[2K';

function describe(progress: HuntProgress): string {
  const { runs, seconds, undecided, failures, shrinking, tried } = progress;
  const { known = 0, leftSeconds = 0 } = progress;
  const failure = known > 0 ? 'new failure' : 'failure';
  return [
    plural(runs, 'test'),
    rateText(seconds > 0 ? runs / seconds : 0),
    failures === 0 ? `no ${failure}` : plural(failures, failure),
    ...(known > 0 ? [`${known} known`] : []),
    ...(shrinking > 0 ? [`shrinking ${shrinking}${triedText(tried)}`] : []),
    ...(undecided > 0 ? [`${undecided} inconclusive`] : []),
    ...(leftSeconds > 0 && shrinking === 0
      ? [`${duration(1000 * Math.ceil(leftSeconds))} left`]
      : []),
  ].join(' · ');
}

const later = (progress: HuntProgress, seconds: number): HuntProgress => ({
  ...progress,
  seconds: progress.seconds + seconds,
  leftSeconds: (progress.leftSeconds ?? 0) - seconds,
});

const triedText = (tried: number | undefined): string =>
  tried === undefined ? '' : ` (${plural(tried, 'run')} so far)`;

export function huntStatus(stream: StatusStream): HuntStatus {
  const isTerminal = stream.isTTY === true;
  let drawnMs = isTerminal ? Number.NEGATIVE_INFINITY : performance.now();
  let ended = false;
  let hasReported = false;
  let repeating: NodeJS.Timeout | undefined;
  const draw = (progress: HuntProgress): void => {
    const now = performance.now();
    const plainMs = progress.runs > 0 && !hasReported ? plainFirstMs : plainEveryMs;
    if (ended || now - drawnMs < (isTerminal ? drawEveryMs : plainMs)) return;
    hasReported = progress.runs > 0;
    drawnMs = now;
    const text = describe(progress);
    if (!isTerminal) stream.write(`${text}\n`);
    else {
      const line = shorten(text, Math.max(10, (stream.columns ?? 80) - 1));
      stream.write(`${clearLine}${styleText('dim', line, { validateStream: false })}`);
    }
  };
  return {
    progress(progress) {
      draw(progress);
      clearInterval(repeating);
      if (ended) return;
      // A new failure runs several times before it is counted, which may take minutes.
      const sinceMs = performance.now();
      const repeat = (): void => draw(later(progress, (performance.now() - sinceMs) / 1000));
      repeating = setInterval(repeat, repeatEveryMs).unref();
    },
    clear() {
      if (ended || !isTerminal) return;
      stream.write(clearLine);
      drawnMs = Number.NEGATIVE_INFINITY;
    },
    end() {
      if (!ended && isTerminal) stream.write(clearLine);
      clearInterval(repeating);
      ended = true;
    },
  };
}
